#!/bin/sh
# Renews the lease of this control-plane node while its kubelet is late, for two minutes at most. That kubelet knows only the apiserver beside
# it: when one of them restarts, the node would count as dead, and lose its pods. A host without power or network renews nothing.
# uses: deadline.sh ask-while.sh polling.sh
set -u
: "${node:?}"

ca=/etc/kubernetes/pki/ca.crt client=/var/lib/kubelet/pki/kubelet-client-current.pem

find_url() { url=$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf 2> /dev/null)/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/$node; }

# Prints the time of the last renewal.
lease() { find_url && curl -sf -A trivet --noproxy '*' --max-time 1.5 --cacert $ca --cert $client "$@" "$url" | grep -o '"renewTime":"[^"]*'; }

# Sets $content to what decides where the endpoint is.
endpoint() { slurp /etc/hosts && hosts=$content && slurp /etc/kubernetes/admin.conf && content=$hosts$content; }

# For ask_while: notes each renewal by the kubelet. At anything else, or once the endpoint has moved, prints $due and $last.
on_time() {
  answer=$*
  case $answer in
    'lease 200') endpoint && [ "$content" = "$asked" ] && return ;;
    *'"renewTime":"'*)
      # From the end, where it is: the shell tries every length.
      answer=${answer##*\"renewTime\":\"}
      seen=\"renewTime\":\"${answer%%\"*}
      if [ "$seen" != "$last" ] && [ -n "${seen##*000Z}" ]; then
        read -r since_boot _ < "${clock:-/proc/uptime}"
        last=$seen due=$((${since_boot%.*} + 120))
        return
      fi
      ;;
  esac
  echo "$due $last"
  return 1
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

in_bash "$@"
last='' due=0 next=0 lasting='' well=''
if [ -n "$idle" ] && can_ask_while; then lasting=yes; fi
# On a host that has not joined yet, no request can succeed.
until find_url && [ "${url#/}" = "$url" ]; do pause 1; done
while :; do
  if [ -n "$lasting" ] && [ -n "$well" ] && find_url; then
    endpoint && asked=$content
    noted=$(ask_while on_time 24/m "$(request_text lease 1.5 "$url" '-A trivet' '--noproxy *' "--cacert $ca" "--cert $client")")
    [ -z "$noted" ] || due=${noted%% *} last=${noted#* }
  fi
  well=''
  seen=$(lease) || { failed && continue; }
  if [ "$seen" = "$last" ] || [ -z "${seen##*000Z}" ]; then
    if ! passed "$due"; then
      [ -z "${seen##*000Z}" ] || echo 'the kubelet is late; renewing its lease'
      renew || { failed && continue; }
    fi
  elif [ -n "$last" ]; then
    due=$(deadline 120) well=yes
  fi
  last=$seen
  sleep 2.5
done
