#!/bin/sh
# Keeps a load balancer that the cluster removed while it was off from claiming the VIP. It has no credentials, so the record of its removal
# is an annotation of the ConfigMap cluster-info, which anonymous clients may read.
#   readable   exits 0 if this host can read it
#   member     exits 0 unless the cluster has removed this host since it last joined
#   join       records that it joins now
#   boot       returns once an apiserver has answered, or after some seconds: keepalived waits for it
#   watch      takes this host out of service once the cluster has removed it
# uses: ask-while.sh
set -u
: "${apiservers:?}" "${ca:?}" "${record:?annotation with the time of the removal}" "${joined:?file with the time of the last join}"
: "${interval:?seconds}"

# Sets $removed_at to seconds since 1970, or to 0. Fails if no apiserver answers.
read_record() {
  for apiserver in $apiservers; do
    info=$(curl -sf --noproxy '*' --connect-timeout 1 --max-time 3 --cacert "$ca" \
      "https://$apiserver:6443/api/v1/namespaces/kube-public/configmaps/cluster-info" 2> /dev/null) || continue
    removed_at=$(printf '%s\n' "$info" | sed -n "s|.*\"$record\": *\"\([0-9]*\)\".*|\1|p")
    removed_at=${removed_at:-0}
    return
  done
  return 1
}

# Only a newer record than the last join counts: a restored backup may contain an older one. Silence or an error is no proof.
removed() { read_record && read -r since 2> /dev/null < "$joined" && [ "$removed_at" -gt "$since" ]; }

# For ask_while. The apiserver indents its JSON for curl, so the record has a line of its own.
requests() {
  for apiserver in $apiservers; do
    request_text info 3 "https://$apiserver:6443/api/v1/namespaces/kube-public/configmaps/cluster-info" --http1.1 '--noproxy *' "--cacert $ca"
  done
}
as_before() {
  case ${1:-} in
    '') return 1 ;;
    *info) [ "${2:-}" = 200 ] ;;
    "\"$record\":") [ "${2%,}" = "\"$removed_at\"" ] ;;
  esac
}

leave_service() {
  echo "the cluster has removed this host: it no longer claims the VIP. If its line is in the cluster file, trivet up joins it again"
  for unit in keepalived trivet-vip-watch trivet-balancer; do
    systemctl disable "$unit" 2> /dev/null
    # At boot, the start of keepalived waits for this program.
    systemctl stop --no-block "$unit" 2> /dev/null
  done
}

case ${1:-} in
  readable) read_record ;;
  member) ! removed ;;
  join)
    now=$(date +%s)
    if read_record && [ "$removed_at" -gt "$now" ]; then now=$removed_at; fi
    echo "$now" > "$joined"
    ;;
  boot)
    tries=0
    until read_record || [ $tries -ge 5 ]; do
      tries=$((tries + 1))
      sleep 0.5
    done
    if removed; then leave_service; fi
    ;;
  watch)
    pause=1
    until removed; do
      sleep "$pause"
      if [ "$pause" -lt "$interval" ]; then
        pause=$((pause + 1))
      elif [ -n "${removed_at:-}" ] && can_ask_while; then
        ask_while as_before 6/m "$(requests)"
      fi
    done
    leave_service
    ;;
  *)
    echo 'usage: readable | member | join | boot | watch' >&2
    exit 2
    ;;
esac
