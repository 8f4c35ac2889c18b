#!/bin/sh
# Replaces the CAs and the key of the service accounts on this host: docs/decisions/0064-replacing-the-authorities.md.
#   make                creates the new keys
#   pack | unpack       prints them, or takes them from standard input
#   become STATE SUCCESSOR   STATE is TRUSTED-SIGNER-SERVING, each of them old or new; TRUSTED may be both
# uses: static-pod.sh certificates/put.sh
set -eu
: "${pki:?}" "${keys:?directory of old/ and new/}" "${authorities:?below pki, without endings}" "${config:?of kubeadm}"
: "${renewal:?program}" "${issued:?names for kubeadm certs renew}" "${maintenance:?program}" "${control_plane?}" "${member?stacked, hosted, or empty}"
umask 077

names() {
  for name in $authorities; do printf '%s\n' "$name.crt" "$name.key"; done
  [ -z "$control_plane" ] || printf '%s\n' sa.pub sa.key
}

# keep old|new: unpacks standard input there, completely or not at all.
keep() {
  rm -rf "${keys:?}/part" && mkdir -p "$keys/part" && tar -xf - -C "$keys/part" || return
  for name in $(names); do test -s "$keys/part/$name" && sync "$keys/part/$name" || return; done
  rm -rf "${keys:?}/$1" && mv "$keys/part" "$keys/$1" && sync "$keys"
}
keep_old() { [ -e "$keys/old" ] || names | tar -chf - -C "$pki" -T - | keep old; }

# kubeadm finds an empty directory in the place of the present keys.
make_new() {
  made=$(mktemp -d /run/trivet-keys.XXXXXX)
  trap 'rm -rf -- "$made"' EXIT
  for name in $authorities; do
    # shellcheck disable=SC2016 # for the inner shell
    unshare --mount sh -c 'mount --bind "$1" "$2" && exec kubeadm init phase certs "$3" --config "$4"' make "$made" "$pki" "$(echo "$name" | tr / -)" "$config"
  done
  [ -z "$control_plane" ] || kubeadm init phase certs sa --cert-dir "$made"
  names | tar -cf - -C "$made" -T - | keep new
}

# The first certificate of a file is the one that signs.
trusted() {
  cat "$keys/$signer/$1"
  [ "$trusts" != both ] || cat "$keys/$([ "$signer" = old ] && echo new || echo old)/$1"
}

replace_files() {
  for name in $(names); do
    case $name in *.key) cat "$keys/$signer/$name" ;; *) trusted "$name" ;; esac | put "$pki/$name"
  done
  # After an interrupted change, nothing is known.
  # shellcheck disable=SC2086 # several names
  case $former in *-"$signer"-*) ;; *) "$renewal" issue $issued ;; esac
  [ -n "$control_plane" ] || return 0
  # shellcheck disable=SC2094 # put replaces the file at its end
  for file in admin super-admin controller-manager scheduler kubelet; do
    file=${pki%/*}/$file.conf
    [ ! -e "$file" ] || sed "s|\(certificate-authority-data:\).*|\1 $(base64 -w 0 "$pki/ca.crt")|" "$file" | put "$file"
  done
  case $former in *-"$serving") ;; *) [ "$serving" != "$signer" ] || "$renewal" issue apiserver ;; esac
}

# A controller manager does not start with two certificates in the file that it signs with.
choose_signer() {
  manifest=${pki%/*}/manifests/kube-controller-manager.yaml
  if [ "$trusts" = both ]; then from=$keys/$signer; else from=$pki; fi
  sed -E "s#(--cluster-signing-(cert|key)-file=).*/(ca\.(crt|key))#\1$from/\3#" "$manifest" > "$keys/manifest"
  chmod --reference "$manifest" "$keys/manifest" && sync "$keys/manifest" && mv -f "$keys/manifest" "$manifest"
}

# Apiservers and etcd read their own certificates again by themselves; not those of etcd's CA, nor the keys of the service accounts.
restart() {
  case $former in "$trusts"-*) with_etcd='' ;; *) with_etcd=$member ;; esac
  if [ -z "$control_plane" ]; then
    [ -z "$with_etcd" ] || { "$maintenance" hand_over "$1" || true; systemctl restart trivet-etcd; }
    return
  fi
  case $former in "$trusts-$signer"-*) return ;; esac
  trap '"$maintenance" resume' EXIT
  "$maintenance" step_aside "$1"
  "$maintenance" stop_serving
  [ -z "$with_etcd" ] || "$maintenance" end etcd
  choose_signer
}

case $1 in
  make) keep_old && make_new ;;
  pack) tar -cf - -C "$keys/new" . | base64 ;;
  unpack) keep_old && base64 -d | keep new ;;
  become)
    IFS=- read -r trusts signer serving << END
$2
END
    former=$(cat "$keys/state" 2> /dev/null || echo old-old-old)
    [ ! -e "$keys/next" ] || [ "$(cat "$keys/next")" = "$2" ] || former=unknown
    echo "$former" > "$keys/state" && echo "$2" > "$keys/next" && sync "$keys/state" "$keys/next" "$keys"
    replace_files
    restart "$3"
    [ -z "$control_plane" ] || systemctl try-restart trivet-care trivet-fencing trivet-recorder 2> /dev/null || true
    mv "$keys/next" "$keys/state" && sync "$keys"
    ;;
esac
