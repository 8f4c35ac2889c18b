#!/bin/sh
# logs.sh COMPONENT LINES [--follow]: prints the log of a pod in kube-system from the kubelet's files, or the journal of a unit.
# Exits with 3, and lists the components on standard error, if the host has no such one.
# uses: processes.sh static-pod.sh
name=$1 lines=$2 follow=${3:-}

# The oldest first: why a container crashed is in the file before the last.
files() { pod_logs "$component" | while read -r directory; do stat -c '%.3Y %n' "$directory"/*.log 2> /dev/null; done | sort -n | cut -d ' ' -f 2-; }
newest() { files | tail -n 1; }

pod_log() {
  file=$(newest)
  next=$(($(wc -c < "$file") + 1))
  files | xargs -d '\n' tail -qn "$lines" | tail -n "$lines"
  seen=$(files)
  while [ -n "$follow" ]; do
    tail -c "+$next" -F "$file" 2> /dev/null &
    until file=$(files | grep -m 1 -vxF -- "$seen"); do sleep 2; done
    seen=$(printf '%s\n' "$seen" "$file") next=1
    kill $!
  done
}

audit=$(flag_of kube-apiserver audit-log-path 2> /dev/null)
[ "$name" != audit ] || [ ! -f "$audit" ] || exec tail -n "$lines" ${follow:+-F} "$audit"
for component in "$name" "kube-$name"; do
  [ -n "$(newest)" ] || continue
  pod_log | sed ${follow:+-u} 's/^[^ ]* std[a-z]* [FP] //'
  exit
done
for unit in "trivet-$name" "$name"; do
  ! systemctl cat -- "$unit" > /dev/null 2>&1 ||
    exec journalctl --no-pager --output=short-iso --unit="$unit" --lines="$lines" ${follow:+--follow}
done
{
  [ ! -f "$audit" ] || echo audit
  systemctl list-unit-files --no-legend --type=service 'trivet-*' kubelet.service containerd.service keepalived.service | sed 's/^trivet-//; s/\.service.*//'
  for directory in /var/log/pods/kube-system_*/*; do [ -z "$(pod_logs "${directory##*/}")" ] || echo "${directory##*/}"; done
} | sort -u >&2
exit 3
