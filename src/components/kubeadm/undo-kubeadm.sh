#!/bin/sh
# After remove-pods.sh: removes what is left of pods, and what the kubelet and kube-proxy have put into the kernel.
# A pod that was starting when the kubelet stopped is missing from containerd's lists: its containers are killed through their slice, its
# shim is found by its namespace. Shims in another PID namespace belong to a cluster in a container, such as kind.

if command -v ctr > /dev/null; then
  for t in $(ctr -n k8s.io tasks ls -q 2> /dev/null); do ctr -n k8s.io tasks kill -s SIGKILL "$t"; ctr -n k8s.io tasks rm -f "$t"; done
  for c in $(ctr -n k8s.io containers ls -q 2> /dev/null); do ctr -n k8s.io containers rm "$c"; done
fi
systemctl kill -s KILL kubepods.slice 2> /dev/null
systemctl stop kubepods.slice 2> /dev/null
for p in /proc/[0-9]*; do
  cat "$p/cmdline" 2> /dev/null | tr '\0' ' ' | grep -q '^[^ ]*containerd-shim[^ ]* .*-namespace k8s.io ' &&
    [ "$(readlink "$p/ns/pid")" = "$(readlink /proc/self/ns/pid)" ] && kill -KILL "$(basename "$p")"
done
while read -r _ _ _ _ m _; do printf '%b\n' "$m"; done < /proc/self/mountinfo | sort -r | while IFS= read -r m; do
  case $m in
    /run/containerd/*/k8s.io/*|/run/containerd/*/sandboxes/*) umount "$m" 2> /dev/null || umount -l "$m" ;;
    # Podman uses the same names.
    /run/netns/cni-*) if [ -z "$(ip netns pids "${m##*/}")" ]; then umount -l "$m"; rm -f "$m"; fi ;;
  esac
done
for t in 'ip kube-proxy' 'ip6 kube-proxy'; do nft delete table $t 2> /dev/null; done
for i in iptables ip6tables; do
  command -v $i > /dev/null || continue
  [ $i = iptables ] && family=ip || family=ip6
  for t in filter nat mangle; do
    $i -w -t $t -S 2> /dev/null | sed -n 's/^-A \(.*KUBE-.*\)/-D \1/p' | xargs -rL1 $i -w -t $t
    chains=$($i -w -t $t -S 2> /dev/null | sed -n 's/^-N \(KUBE-.*\)/\1/p')
    for c in $chains; do $i -w -t $t -F $c; done
    for c in $chains; do $i -w -t $t -X $c; done
    # Only base chains without rules left: iptables created the table, and nothing else uses it.
    if [ -n "$chains" ] && ! nft list table $family $t 2> /dev/null | grep -v '^#' | grep -qvE '^(table .*|\s*chain [A-Z]+ \{|\s*type .* policy accept;|\s*\}|\s*)$'; then
      nft delete table $family $t 2> /dev/null
    fi
  done
done
# iptables refuses a table with rules that only nft can write.
for t in 'ip filter' 'ip nat' 'ip mangle' 'ip6 filter' 'ip6 nat' 'ip6 mangle'; do
  rules=$(nft -a list table $t 2> /dev/null) || continue
  chains=$(printf '%s\n' "$rules" | sed -n 's/^[[:space:]]*chain \(KUBE-[^ ]*\) .*/\1/p')
  [ -n "$chains" ] || continue
  {
    printf '%s\n' "$rules" |
      awk -v t="$t" '$1 == "chain" { c = $2 } c !~ /^KUBE-/ && / KUBE-.* handle / { print "delete rule", t, c, "handle", $NF }'
    for c in $chains; do echo "flush chain $t $c"; done
    for c in $chains; do echo "delete chain $t $c"; done
  } | nft -f -
done
rm -rf --one-file-system /root/.kube/cache
rmdir /root/.kube 2> /dev/null
