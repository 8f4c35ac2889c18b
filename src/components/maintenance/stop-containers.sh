#!/bin/sh
# Functions that stop containers as the kubelet would, while their pods stay as they are.
: "${address:?of this host}"

cri() {
  socket=$(grep -ohs 'unix://[^ "]*' /var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/instance-config.yaml /var/lib/kubelet/config.yaml | head -n 1)
  crictl --timeout 20s ${socket:+--runtime-endpoint "$socket"} "$@"
}

# Prints the containers outside kube-system, Longhorn, Rook and DaemonSets. They stop first, as they may need the network and storage until their end.
applications() {
  system=$(cri pods -q --namespace '^(kube-system|longhorn-system|rook-ceph)$') || return
  for pod in $(cri pods -q --state ready | grep -vxF -e "$system"); do
    { cri inspectp "$pod" | grep -q '"pod-template-generation"' || cri ps -q --pod "$pod"; } &
  done
  wait
}

# stop_containers LISTING...: all at once, each within its grace period, or ten minutes.
stop_containers() {
  for container in $("$@"); do stop_container "$container" & done
  wait
}

# noted CONTAINER KEY: the kubelet notes in annotations what it needs to stop a container without its pod.
noted() { cri inspect -o go-template --template "{{index .status.annotations \"io.kubernetes.$2\"}}" "$1" | grep -vx '<no value>'; }

# As the kubelet: the hook uses up the grace period, a failure of it is only logged, and the process gets at least 2 s.
stop_container() {
  grace=$(noted "$1" pod.terminationGracePeriod)
  grace=$((${grace:=30} > 600 ? 600 : grace)) began=$(date +%s)
  if [ $grace -gt 0 ] && hook=$(noted "$1" container.preStopHandler); then
    run_hook "$1" > /dev/null 2>&1 || echo "the preStop hook of the container $1 failed with exit status $?"
    grace=$((grace + began - $(date +%s)))
  fi
  cri stop --timeout $((grace < 2 ? 2 : grace)) "$1"
}

# Prints the strings and numbers of JSON as Go writes it, one on each line, with the escapes of printf. Hosts have no program that reads JSON.
json_words() { sed 's/\\\\/\\x5c/g; s/\\"/\\x22/g; s/\\u00/\\x/g' | grep -oE '"[^"]*"|[0-9]+'; }

# run_hook CONTAINER: runs $hook for at most $grace seconds.
run_hook() {
  container=$1
  set --
  while IFS= read -r word; do
    word=${word#\"}
    word=$(env printf '%b.' "${word%\"}")
    set -- "$@" "${word%.}"
  done << END
$(printf '%s\n' "$hook" | json_words)
END
  case $1 in
    exec) shift 2 && cri exec --sync --timeout "$grace" -- "$container" "$@" ;;
    sleep) timeout "$grace" sleep "${3:-0}" ;;
    httpGet) shift && request_pod "$@" ;;
  esac
}

# request_pod KEY VALUE...: the fields of httpGet. Without a host, to the pod's address.
request_pod() {
  path='' port='' host='' scheme=http headers=''
  while [ $# -gt 0 ]; do
    case $1 in
      path) path=${2#/} ;;
      port) port=$2 ;;
      host) host=$2 ;;
      scheme) scheme=$(echo "$2" | tr '[:upper:]' '[:lower:]') ;;
      name) headers=$(printf '%s\n%s: %s' "$headers" "$2" "$4") ;;
      httpHeaders) shift && continue ;;
    esac
    shift 2
  done
  number=$(noted "$container" container.ports | sed -n "s/.*\"name\":\"$port\"[^}]*\"containerPort\":\([0-9]*\).*/\1/p")
  pod=$(cri inspect -o go-template --template '{{.info.sandboxID}}' "$container")
  host=${host:-$(cri inspectp -o go-template --template '{{.status.network.ip}}' "$pod")}
  printf '%s\n' "$headers" | curl -sgk --noproxy '*' --max-time "$grace" -H @- --url "$scheme://${host:-$address}:${number:-$port}/$path"
}
