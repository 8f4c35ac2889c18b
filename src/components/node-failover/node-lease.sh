#!/bin/sh
# Renews the lease of this control-plane node while its kubelet is late, for two minutes at most. That kubelet knows only the apiserver beside
# it: when one of them restarts, the node would count as dead, and lose its pods. A host without power or network renews nothing.
# uses: deadline.sh
set -u
: "${node:?}"

# Prints the time of the last renewal.
lease() {
  server=$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf 2> /dev/null) || return
  curl -sf -A trivet --noproxy '*' --max-time 1.5 --cacert /etc/kubernetes/pki/ca.crt --cert /var/lib/kubelet/pki/kubelet-client-current.pem \
    "$@" "$server/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/$node" | grep -o '"renewTime":"[^"]*'
}

# Its own times are whole milliseconds.
renew() {
  lease "$@" -X PATCH -H 'Content-Type: application/merge-patch+json' -d "{\"spec\":{\"renewTime\":\"$(date -u +%FT%T.%3N)000Z\"}}" > /dev/null
}

# Short attempts get past a frozen apiserver; a patient one beside them gets through if all are slow.
failed() {
  if ! passed "$due" && passed "$next"; then
    next=$(deadline 4)
    renew --max-time 10 &
  fi
  sleep 0.5
}

last='' due=0 next=0
while :; do
  seen=$(lease) || { failed && continue; }
  if [ "$seen" = "$last" ] || [ -z "${seen##*000Z}" ]; then
    if ! passed "$due"; then
      [ -z "${seen##*000Z}" ] || echo 'the kubelet is late; renewing its lease'
      renew || { failed && continue; }
    fi
  elif [ -n "$last" ]; then
    due=$(deadline 120)
  fi
  last=$seen
  sleep 2.5
done
