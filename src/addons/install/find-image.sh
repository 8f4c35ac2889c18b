#!/bin/sh
# find-image IMAGE URL: asks the registry for the manifest, as this node would, and stores nothing. Prints "found ARCHITECTURE…",
# "absent REASON", or "unknown REASON". The URL is for hosts without containerd. Standard input has the settings of spec.proxy.
set -uf
proxy=$(cat)
for setting in $proxy; do export "${setting?}"; done
found() {
  echo "found $(printf %s "$answer" | grep -oE '"architecture": *"[a-z0-9]+' | sed 's/.*"//' | tr '\n' ' ')"
  exit
}
if ctr version > /dev/null 2>&1; then
  [ -n "$proxy" ] || for setting in $(systemctl show containerd -p Environment --value | tr ' ' '\n' | grep -iE '^(https?|no)_proxy='); do export "${setting?}"; done
  answer=$(timeout 15 ctr content fetch-object --hosts-dir /etc/containerd/certs.d "$1" 2>&1) && found
  # ctr does not read these.
  if grep -sE 'registry\.mirrors\.|config_path *= *./' /etc/containerd/config.toml | grep -qv '/etc/containerd/certs.d\|/etc/nri'; then
    echo 'unknown containerd has mirrors of its own' && exit
  fi
elif command -v curl > /dev/null; then
  types='application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json, application/vnd.docker.distribution.manifest.list.v2+json, */*'
  answer=$(curl -sSfkL --max-time 10 -H "Accept: $types" "$2" 2>&1) && found
else
  host=${2#*//}
  { [ -n "$proxy" ] || timeout 10 getent ahosts "${host%%[:/]*}" > /dev/null; } && echo 'unknown the host has no curl yet' && exit
  answer='its name is not resolved'
fi
case $answer in
  *' 40'[13]* | *authoriz* | *'access denied'*) echo 'unknown the registry asks for a login' ;;
  *': 429'* | *': 50'[0234]*) echo 'unknown the registry is busy' ;;
  *) printf 'absent %s\n' "$(printf '%s\n' "${answer:-no answer}" | sed -n '$s/.*: //;$p')" ;;
esac
