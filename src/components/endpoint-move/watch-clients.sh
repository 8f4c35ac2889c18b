#!/bin/bash
# Requests the API at the server of a kubeconfig, every second on a new connection. Exits with 3 if no request was answered for $budget
# seconds, and with 0 when standard input ends or is silent for a minute. Needs bash: dash's read has no -t.
set -u
: "${budget:?seconds}" "${kubeconfig:?}"
pem=/var/lib/kubelet/pki/kubelet-client-current.pem
[ -r $pem ] || pem=
echo watching
answered=$SECONDS
heartbeat=$SECONDS
while :; do
  server=$(sed -n 's/^ *server: *//p' "$kubeconfig")
  code=$(curl -s --noproxy '*' -o /dev/null --max-time 3 --cacert /etc/kubernetes/pki/ca.crt ${pem:+--cert $pem --key $pem} \
    -w '%{http_code}' "$server/readyz?exclude=etcd&exclude=etcd-readiness")
  case $code in 000 | 5??) ;; *) answered=$SECONDS ;; esac
  [ $((SECONDS - answered)) -lt "$budget" ] || exit 3
  read -r -t 1 _
  status=$?
  # Above 128: nothing within the second.
  if [ $status -eq 0 ]; then heartbeat=$SECONDS; elif [ $status -le 128 ]; then exit 0; fi
  [ $((SECONDS - heartbeat)) -lt 60 ] || exit 0
done
