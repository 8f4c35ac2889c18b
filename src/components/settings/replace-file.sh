#!/bin/sh
# Replaces a configuration file of a component, and waits until the component runs with it. If it does not, restores the former file and
# fails. Standard input: the new file.
# uses: apiserver-ready.sh
set -u
: "${component:?kubelet, etcd, or another component of the control plane}" "${file:?}" "${address:?of this host}"
former=${file%/*}/.${file##*/}.trivet-former
new=${file%/*}/.${file##*/}.trivet-new
proc=${proc:-/proc}
pods=${pods:-/var/log/pods}

# The processes of the component. The kernel keeps 15 characters of a name.
name=$(printf %.15s "$component")
processes() {
  for process in "$proc"/[0-9]*; do
    read -r found < "$process/comm" && [ "$found" = "$name" ] && echo "${process##*/}"
  done 2> /dev/null
}

# For the others it is enough that they keep running.
healthy() {
  case $component in
    kube-apiserver) apiserver_ready "$address" ;;
    etcd)
      pki=/etc/kubernetes/pki/etcd
      # Where it is not installed, etcd's own container has it.
      container=$(grep -lsx etcd /proc/[0-9]*/comm | head -n 1)
      PATH=$PATH:${container%/comm}/root/usr/local/bin etcdctl --command-timeout=3s --endpoints=https://127.0.0.1:2379 --cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key \
        endpoint health > /dev/null 2>&1 ;;
  esac
}

# The directories with the logs of the component's pods: a changed manifest gets a new one.
logs() { ls -d "$pods"/kube-system_"$component"-*/"$component" 2> /dev/null; }
new_logs() { logs | grep -vxF -- "$known"; }

restarts() { systemctl show --property=NRestarts kubelet | tr -cd 0-9; }

# Whether it has ended several times since the change.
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
        [ "${number%.log}" -ge 2 ] 2> /dev/null && return
      done
    done
    false
  fi
}

explain() {
  if [ "$component" = kubelet ]; then
    journalctl --no-pager --output=cat --lines=5 --unit=kubelet
  else
    patterns=$(new_logs | sed 's|$|/*.log|')
    # shellcheck disable=SC2012,SC2086 # patterns, and names without spaces
    latest=$([ -z "$patterns" ] || ls -t $patterns 2> /dev/null | head -n 1)
    if [ -n "$latest" ]; then tail -n 5 "$latest" | sed 's/^[^ ]* std[a-z]* [FP] //'; else echo "no container was started: journalctl -u kubelet"; fi
  fi
}

# put FILE: replaces the configuration, and waits until another process has been healthy for 4 s.
put() {
  before=$(processes)
  known=$(logs)
  # An earlier run was interrupted after this: the process has the file already.
  if cmp -s "$1" "$file"; then before=; fi
  mv -f -- "$1" "$file"
  sync -- "$file"
  if [ "$component" = kubelet ]; then
    restarted=$(restarts)
    systemctl restart kubelet
  fi
  seconds=0 steady=0 absent=0 last=
  while [ $steady -lt 4 ]; do
    if [ $seconds -ge 180 ] || crashes; then return 1; fi
    sleep 1
    seconds=$((seconds + 1))
    now=$(processes)
    if [ -n "$now" ] && [ "$now" != "$before" ] && [ "$now" = "$last" ] && healthy; then steady=$((steady + 1)); else steady=0; fi
    last=$now
    [ -n "$now" ] || absent=$((absent + 1))
    # A kubelet that has reached no apiserver since it started never ends the former pod, so it does not start the new one either.
    if [ $absent -eq 30 ] && [ "$component" != kubelet ] && [ -z "$(new_logs)" ]; then
      absent=31
      systemctl restart kubelet
    fi
  done
}

if [ ! -e "$former" ]; then cp -a -- "$file" "$former.new" && sync -- "$former.new" && mv -- "$former.new" "$former" || exit 1; fi
cp -a -- "$file" "$new" && cat > "$new" || exit 1
if put "$new"; then
  rm -f -- "$former"
  exit
fi
explain
if put "$former"; then echo "$component runs with its former settings again"; else echo "$component does not run with its former settings either"; fi
exit 1
