#!/bin/sh
# drain.sh VERB [ARGUMENT...]: the requests of a drain, on a control-plane node. Each returns at once, and exits 0 if its goal is reached.
#   cordon, cordoned                   the node accepts no new pods
#   evict, evicted NAMESPACE/NAME/UID  these pods have stopped. Others do not count: a successor may tolerate the cordon
#                                      With @UID+... after it, a pod stays while it is the last one that serves and another may start.
#                                      Those are of its workload's controllers, and of pods that were not ready before
#   note, noted TEXT                   the node has this note of its workloads; if that is empty, none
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
# is_needed NAMESPACE UID UIDS: sets $why. The lock lasts until the exit: other nodes are drained meanwhile.
is_needed() {
  if [ "$listed" != "$1" ]; then
    [ -n "$listed" ] || { exec 9< "${lock:-/etc/kubernetes/pki}" && flock -w 10 9; } || { echo 'other nodes are being drained' && exit 1; }
    columns='{.metadata.ownerReferences[*].uid},{.metadata.uid},{.metadata.deletionTimestamp},{.status.conditions[?(@.type=="Ready")].status}'
    siblings=$(api -n "$1" get pods --field-selector status.phase!=Failed,status.phase!=Succeeded \
      -o "jsonpath={range .items[*]}$columns,{.status.conditions[*].reason},{.metadata.name}{\"\\n\"}{end}") || exit 1
    listed=$1
  fi
  why=$(printf '%s\n' "$siblings" | awk -F , -v own="$2" -v known="+$3+" -v gone="$gone " '
    { owned = 0; for (i = split($1, owners, " "); i > 0; i--) owned += index(known, "+" owners[i] "+") }
    !owned { next }
    $2 == own { spare += $4 != "True"; next }
    index(known, "+" $2 "+") && ($3 != "" || $4 != "True") { homeless += $5 ~ /Unschedulable/; next }
    $3 != "" || index(gone, " " $2 " ") { ending = 1; next }
    $4 == "True" { spare = 1; next }
    $5 ~ /Unschedulable/ { homeless = 1; next }
    { starting = $6 }
    END { if (!spare && (starting || ending || !homeless)) print "it is the last replica that serves, until " (starting ? starting : "another") " is ready" }')
  [ -n "$why" ]
}

verb=$1
shift
case $verb in
  cordon) cordon ;;
  cordoned) is_cordoned ;;
  note) value=${1:+=$1} && api annotate --overwrite node "$node" "trivet.dev/workloads${value:--}" ;;
  noted) note=$(api get node "$node" -o 'jsonpath={.metadata.annotations.trivet\.dev/workloads}') && [ "$note" = "$1" ] ;;
  evict | evicted)
    [ "$verb" = evicted ] || cordon || exit 1
    pods=$(api get pods --all-namespaces --field-selector "spec.nodeName=$node" \
      -o 'jsonpath={range .items[*]}{.metadata.uid},{.metadata.deletionGracePeriodSeconds},{.status.phase}{"\n"}{end}') || exit 1
    left=0 reasons='' listed='' gone=''
    for word do
      pod=${word%@*}
      case $(printf '%s\n' "$pods" | sed -n "s/^${pod##*/},//p") in
        # Gone; only kept by a finalizer; or ended by itself.
        '' | 0,* | ,Succeeded | ,Failed) continue ;;
        ,*)
          if [ "$verb" = evicted ]; then
            why='it still runs'
          elif [ "$pod" = "$word" ] || ! is_needed "${pod%%/*}" "${pod##*/}" "${word#*@}"; then
            why=$(evict "$pod") gone="$gone ${pod##*/}"
          fi
          ;;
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
