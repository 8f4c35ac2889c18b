#!/bin/sh
# Tries the settings of Kubernetes' components with the programs of a later version. Prints what they refuse, and fails then.
# Arguments: for each component the Kubernetes version, its name, its image or systemd unit, and its arguments, one on a line. A unit has
# those of its process.
# uses: settings/running-manifest.sh
set -u
: "${proxy_config?the configuration of kube-proxy}" "${stored?lines GROUP/VERSION RESOURCE, for alpha and beta APIs that have objects}"
proc=${proc:-/proc}
programs=${programs:-/opt/trivet/bin}
pki=${pki:-/etc/kubernetes/pki}
directory=$(mktemp -d "${run:-/run}/trivet-arguments.XXXXXX") || exit 1
untried=${run:-/run}/trivet-untried
rm -f "$untried"
mounted=
unmount() {
  if [ -n "$mounted" ] && ctr -n k8s.io images unmount --rm "$mounted" > /dev/null 2>&1; then mounted=; fi
}
trap 'unmount; rm -rf --one-file-system -- "$directory"' EXIT
trap 'exit 143' HUP INT TERM PIPE
arguments=$directory/arguments output=$directory/output
# An invalid value, which ends a program after it has validated its settings and before it does anything.
stop=trivet-stop

refused=0
refuse() {
  echo "$name of $version $*"
  refused=1
}

# Links the component's program. A compiled bundle has one program for all of them, which saves mounting the image.
find_program() {
  found=$programs/$version/kube
  case $origin in
    *.service) [ -x "$found" ] || found=$programs/$version/$name ;;
    *)
      if [ ! -x "$found" ]; then
        # containerd names the snapshot after the path, and may not have deleted the last one yet.
        image=$directory/image-$version-$name
        mkdir -p "$image" && ctr -n k8s.io images mount "$origin" "$image" > /dev/null 2>&1 || return 1
        mounted=$image found=$image/usr/local/bin/$name
      fi
      ;;
  esac
  [ -x "$found" ] && ln -sf "$found" "$directory/$name"
}

# Prints --flag=value on each line. Omits the flag that replace-kubelet.sh removes, and values that refer to variables of a pod.
list_arguments() {
  case $origin in
    *.service) tr '\0' '\n' < "$proc/$(processes "$origin")/cmdline" | tail -n +2 ;;
    *) printf %s "$1" ;;
  esac | awk '{ printf "%s%s", (/^-[-A-Za-z]/ ? "\n" : bare ? "=" : " "), $0; bare = /^-[^=]*$/ }' |
    grep -v -e '^$' -e '^--pod-infra-container-image=' -e '[$]('
}

# start FILE ARGUMENT…: the later arguments override those in the file. Without a network, it can neither reach the cluster nor take a port.
start() {
  file=$1
  shift
  { cat "$file" && printf '%s\n' "$@"; } | tr '\n' '\0' | xargs -0 timeout -s KILL 60 unshare --net "$directory/$name" > "$output" 2>&1
}

# The error, without a usage or stack trace, and without the kubelet's complete configuration, which may contain credentials.
reason() {
  { grep -m 1 -e '^invalid .*value' -e '^Error: ' -e '^panic: ' "$output" || grep '[a-z]' "$output" | tail -n 1; } |
    sed -e 's/.* err="\(.*\)"$/\1/' -e 's/.*"err":"\(.*\)"}$/\1/' -e 's/^Error: //; s/^panic: //' -e 's/, path: &.*//' -e 's/\\"/"/g'
}

# try ARGUMENT…: with the component's own. A program names only the first unknown flag, so it starts again without that one.
try() {
  until start "$arguments" "$@" || reason | grep -q $stop; do
    flag=$(sed -nE 's/.*(unknown flag|provided but not defined): -*([A-Za-z0-9_-]*).*/\2/p' "$output" | head -n 1)
    if [ -z "$flag" ] || ! grep -qE "^--?$flag(=|\$)" "$arguments"; then
      refuse "refuses its settings: $(reason)"
      return 1
    fi
    refuse "does not know --$flag"
    grep -vE "^--?$flag(=|\$)" "$arguments" > "$directory/others"
    mv "$directory/others" "$arguments"
  done
}

# lacks FILE ARGUMENT…: whether they name an admission plugin or API that the apiserver lacks. It reads the egress configuration right after.
lacks() {
  start "$@" --egress-selector-config-file=/$stop --etcd-servers=http://127.0.0.1 --advertise-address=203.0.113.1 \
    --tls-cert-file="$pki/apiserver.crt" --tls-private-key-file="$pki/apiserver.key" --service-account-issuer=https://kubernetes \
    --service-account-key-file="$pki/apiserver.key" --service-account-signing-key-file="$pki/apiserver.key"
  reason | grep -qE 'admission-plugins|unknown api groups|has not been registered'
}

try_apiserver() {
  # The other arguments may name files that only its pod has.
  grep -E '^--((en|dis)able-admission-plugins|runtime-config|feature-gates|emulated-version)=' "$arguments" > "$directory/named"
  # kubeadm's default needs no second start, which takes half a second of CPU.
  if try --version && grep -qvx -e --enable-admission-plugins=NodeRestriction "$directory/named" && lacks "$directory/named"; then
    refuse "refuses its admission plugins or --runtime-config: $(reason)"
  fi
  while read -r api resource; do
    if [ -n "$api" ] && lacks /dev/null "--runtime-config=$api=true"; then
      refuse "cannot read the objects that are stored as $api: save and delete them first (kubectl get -A $resource.${api%/*})"
    fi
  done << END
$stored
END
}

while [ $# -gt 0 ]; do
  version=$1 name=$2 origin=$3
  list_arguments "$4" > "$arguments"
  shift 4
  manifest=${manifests:-/etc/kubernetes/manifests}/$name.yaml
  [ ! -e "$manifest" ] || refuse_copies "$name" "$manifest" || exit 1
  # A plan has uploaded no program yet.
  if [ ! -s "$arguments" ] || [ ! -d "$programs/$version" ]; then continue; fi
  # Where an image cannot be mounted, its program is not tried: a component that does not start gets its former version back.
  if find_program; then
    # The kubelet and kube-proxy handle --version before their feature gates and configuration files; the others set their gates first.
    case $name in
      kubelet) try --tls-cert-file=/dev/null --tls-private-key-file=/dev/null --tls-min-version=$stop ;;
      kube-proxy) printf %s "$proxy_config" > "$directory/config" && try --config="$directory/config" --write-config-to=/dev/null ;;
      kube-apiserver) try_apiserver ;;
      *) try --version ;;
    esac
  else
    echo "$name $version" >> "$untried"
  fi
  unmount
done
exit $refused
