#!/bin/sh
# Runs nginx as the host's only way to its metrics, and writes those of trivet into a file for it.
# uses: deadline.sh ask-while.sh polling.sh
set -u
: "${vip?empty if this host cannot hold it}" "${endpoint?empty unless it is a node}" "${backup_seconds?empty without backups}" "${snapshots:?}"

is() { if "$@" > /dev/null 2>&1; then echo 1; else echo 0; fi; }
get() { curl -s --noproxy '*' --max-time 3 "$@"; }

slow_metrics() {
  for file in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt /etc/kubernetes/*.conf /etc/trivet/pki/etcd/*.crt \
    /etc/trivet/etcd-client/*.crt /var/lib/kubelet/pki/kubelet-*-current.pem; do
    # Copies that people keep beside these may have expired.
    case ${file##*/} in
      admin.conf | scheduler.conf | controller-manager.conf) sed -n 's/^ *client-certificate-data: *//p' "$file" | base64 -d ;;
      ca.crt | front-proxy-ca.crt | apiserver.crt | *client.crt | server.crt | peer.crt | *.pem) cat "$file" ;;
    esac 2> /dev/null | openssl x509 -noout -dates 2> /dev/null | cut -d = -f 2 | date -f - +%s | if read -r from && read -r to; then
      echo "trivet_certificate_expiry_timestamp_seconds{certificate=\"$file\"} $to"
      echo "trivet_certificate_life_seconds{certificate=\"$file\"} $((to - from))"
    fi
  done
  # The timers for renewals also know the certificates that are in no file.
  grep -hs '{certificate="[^/]' /var/lib/trivet-metrics/*.prom
}

care=/run/trivet-care/care.sock

# Sets $held and $newest, but starts programs only if the addresses or the backups have changed.
look_around() {
  content=''
  [ -z "$vip" ] || slurp /proc/net/fib_trie
  set -- "$snapshots"/*.tar.gz
  [ "$content$*" != "$around" ] || return 0
  around=$content$*
  [ -z "$vip" ] || held=$(is test -n "$(ip -o address show to "$vip/32" | grep -v ': lo ')")
  # Before the first backup, the time counts from the installation of the timer.
  newest=$({ stat -c %Y "$@" || stat -c %Y /etc/systemd/system/trivet-backup.timer; } 2> /dev/null | sort -n | tail -n 1)
}

publish() {
  look_around
  {
    [ -z "$vip" ] || echo "trivet_endpoint_held $held"
    [ -z "$endpoint" ] || printf '%s\n' "trivet_endpoint_up $endpoint_up" "trivet_kubelet_up $kubelet_up"
    [ -z "$backup_seconds" ] || printf '%s\n' "trivet_backup_interval_seconds $backup_seconds" "trivet_backup_timestamp_seconds ${newest:-0}"
    slurp "$HOME/care"
    printf '%s\n' "$content" "$slow"
  } > "$HOME/metrics.new"
  slurp "$HOME/metrics" && published=$content && slurp "$HOME/metrics.new"
  [ "$content" = "$published" ] || mv "$HOME/metrics.new" "$HOME/metrics"
}

# A cluster may refuse anonymous requests.
serves() { case $1 in 200 | 40[13]) return 0 ;; *) return 1 ;; esac; }

# For ask_while.
requests() {
  [ ! -S $care ] || request_text care 3 http://localhost/metrics '--noproxy *' "--unix-socket $care" "--output $HOME/care"
  request kubelet 3 http://127.0.0.1:10248/healthz '--noproxy *'
  request endpoint 3 "$endpoint/readyz" '--noproxy *' -k --http1.1
}
# Ends after a minute: only a new connection shows that the endpoint accepts them.
all_well() {
  serves "${2:-}" || return
  [ "$1" != endpoint ] || { publish && kill -0 "$gate" && [ $((rounds += 1)) -lt 6 ]; }
}

in_bash "$@"
nginx -c "$PWD/nginx.conf" -g "daemon off; user nobody $(id -gn nobody);" &
gate=$! next=0 around='' endpoint_up='' kubelet_up='' rounds=0 lasting=''
if can_ask_while; then lasting=yes; fi
while kill -0 $gate; do
  if passed "$next"; then
    former=${slow:-} slow=$(slow_metrics) next=$(deadline 300) around=''
    # nginx may present a renewed certificate to etcd.
    [ -z "$former" ] || [ "$former" = "$slow" ] || kill -HUP $gate
  fi
  if [ -n "$endpoint" ]; then
    endpoint_up=$(is serves "$(get -k -o /dev/null -w '%{http_code}' "$endpoint/readyz")")
    kubelet_up=$(is get -f http://127.0.0.1:10248/healthz)
  fi
  if [ -S $care ]; then rate=18/m && get -f --unix-socket $care http://localhost/metrics; else rate=12/m; fi > "$HOME/care"
  publish
  if [ "$lasting$endpoint_up$kubelet_up" = yes11 ]; then pause 5 && ask_while all_well $rate "$(requests)"; else pause 10; fi
done
false
