#!/bin/sh
# Stores two pairs of keys in a Secret: one that the hosts present, and one for Prometheus. Each side trusts only the other's certificate.
set -eu
work=$(mktemp -d /run/trivet/keys.XXXXXX)
trap 'rm -rf "$work"' EXIT
for name in host prometheus; do
  printf '[req]\ndistinguished_name = dn\nx509_extensions = names\n[dn]\n[names]\nsubjectAltName = DNS:trivet-%s\n' $name > "$work/config"
  openssl req -config "$work/config" -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 36500 -subj "/CN=trivet-$name" \
    -keyout "$work/$name.key" -out "$work/$name.crt"
done
rm "$work/config"
admin_kubectl get namespace trivet-monitoring 2> /dev/null ||
  echo '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"trivet-monitoring","annotations":{"trivet.dev/addon":"monitoring"}}}' |
  admin_kubectl create -f -
admin_kubectl -n trivet-monitoring create secret generic keys --from-file "$work"
