#!/bin/sh
# Takes this control-plane node out of service once the cluster has removed it. A host that was off at that time does not know: its peers no
# longer talk to its keepalived, which would claim the VIP, and with an external etcd its apiserver would serve again.
#   boot   returns once an apiserver has answered, or after some seconds: keepalived waits for it
# uses: ask-while.sh
set -u
: "${apiservers:?ADDRESS:PORT of the other control-plane nodes, the endpoint, and this host}"
: "${record:?name of the record without the machine id}" "${interval:?seconds}" "${endpoint?among the apiservers, or empty}"
: "${config:?of kubeadm}" "${run:?private directory on a tmpfs}"
own=$run/own
issued=$run/issued
umask 077
# systemd may set a proxy for all services.
export no_proxy='*'

# find_record ADDRESS:PORT MACHINE: sets $code to the HTTP status.
find_record() {
  code=$(curl -s -o /dev/null --noproxy '*' --connect-timeout 1 --max-time 3 -w '%{http_code}' --cacert /etc/kubernetes/pki/ca.crt \
    --cert "$client" --connect-to "kubernetes:6443:$1" \
    "https://kubernetes:6443/api/v1/namespaces/kube-system/configmaps/$record$2" 2> /dev/null)
}

# Only a record counts: silence or an error is no proof. All other control-plane nodes may have been replaced since this host was on. Then the
# endpoint leads to their successors, unless this host holds its address, and with an external etcd the apiserver here knows the record too.
# `removed all` asks every apiserver, not only the first that answers: hosts that a restore gave up may have formed their old cluster again.
removed() {
  read -r machine < /etc/machine-id || [ -n "$machine" ] || return 1
  [ -n "$client" ] || change_client
  refused='' answered=''
  for apiserver in $apiservers; do
    find_record "$apiserver" "$machine"
    # Somebody had deleted the node before the host was removed.
    [ "$code" != 404 ] || find_record "$apiserver" unknown
    case $code in 200) return 0 ;; 404) answered=yes; [ -n "${1-}" ] || return 1 ;; 401 | 403) refused=yes ;; *) ;; esac
  done
  [ -n "$answered" ] || [ -z "$refused" ] || change_client
  return 1
}

# For ask_while: both records at every apiserver. Not at the endpoint, which may move to another address.
requests() {
  for apiserver in $apiservers; do
    [ "$apiserver" != "$endpoint" ] || continue
    for name in "$record$machine" "${record}unknown"; do
      request record 3 "https://kubernetes:6443/api/v1/namespaces/kube-system/configmaps/$name" '--connect-timeout 1' \
        '--cacert /etc/kubernetes/pki/ca.crt' "--cert $client" "--connect-to kubernetes:6443:$apiserver"
    done
  done
}
absent() { [ "${2:-}" = 404 ]; }

# A peer answers 401 if this host was off until its certificates had expired. It has the key of the CA, so it issues one to itself, for an
# hour. If that is refused too, its own one may have been renewed.
change_client() {
  if [ "$client" = "$own" ] && issue; then
    client=$issued
  elif credentials /etc/kubernetes/admin.conf "$own"; then
    client=$own
  elif issue; then
    client=$issued
  fi
}

issue() {
  kubeadm kubeconfig user --config "$config" --client-name trivet-fence --org system:masters --validity-period 1h \
    > "$run/kubeconfig" 2> /dev/null && credentials "$run/kubeconfig" "$issued"
}

# credentials KUBECONFIG FILE: writes the client certificate and its key, for curl.
credentials() {
  sed -nE 's/^ *client-(certificate|key)-data: *//p' "$1" 2> /dev/null |
    while read -r data; do printf %s "$data" | base64 -d; done > "$2"
  [ -s "$2" ]
}

client=
if [ "${1-}" = boot ]; then
  tries=0
  until removed all; do
    tries=$((tries + 1))
    if [ -n "$answered" ] || [ $tries -ge 5 ]; then exit 0; fi
    sleep 0.5
  done
  # Its start waits for this program.
  systemctl stop --no-block keepalived 2> /dev/null
  exit 0
fi

# More often at first: this host has just booted, or trivet has just changed it.
pause=1 round=0 whom=all
lasting=''
if can_ask_while; then lasting=yes; fi
until removed "$whom"; do
  sleep "$pause"
  if [ -n "$lasting" ] && [ -n "$answered" ] && [ "$pause" -ge "$interval" ]; then
    ask_while absent 24/m "$(requests)"
    whom=all
    continue
  fi
  round=$((round + 1))
  whom=all
  [ "$pause" -lt "$interval" ] || [ $((round % 6)) -eq 0 ] || whom=
  [ "$pause" -ge "$interval" ] || pause=$((pause + 1))
done
echo "the cluster has removed this host: stopping its control plane. If its line is in the cluster file, trivet up joins it again"
for unit in keepalived trivet-vip-watch trivet-balancer trivet-care kubelet trivet-etcd; do
  systemctl disable --now "$unit" 2> /dev/null
done
for task in $(ctr -n k8s.io tasks ls -q 2> /dev/null); do ctr -n k8s.io tasks kill -s SIGKILL "$task"; done
rm -f "$run"/*
exit 0
