#!/bin/sh
# trial-writes.sh [METHOD PATH BODY]…: sends writes to the apiserver at $address as dry runs, which pass authorization, webhooks, policies and
# quotas, and store nothing. Prints `NUMBER STATUS ANSWER` for each one that fails, and `NUMBER held FINALIZERS` for a deletion that would wait.
: "${address:?}"

try() {
  case $2 in PATCH) type=merge-patch+json ;; *) type=json ;; esac
  # As long as kubectl waits in the steps.
  answer=$(api_curl --connect-to "kubernetes:6443:$address:6443" --max-time 25 -X "$2" -H "Content-Type: application/$type" \
    --data-binary "$4" -w ' %{http_code}' "https://kubernetes:6443$3?dryRun=All&timeout=20s" | tr -d '\n')
  case "$2 ${answer##* }" in
    'DELETE 2'??) printf '%s\n' "$answer" | sed -n "s/.*\"finalizers\":\(\[[^]]*\]\).*/$1 held \1/p" ;;
    # Admission comes before the conflict with an object of that name.
    *' 2'?? | *' 404' | *' 409') ;;
    *) printf '%s %s %.3000s\n' "$1" "${answer##* }" "${answer% *}" ;;
  esac
}

number=0
while [ $# -ge 3 ]; do
  try $number "$1" "$2" "$3" &
  shift 3
  number=$((number + 1))
  [ $((number % 16)) -ne 0 ] || wait
done
wait
