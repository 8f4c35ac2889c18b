#!/bin/sh
# drain.sh VERB [ARGUMENT...]: the requests of a drain, on a control-plane node. Each returns at once, and exits 0 if its goal is reached.
#   cordon, cordoned                   the node accepts no new pods
#   evict, evicted NAMESPACE/NAME/UID  these pods have stopped. Others do not count: a successor may tolerate the cordon
#   detached VOLUME                    these volumes are no longer attached
#   returned BOOT TIME UID...          the node is Ready in that boot; these pods have started after that time, and are ready
#   uncordon, uncordoned [VERSION]     the node is Ready with this kubelet, and trivet's cordon is gone
set -u
: "${node:?}" "${address:?of an apiserver}" "${mark:?annotation of a node that trivet has cordoned}"

api() { admin_kubectl --server="https://$address:6443" --tls-server-name=kubernetes "$@"; }
# Fails without an answer, which is neither yes nor no: a node must not stay cordoned, nor lose the cordon of its owner.
read_node() {
  status='{.status.nodeInfo.kubeletVersion},{.status.conditions[?(@.type=="Ready")].status}'
  state=$(api get node "$node" -o "jsonpath=$status,{.spec.unschedulable},{.metadata.annotations.trivet\.dev/$mark}") || exit 1
  IFS=, read -r running ready cordoned marked << END
$state
END
}
# UNSCHEDULABLE MARK: both in JSON, and in one request, so that no interruption leaves one without the other.
patch() { api patch node "$node" --type=merge -p "{\"spec\":{\"unschedulable\":$1},\"metadata\":{\"annotations\":{\"trivet.dev/$mark\":$2}}}"; }
is_cordoned() { read_node && [ "$cordoned" = true ] && { [ "$mark" != maintenance ] || [ -n "$marked" ]; }; }
cordon() { is_cordoned || if [ "$cordoned" = true ]; then patch true '"kept"'; else patch true '"cordoned"'; fi; }
# The apiserver evicts a pod only within its disruption budget. Prints why not.
evict() {
  namespace=${1%%/*} uid=${1##*/} name=${1#*/}
  name=${name%/*}
  api_curl -S --max-time 10 --connect-to "kubernetes:6443:$address:6443" -H 'Content-Type: application/json' \
    -d "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"$name\"},\"deleteOptions\":{\"preconditions\":{\"uid\":\"$uid\"}}}" \
    "https://kubernetes:6443/api/v1/namespaces/$namespace/pods/$name/eviction" 2>&1 |
    sed -nE -e 's/.*"message":"(([^"\\]|\\.)*)".*/\1/p' -e '/^curl: /p'
}

verb=$1
shift
case $verb in
  cordon) cordon ;;
  cordoned) is_cordoned ;;
  evict | evicted)
    [ "$verb" = evicted ] || cordon || exit 1
    pods=$(api get pods --all-namespaces --field-selector "spec.nodeName=$node" \
      -o 'jsonpath={range .items[*]}{.metadata.uid},{.metadata.deletionGracePeriodSeconds},{.status.phase}{"\n"}{end}') || exit 1
    left=0 reasons=''
    for pod do
      case $(printf '%s\n' "$pods" | sed -n "s/^${pod##*/},//p") in
        # Gone; only kept by a finalizer; or ended by itself.
        '' | 0,* | ,Succeeded | ,Failed) continue ;;
        ,*) why=$([ "$verb" = evicted ] || evict "$pod") ;;
        *) why='' ;;
      esac
      left=$((left + 1))
      [ $left -gt 5 ] || reasons="$reasons; ${pod%/*}: ${why:-terminating}"
    done
    [ $left = 0 ] || { echo "$left left$reasons" && exit 1; }
    ;;
  detached)
    attached=$(api get node "$node" -o 'jsonpath={range .status.volumesAttached[*]}{.name}{"\n"}{end}') || exit 1
    for volume do
      if printf '%s\n' "$attached" | grep -qxF -- "$volume"; then echo "$volume is attached" && exit 1; fi
    done
    ;;
  returned)
    condition='{.status.conditions[?(@.type=="Ready")].status}'
    state=$(api get node "$node" -o "jsonpath={.status.nodeInfo.bootID},$condition") || exit 1
    [ "$state" = "$1,True" ] || { echo "$node is not Ready" && exit 1; }
    started='{.status.containerStatuses[0].state.running.startedAt}'
    pods=$(api get pods --all-namespaces --field-selector "spec.nodeName=$node" \
      -o "jsonpath={range .items[*]}{.metadata.uid},$condition,$started,{.metadata.namespace}/{.metadata.name}{\"\\n\"}{end}") || exit 1
    printf '%s\n' "$pods" | awk -F , -v since="$2" -v uids="$*" \
      'NF > 1 && index(uids, $1) && ($2 != "True" || $3 < since) { print "the pod " $4 " is not ready"; exit 1 }'
    ;;
  uncordon | uncordoned)
    read_node
    [ "$running,$ready" = "${1:-$running},True" ] || { echo "$node is not Ready${1:+ with $1}" && exit 1; }
    [ "$marked" = kept ] || cordoned=null
    [ -z "$marked" ] || { [ "$verb" = uncordon ] && patch "${cordoned:-null}" null; }
    ;;
  *) exit 64 ;;
esac
