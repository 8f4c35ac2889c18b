#!/bin/sh
# Before and after a node gets its new kubelet. Runs on another control-plane node.
# Arguments: drain, uncordon, or check drain, check uncordon, which exit with 0 if that is done.
set -u
: "${node:?}" "${server:?an apiserver}" "${version:?of the new kubelet}" "${seconds:?for all evictions; 0: none}"
# On the node while it is cordoned by this program: a node that its admins have cordoned stays so.
mark=trivet.dev/upgrade

api() { admin_kubectl --server="$server" "$@"; }
evict() {
  admin_kubectl --server="$server" \
    drain "$node" --ignore-daemonsets --delete-emptydir-data --timeout="${seconds}s" "$@"
}
# Sets $running, $ready, $cordoned and $marked. Fails without an answer, which is neither yes nor no: a node must not stay cordoned, nor lose
# the cordon of its admins.
read_node() {
  status='{.status.nodeInfo.kubeletVersion},{.status.conditions[?(@.type=="Ready")].status}'
  state=$(api get node "$node" -o "jsonpath=$status,{.spec.unschedulable},{.metadata.annotations.trivet\.dev/upgrade}") || return
  IFS=, read -r running ready cordoned marked << END
$state
END
}
is_back() { read_node && [ "$running" = "$version" ] && [ "$ready" = True ]; }
# cordon UNSCHEDULABLE MARK: both in JSON, and in one request, so that no interruption leaves one without the other.
cordon() { api patch node "$node" --type=merge -p "{\"spec\":{\"unschedulable\":$1},\"metadata\":{\"annotations\":{\"$mark\":$2}}}"; }

case $* in
  'check drain')
    read_node || exit 1
    [ "$running" != "$version" ] || exit 0
    [ "$cordoned" = true ] || exit 1
    [ "$seconds" != 0 ] || exit 0
    pods=$(evict --dry-run=client 2> /dev/null) || exit 1
    case $pods in *'evicting pod '*) exit 1 ;; esac
    ;;
  drain)
    read_node || exit 1
    [ "$cordoned" = true ] || cordon true '"cordoned"' || exit 1
    [ "$seconds" = 0 ] || evict
    ;;
  'check uncordon') is_back && [ -z "$marked" ] ;;
  uncordon)
    tries=0
    until is_back; do
      if [ $tries -ge "${patience:=120}" ]; then
        echo "$node is not Ready with $version"
        exit 1
      fi
      tries=$((tries + 1))
      sleep 1
    done
    [ -z "$marked" ] || cordon null null
    ;;
esac
