#!/bin/sh
# Makes kube-proxy write its nftables rules again. While it runs it writes only changes: a flushed table stays empty for up to an hour.
# uses: processes.sh
set -u
: "${metrics:?address and port of the metrics of kube-proxy}"
root=${root:-}
# In the runtime directory of trivet-kernel-state.service, which systemd removes with it.
restarted=$root/run/trivet-kernel-state/kube-proxy-restarted

# A kube-proxy that has written no rules yet is still starting: leave it alone.
written=$(curl -s --noproxy '*' --max-time 2 "http://$metrics/metrics" | sed -n 's/^kubeproxy_sync_proxy_rules_last_timestamp_seconds.* \([1-9].*\)/\1/p')
[ -n "$written" ] || exit 0

# The kubelet restarts a container at once, but delays further restarts within 10 minutes: 10 s, 20 s and so on. A new pod starts at
# once, and the kubelet's certificate may delete the pods of its node.
if [ -n "$(find "$restarted" -mmin -11 2> /dev/null)" ]; then
  server=$(sed -n 's/^ *server: //p' "$root/etc/kubernetes/kubelet.conf")
  certificate=/var/lib/kubelet/pki/kubelet-client-current.pem
  for directory in "$root"/var/log/pods/kube-system_kube-proxy-*; do
    pod=${directory##*/kube-system_}
    echo "deleting the pod ${pod%%_*}"
    curl -sf -o /dev/null --noproxy '*' --max-time 5 -X DELETE --cacert /etc/kubernetes/pki/ca.crt --cert "$certificate" --key "$certificate" \
      "$server/api/v1/namespaces/kube-system/pods/${pod%%_*}" && exit 0
  done
fi

for process in $(processes kube-proxy); do
  echo "restarting kube-proxy"
  kill -KILL "$process" && { touch "$restarted" 2> /dev/null || true; }
done
