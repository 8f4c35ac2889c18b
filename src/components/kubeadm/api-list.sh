#!/bin/sh
#   listed    the pages are complete
#   busy      the apiserver works, but throttles the requests or answers too slowly
#   silent    no answer, or an apiserver that is not ready: it may have lost its etcd
#   refused   an HTTP error; the reason begins with its status
# Asks the apiserver at $api_address, or the URL $api_server, or else the endpoint; begins no request after $api_seconds. The first attempt is
# short, so that a dead apiserver costs little time. /readyz tells slow from dead: it checks etcd, and is never throttled.
api_list() (
  path=$1 token='' seconds=3 waited=0 end=$(($(date +%s) + ${api_seconds:=120}))
  shift
  if [ -n "${api_address:-}" ]; then
    server=https://kubernetes:6443
    set -- --connect-to "kubernetes:6443:$api_address:6443" "$@"
  else
    server=${api_server:-$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf)}
  fi
  case $path in *\?*) path="$path&" ;; *) path="$path?" ;; esac
  give_up() {
    printf '==list %s %s\n' "$1" "$2"
    printf '%s\n' "$2" >&2
    exit 1
  }
  part() { printf '%s\n' "$answer" | "$@"; }
  while [ "$(date +%s)" -lt $end ]; do
    answer=$(api_curl -S -i -g --max-time $seconds -w '\n==status %{http_code} %{time_appconnect}\n' "$@" "$server${path}limit=500${token:+&continue=$token}" 2>&1)
    code=$?
    status=$(part sed -n 's/^==status //p')
    case "$code $status" in
      '0 200 '*)
        part grep '^{'
        # The metadata of a list precede its items, but follow those of custom resources.
        token=$(part sed -n -e 's/^{"kind":"[^"]*","apiVersion":"[^"]*","metadata":{[^}]*"continue":"\([^"]*\)".*/\1/p' \
          -e '/^{"apiVersion"/s/.*"metadata":{"continue":"\([^"]*\)"[^{}]*}}$/\1/p')
        [ -n "$token" ] || { echo '==list listed' && exit; }
        waited=0
        ;;
      '0 429 '*)
        pause=$(part sed -n 's/^[Rr]etry-[Aa]fter: *\([1-9][0-9]\{0,5\}\).*/\1/p')
        waited=$((waited + ${pause:=1}))
        [ $waited -le 20 ] || give_up busy 'the apiserver throttles requests (status 429)'
        sleep "$pause"
        ;;
      '28 '*' '*[1-9]* | '0 50'[04]' '*)
        api_curl -f -o /dev/null "$@" "$server/readyz" || give_up silent 'the apiserver is not ready'
        [ $seconds = 3 ] || [ "${status%% *}" != 500 ] || give_up refused "500 $(part sed -n 's/^{.*"message":"\(.*\)","[a-z]*":.*/\1/p')"
        [ $seconds = 3 ] || give_up busy "the apiserver is ready, but needs more than $seconds s for a page"
        seconds=20
        ;;
      '0 '*) give_up refused "${status%% *} $(part sed -n 's/^{.*"message":"\(.*\)","reason":.*/\1/p')" ;;
      *) give_up silent "$(part sed -n 's/.*curl: ([0-9]*) //p')" ;;
    esac
  done
  give_up busy "the apiserver is ready, but needs more than $api_seconds s for the list"
)
