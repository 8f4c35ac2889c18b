#!/bin/sh
# Closes the kubelet's connections to the former endpoint. It connects again at once, to the address that the endpoint's name has now.
# Arguments: --check, or nothing.
# uses: deadline.sh
set -u
: "${address:?of the former endpoint}" "${ports:?}"
# shellcheck disable=SC2086 # several ports
there="dst $address and ( $(printf 'or dport = :%s ' $ports | cut -c 4-))"
connections() { ss -Htnp state established "$there" | grep '"kubelet"'; }

if [ "${1-}" = --check ]; then
  if connections > /dev/null; then exit 1; fi
  exit 0
fi
are_closed() { ! connections > /dev/null; }
close() {
  are_closed && return
  connections | while read -r _ _ local _; do ss -K state established "$there and sport = :${local##*:}" > /dev/null; done
  return 1
}
# Its resolver may keep the former address for 5 s.
retry 12 1 close && exit
# A kernel that cannot close the connections of others.
systemctl restart kubelet
sleep 1
retry 20 1 are_closed && exit
connections
exit 1
