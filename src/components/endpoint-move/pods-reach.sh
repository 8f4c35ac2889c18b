#!/bin/sh
# Fails if a pod on this host reaches the former endpoint, but not the new one. Borrows the network of CoreDNS: nearly every cluster has it,
# and it needs no image or scheduling. Network policies may keep a pod from both endpoints, which is no reason to stop.
# uses: processes.sh
set -u
: "${former:?ADDRESS:PORT}" "${next:?ADDRESS:PORT}" "${proc:=/proc}"

# Any status will do, and nothing secret is sent: the nodes have verified the certificate and the health of the endpoint.
reaches() { nsenter --net="$1" curl -sk --noproxy '*' -o /dev/null --max-time 3 "https://$2/livez"; }

for process in $(processes coredns); do
  network=$proc/$process/ns/net
  if ! reaches "$network" "$next" && reaches "$network" "$former"; then
    echo "the pod of CoreDNS on this node reaches $former, but not $next"
    exit 1
  fi
done
