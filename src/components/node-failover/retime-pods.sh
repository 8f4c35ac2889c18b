#!/bin/sh
# retime-pods.sh set|is-set [NAMESPACE/pods/NAME SECONDS PATCH]…: changes for how long pods tolerate a dead node. A pod may be gone by now.
set -u
: "${address:?of the apiserver}"
verb=$1 && shift

# ask POD [OPTION...]: prints the answer, then its status.
ask() {
  pod=$1 && shift
  api_curl -S --max-time 20 -w ' %{http_code}' --connect-to "kubernetes:6443:$address:6443" "$@" "https://kubernetes:6443/api/v1/namespaces/$pod"
}

while [ $# -gt 0 ]; do
  if [ "$verb" = set ]; then answer=$(ask "$1" -X PATCH -H 'Content-Type: application/json-patch+json' -d "$3"); else answer=$(ask "$1"); fi
  case $answer in
    *"\"tolerationSeconds\":$2}"*' 200' | *' 404') shift 3 ;;
    # A pod may have passwords in its environment.
    *' 200') exit 1 ;;
    *) echo "$1: $answer" >&2 && exit 1 ;;
  esac
done
