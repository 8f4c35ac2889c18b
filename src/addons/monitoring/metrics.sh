#!/bin/sh
# Runs nginx as the host's only way to its metrics, and writes those of trivet into a file for it.
# uses: deadline.sh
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

metrics() {
  [ -z "$vip" ] || echo "trivet_endpoint_held $(is test -n "$(ip -o address show to "$vip/32" | grep -v ': lo ')")"
  if [ -n "$endpoint" ]; then
    # A cluster may refuse anonymous requests.
    echo "trivet_endpoint_up $(get -k -o /dev/null -w '%{http_code}' "$endpoint/readyz" | grep -cE '200|40[13]')"
    echo "trivet_kubelet_up $(is get -f http://127.0.0.1:10248/healthz)"
  fi
  if [ -n "$backup_seconds" ]; then
    echo "trivet_backup_interval_seconds $backup_seconds"
    # Before the first backup, the time counts from the installation of the timer.
    newest=$({ stat -c %Y "$snapshots"/*.tar.gz || stat -c %Y /etc/systemd/system/trivet-backup.timer; } 2> /dev/null | sort -n | tail -n 1)
    echo "trivet_backup_timestamp_seconds ${newest:-0}"
  fi
  [ ! -S /run/trivet-care/care.sock ] || get -f --unix-socket /run/trivet-care/care.sock http://localhost/metrics
  printf '%s\n' "$slow"
}

nginx -c "$PWD/nginx.conf" -g "daemon off; user nobody $(id -gn nobody);" &
gate=$! next=0
while kill -0 $gate; do
  if passed "$next"; then
    former=${slow:-} slow=$(slow_metrics) next=$(deadline 300)
    # nginx may present a renewed certificate to etcd.
    [ -z "$former" ] || [ "$former" = "$slow" ] || kill -HUP $gate
  fi
  metrics > "$HOME/metrics.new" && mv "$HOME/metrics.new" "$HOME/metrics"
  sleep 10
done
exit 1
