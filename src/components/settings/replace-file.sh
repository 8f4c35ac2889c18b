#!/bin/sh
# Replaces a configuration file of a component, and waits until the component runs with it. If it does not, restores the former file and
# fails. Standard input: the new file.
# uses: hold-connections.sh apiserver-ready.sh upgrade/restarts.sh settings/running-manifest.sh
set -u
: "${component:?kubelet, etcd, or another component of the control plane}" "${file:?}" "${address:?of this host}"
former=${file%/*}/.${file##*/}.trivet-former
new=${file%/*}/.${file##*/}.trivet-new
# What ran before the change. A run that continues an interrupted one must not take that for the new one.
first=${file%/*}/.${file##*/}.trivet-first

# Prints "PROCESS INSTANCE" for each process of the component. A changed manifest makes another pod; a restart of its container does not.
running() { if [ "$component" = kubelet ]; then processes kubelet.service | sed 's/.*/& &/'; else pod_processes "$component"; fi; }
instances() { running | cut -d ' ' -f 2; }

# For the others it is enough that they keep running.
healthy() {
  [ "$component" = kubelet ] || ! lags "$component" "$file" || return
  case $component in
    kube-apiserver) apiserver_ready "$address" ;;
    etcd) etcd_answers ;;
  esac
}

# A changed manifest gets a new directory for its logs.
new_logs() { pod_logs "$component" | grep -vxF -- "$known"; }

# An apiserver gives up after 20 s without etcd, which may take minutes to start.
waited_for_etcd() { [ "$component" = kube-apiserver ] && tail -qn 20 "$@" 2> /dev/null | grep -q 'storage.*context deadline exceeded'; }

restarts() { systemctl show --property=NRestarts kubelet | tr -cd 0-9; }

end_of() { tail -n 5 "$1" | sed 's/^[^ ]* std[a-z]* [FP] //'; }

# Whether it has ended several times since the change. Sets $last_words: the newest container may not have said anything yet.
crashes() {
  if [ "$component" = kubelet ]; then
    now=$(restarts)
    # A restart by hand resets the number.
    [ "$now" -ge "$restarted" ] || restarted=$now
    [ $((now - restarted)) -ge 5 ]
  else
    for directory in $(new_logs); do
      for log in "$directory"/*.log; do
        number=${log##*/}
        # The log before it is that of the last container that has ended.
        [ "${number%.log}" -ge 2 ] 2> /dev/null && ended=$directory/$((${number%.log} - 1)).log && [ -e "$ended" ] &&
          ! waited_for_etcd "$ended" && last_words=$(end_of "$ended") && return
      done
    done
    false
  fi
}

explain() {
  if [ "$component" = kubelet ]; then
    journalctl --no-pager --output=cat --lines=5 --unit=kubelet
  elif [ -n "${last_words:-}" ]; then
    printf '%s\n' "$last_words"
  else
    patterns=$(new_logs | sed 's|$|/*.log|')
    # shellcheck disable=SC2012,SC2086 # patterns, and names without spaces
    latest=$([ -z "$patterns" ] || ls -t $patterns 2> /dev/null | head -n 1)
    if [ -n "$latest" ]; then end_of "$latest"; else echo "no container was started: journalctl -u kubelet"; fi
  fi
}

# same FILE FILE: whether they make the same pod. kubeadm, trivet and people indent, quote and comment differently.
same() { [ "$(bare "$1")" = "$(bare "$2")" ]; }
bare() { sed -e 's/^ *//' -e '/^#/d' -e '/^$/d' -e "s/ [\"']\(.*\)[\"']\$/ \1/" "$1"; }

# put FILE: replaces the configuration, and waits until a process that has it has been healthy for 4 s.
put() {
  known=$(pod_logs "$component")
  if [ "$component" = kubelet ]; then
    outdated=$(instances)
  elif same "$1" "$former"; then
    outdated=$(same "$1" "$file" || instances | grep -vxF -f "$first")
  else
    outdated=$(cat "$first" && { same "$1" "$file" || instances; })
  fi
  # The virtual IP, if it goes with the apiserver, leaves about a second after that begins to end.
  held=$([ -n "${vip:-}" ] && ! cmp -s "$1" "$file" && hold_connections "$vip" && echo yes)
  mv -f -- "$1" "$file"
  sync -- "$file"
  [ -z "$held" ] || { retry 3 0.2 has_passed; admit_connections; }
  if [ "$component" = kubelet ]; then
    restarted=$(restarts)
    systemctl restart kubelet
  fi
  case $component in etcd | kube-apiserver) due=$(deadline "$(start_seconds 180)") ;; *) due=$(deadline 180) ;; esac
  steady=0 last='' missed=$(deadline 30)
  while [ $steady -lt 4 ]; do
    if passed "$due" || crashes; then return 1; fi
    sleep 1
    now=$(running)
    if [ -n "$now" ] && [ "$now" = "$last" ] && has_new && healthy; then steady=$((steady + 1)); else steady=0; fi
    last=$now
    # Another pod may take that long to end. An etcd that does not is held up too.
    if [ -n "$now" ] && { has_new || [ "$component" != etcd ]; }; then missed=$(deadline 30); fi
    if [ "$component" != kubelet ] && passed "$missed" && is_held_up; then
      if [ "$component" = etcd ]; then start_etcd; else systemctl restart kubelet; fi
      missed=$(deadline 90)
    fi
  done
}
has_passed() { ! holds_address "$vip"; }
has_new() { [ -z "$outdated" ] || ! echo "$now" | cut -d ' ' -f 2 | grep -qxF -- "$outdated"; }

# A kubelet that has reached no apiserver since it started never ends the former pod, so it does not start the new one either. And it waits up
# to five minutes before it starts a container that has ended several times.
is_held_up() {
  for directory in $(new_logs); do
    waited_for_etcd "$directory"/*.log
    return
  done
}

# An apiserver without etcd lets each request of the kubelet wait for a minute, and the kubelet needs several before it starts a pod.
start_etcd() {
  systemctl stop kubelet
  apiserver_ready "$address" || for process in $(processes kube-apiserver); do kill -KILL "$process"; done
  end kube-apiserver
  end etcd
  systemctl start kubelet
}

[ "$component" = kubelet ] || refuse_copies "$component" "$file" || exit 1
if [ ! -e "$former" ]; then
  instances > "$first" && cp -a -- "$file" "$former.new" && sync -- "$first" "$former.new" && mv -- "$former.new" "$former" || exit 1
fi
touch -- "$first" && cp -a -- "$file" "$new" && cat > "$new" || exit 1
if put "$new"; then
  rm -f -- "$former" "$first"
  exit
fi
explain
# By a link, which needs no room on the disk. Until the component runs with it, the change counts as unfinished.
if ln -f -- "$former" "$new" && put "$new"; then
  echo "$component runs with its former settings again"
else
  echo "$component does not run with its former settings either"
fi
! cmp -s "$former" "$file" || rm -f -- "$former" "$first"
exit 1
