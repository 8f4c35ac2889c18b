#!/bin/sh
# Renews certificates that the kubelet cannot renew by itself, because they have expired or are missing. As in kubeadm join, the kubelet
# creates a key and requests a certificate with a bootstrap kubeconfig: the key never leaves the host.
#   start          lets the kubelet start without a certificate: it runs static pods, but cannot use the API
#   renew          lets it request a client certificate; standard input: the user of that kubeconfig, in one line
#   renewed        exits 0 if the API accepts the client certificate
#   serve          lets it create another self-signed serving certificate
#   served DIGEST  exits 0 if the serving certificate is not the one with this SHA-256 (hex)
#   follow         standard input: the CAs to trust, in base64; and the user, if it must request both certificates anew
#   follows CAS FORMER   exits 0 if it has these, and not that client certificate
# uses: deadline.sh certificates/put.sh
set -u
: "${server:?URL of the API, if there is no kubelet.conf}" "${patience:?seconds}"
root=${root:-}
kubeconfig=$root/etc/kubernetes/kubelet.conf
bootstrap=$root/etc/kubernetes/bootstrap-kubelet.conf
ca=$root/etc/kubernetes/pki/ca.crt
client=$root/var/lib/kubelet/pki/kubelet-client-current.pem
serving=$root/var/lib/kubelet/pki/kubelet
changing=$root/etc/kubernetes/pki/ca.trivet-changing

known=$(sed -n 's/^ *server: *//p' "$kubeconfig" 2> /dev/null)
server=${known:-$server}

# write_bootstrap USER: the kubelet uses this file if the certificate of kubelet.conf is not valid, and then writes kubelet.conf again.
write_bootstrap() {
  (umask 077 && cat > "$bootstrap.new") << END || return
apiVersion: v1
kind: Config
clusters: [{ name: cluster, cluster: { server: "$server", certificate-authority-data: $(base64 -w 0 "$ca") } }]
users: [{ name: kubelet, user: { $1 } }]
contexts: [{ name: bootstrap, context: { cluster: cluster, user: kubelet } }]
current-context: bootstrap
END
  # With a damaged certificate the kubelet does not start. This is a link: the file itself remains.
  mv -f "$bootstrap.new" "$bootstrap" && rm -f "$client" && systemctl restart kubelet.service
}

# An apiserver answers 401 to an expired certificate, also where it serves anonymous clients.
renewed() {
  [ -s "$client" ] && ! grep -q client-certificate-data: "$kubeconfig" &&
    curl -sf --noproxy '*' --max-time 5 -o /dev/null --cacert "$ca" --cert "$client" --key "$client" "$server/version"
}

digest() { sed '/-END CERT/q' "$serving.crt" 2> /dev/null | sed '/-----/d' | base64 -d | sha256sum | cut -d ' ' -f 1; }

# wait_for WHAT COMMAND…
wait_for() {
  what=$1
  shift
  retry "$patience" 1 "$@" && return
  echo "the kubelet has no new $what after $patience s; its last messages:"
  journalctl --no-pager --output=cat --lines=5 --unit=kubelet
  return 1
}

# A restart also gives the pods new tokens.
follow() {
  read -r trusted && touch "$changing" && sync "$changing" && echo "$trusted" | base64 -d | put "$ca" || return
  # shellcheck disable=SC2094 # put replaces the file at its end
  sed "s|\(certificate-authority-data:\).*|\1 $trusted|" "$kubeconfig" | put "$kubeconfig" || return
  # The endpoint may depend on it.
  systemctl try-restart trivet-care 2> /dev/null
  if read -r user; then
    signed=$(ls "$serving-server-current.pem" 2> /dev/null)
    rm -f "$serving-server-current.pem"
    write_bootstrap "$user" && wait_for 'client certificate' renewed && rm -f "$bootstrap" || return
    [ -z "$signed" ] || wait_for 'serving certificate' test -s "$signed" || return
  else
    systemctl restart kubelet.service && wait_for 'connection' renewed || return
  fi
  systemctl try-restart trivet-fencing 2> /dev/null
  rm -f "$changing"
}

case ${1:-} in
  follow) follow ;;
  follows)
    [ ! -e "$changing" ] && [ "$(base64 -w 0 "$ca")" = "$2" ] && [ -s "$client" ] &&
      [ "$(sed -n '/-BEGIN CERT/,/-END CERT/{/-----/!p}' "$client" | tr -d '\n')" != "$3" ]
    ;;
  start) write_bootstrap '' ;;
  renew)
    read -r user && write_bootstrap "$user" || exit 1
    # After a failure the file remains: the kubelet may still succeed. The next run removes it.
    wait_for 'client certificate' renewed && rm -f "$bootstrap"
    ;;
  renewed) renewed ;;
  serve)
    # The kubelet creates both files if neither exists, and does not start with only one of them.
    [ -e "$serving.crt.expired" ] || mv "$serving.crt" "$serving.crt.expired" || exit 1
    [ -s "$serving.crt" ] || rm -f "$serving.key"
    systemctl restart kubelet.service && wait_for 'serving certificate' test -s "$serving.crt" && rm "$serving.crt.expired"
    ;;
  served) [ ! -e "$serving.crt.expired" ] && [ "$(digest)" != "$2" ] ;;
  *)
    echo 'usage: start | renew | renewed | serve | served DIGEST' >&2
    exit 2
    ;;
esac
