#!/bin/sh
# Issues the apiserver's certificate again, and waits until the apiserver serves it. Standard input: kubeadm's configuration with
# @DIRECTORY@ in place of the directory of the certificates. Arguments: the names that the new certificate must have.
# uses: deadline.sh
set -u
: "${address:?of this host}" "${replace_pair:?program}"
pki=${pki:-/etc/kubernetes/pki}

# The apiserver reads a new certificate by itself.
served() {
  for name; do
    curl -s --noproxy '*' -o /dev/null --max-time 3 --cacert $pki/ca.crt --connect-to "$name:6443:$address:6443" "https://$name:6443/livez" || return
  done
}
if [ "${1-}" = --check ]; then
  shift
  served "$@"
  exit
fi

umask 077
if [ ! -s $pki/ca.key ]; then
  echo "the key of the cluster's CA is not on this host: issue $pki/apiserver.crt where it is, with the names $*"
  exit 1
fi
directory=$(mktemp -d /run/trivet-certificate.XXXXXX) || exit 1
trap 'rm -rf -- "$directory"' EXIT
trap 'exit 143' HUP INT TERM PIPE
ln -s $pki/ca.crt $pki/ca.key "$directory/"
sed "s|@DIRECTORY@|$directory|" > "$directory/kubeadm.yaml"
kubeadm init phase certs apiserver --config "$directory/kubeadm.yaml" || exit 1
sh -c "$replace_pair" replace-pair "$directory/apiserver" $pki/apiserver || exit 1

retry 180 1 served "$@" && exit
echo "the apiserver still serves its former certificate"
exit 1
