#!/bin/sh
# Runs a command that restarts the only apiserver of a cluster, while a copy of it serves on the same port: the kernel spreads new connections
# over both. Where that is not possible, it runs the command alone. The measurements are in docs/decisions/0046-a-stand-in-for-the-only-apiserver.md.
# Arguments: the command, which gets standard input.
set -u
: "${address:?of this host}" "${proc:?}"
unit=trivet-stand-in-apiserver
# For apiserver_ready, also in the command: so many miss one of two apiservers once in a thousand times.
export connections=10

api() { kubectl --kubeconfig /etc/kubernetes/admin.conf --server="https://$address:6443" --request-timeout=10s -n default "$@"; }
kilobytes() { awk -v name="$1:" '$1 == name { print $2 }' "$2"; }

# Waits until two apiservers listen, and both are ready.
await_both() {
  begin=$(uptime)
  until ss -Htlnp 'sport = :6443' | grep -qF '"exe"' && apiserver_ready "$address"; do
    systemctl is-active --quiet $unit && [ $(($(uptime) - begin)) -lt 60 ] || return 1
    sleep 0.5
  done
}

start() {
  running=$proc/$(processes kube-apiserver | head -n 1)
  grep -qszxE -e '--permit-port-sharing(=true)?' "$running/cmdline" || return
  [ "$(kilobytes MemAvailable "$proc/meminfo")" -gt $((2 * $(kilobytes VmRSS "$running/status"))) ] || return
  # Its pod may mount other files under these names, such as other keys for encryption.
  tr '\0' '\n' < "$running/cmdline" | sed -n 's|^\(--[^=]*=\)\{0,1\}/|/|p' | while read -r path; do
    # shellcheck disable=SC3013 # dash and bash have -ef
    [ "$path" -ef "$running/root$path" ] || exit 1
  done || return
  # Not a pod, since the kubelet may restart too. Its process is called exe, so that nobody takes it for the apiserver that is to end.
  # shellcheck disable=SC2016 # for bash, after systemd has halved the dollars
  systemd-run --quiet --collect --unit=$unit --property=RuntimeMaxSec=20min --property=OOMScoreAdjust=500 bash -c '
    mapfile -d "" words < "$$0/cmdline"
    mapfile -d "" variables < "$$0/environ"
    export "$${variables[@]}"
    exec -a kube-apiserver "$$0/exe" "$${words[@]:1}" --endpoint-reconciler-type=none --shutdown-delay-duration=0' "$running" || return
  await_both || return
  # An apiserver that ends takes its address out of the Service through which pods reach the API.
  api apply -f - << END
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: $unit, labels: {kubernetes.io/service-name: kubernetes, endpointslice.kubernetes.io/managed-by: trivet.dev}}
addressType: IPv4
endpoints: [{addresses: [$address], conditions: {ready: true}}]
ports: [{name: https, port: 6443, protocol: TCP}]
END
}

stop() {
  systemctl stop $unit 2> /dev/null
  api delete endpointslice $unit --ignore-not-found > /dev/null
}

trap stop EXIT
trap 'exit 143' HUP INT TERM
systemctl stop $unit 2> /dev/null
if ! start < /dev/null > /dev/null; then
  systemctl stop $unit 2> /dev/null
  echo 'no second apiserver serves meanwhile'
fi
"$@"
