#!/bin/sh
# Records an add-on, applies it, and waits until it is ready. steps.ts names the files. With an argument, it waits for no custom resource.
# uses: deadline.sh ../addons/install/addon-input.sh ../addons/install/addon-ready.sh
set -u
: "${name:?}" "${namespace:?}" "${seconds:?}" "${resumes?}" "${holders:?}"

try_apply() { admin_kubectl apply --server-side --force-conflicts --field-manager=trivet -f "$1" > /dev/null 2> errors; }
# Objects are refused until their kind is known, and until a new webhook answers.
is_settled() { if try_apply "$1"; then applied=yes; else grep -qE 'is invalid|typed patch object' errors; fi; }
apply() {
  [ -s "$1" ] || return 0
  applied=''
  retry "$2" 2 is_settled "$1"
  [ -n "$applied" ] || { sed 's/, got &.*//' errors | tail -n 4 && false; }
}

# each_object FORMAT: prints the objects on standard input, without the API.
each_object() { admin_kubectl label --local --overwrite -f - a=b -o "$1" 2> /dev/null; }

install_chart() {
  [ -s chart.tgz ] || return 0
  # Applied by the server, the definitions in a chart's folder crds would overwrite those of others.
  as_helm_3=$(run_helm upgrade --help | grep -om 1 -e --server-side)
  set -- upgrade --install "$name" ./chart.tgz --create-namespace --values values --reset-values --labels "trivet.dev/addon=$name" \
    --timeout "${seconds}s" ${as_helm_3:+"$as_helm_3=false"}
  # After a power cut, Helm would wait for its former run for ever.
  [ -z "$resumes" ] || admin_kubectl -n "$namespace" delete secrets -l "trivet.dev/addon=$name,status in (pending-install,pending-upgrade)" > /dev/null
  # With lookup or .Release.IsInstall, a chart may render less or more here than in the plan.
  if [ "$holders" -gt 0 ] || [ -s revoked ]; then
    quiet_helm "$@" --dry-run=server || return 1
    found=$(sed -n '/^MANIFEST:/,$p' output | grep -cE "kind\"?: *[\"']?(PersistentVolume|CustomResourceDefinition|Namespace)")
    [ "$found" -ge "$holders" ] || { echo 'Helm would delete a volume, namespace or definition that the plan does not name; annotate it with helm.sh/resource-policy=keep' && return 1; }
  fi
  if [ -s revoked ]; then
    # shellcheck disable=SC2016 # Go
    keys='{{range $key, $_ := .stringData}}{{println $.metadata.name $key}}{{end}}{{range $key, $_ := .data}}{{println $.metadata.name $key}}{{end}}'
    kept=$(sed '1,/^MANIFEST:/d; /^NOTES:/,$d' output | each_object "go-template={{if eq .kind \"Secret\"}}$keys{{end}}") && revoke "$kept" || return 1
  fi
  quiet_helm "$@" && quiet_helm get manifest "$name" || return 1
  # The name of a Job often has the release's revision.
  each_object 'jsonpath={.apiVersion} {.kind} {.metadata.name} {.metadata.namespace}{"\n"}' < output |
    awk -v place="$namespace" '$1 == "batch/v1" && $2 == "Job" { print (NF > 3 ? $4 : place), $3 }' > ./jobs
}

# The notes of a chart and the patch of a Secret may have passwords.
quiet_helm() { run_helm "$@" > output 2> errors || { sed -E 's/(, got &|\{\\?").*//' errors | tail -n 4 && false; }; }

# revoke KEPT: before the objects are applied, which erases the traces of these keys. KEPT has lines "SECRET KEY".
revoke() {
  while read -r place secret key; do
    printf '%s\n' "$1" | grep -qxF "$secret $key" ||
      admin_kubectl -n "$place" patch secret "$secret" --type=merge -p "{\"data\":{\"$key\":null}}" > /dev/null || return
  done < revoked
}

# A StatefulSet waits for ever for a pod of its former template. Each is deleted once for each revision. Succeeds when the run has ended.
replace_stuck() {
  while read -r place pod set; do
    revision=$(admin_kubectl -n "$place" get statefulset "$set" -o 'jsonpath={.status.updateRevision}') && [ -n "$revision" ] &&
      [ ! -e "replaced.$place.$pod.$revision" ] || continue
    state=$(admin_kubectl -n "$place" get pod "$pod" \
      -o 'jsonpath={.metadata.labels.controller-revision-hash} {.status.conditions[?(@.type=="Ready")].status}') || continue
    case $state in "$revision "* | *' True') continue ;; esac
    admin_kubectl -n "$place" delete pod "$pod" --wait=false && : > "replaced.$place.$pod.$revision"
  done < stuck
  [ ! -e stuck ]
}

# The engine shows the last 15 lines.
explain() {
  head -n 3 unready | while read -r kind place workload state; do echo "$kind $workload $state"; done
  read -r kind place workload _ < unready && [ "$place" != '<none>' ] || return 0
  pod=$(admin_kubectl -n "$place" get pods --no-headers --sort-by .metadata.creationTimestamp 2> /dev/null |
    awk -v name="$workload" 'index($1 "-", name "-") == 1 && split($2, count, "/") && count[1] != count[2] { pod = $1 } END { print pod }')
  echo "last events of $place/${pod:-$workload}:"
  admin_kubectl -n "$place" get events --no-headers --sort-by .lastTimestamp -o custom-columns=O:.involvedObject.name,R:.reason,M:.message |
    awk -v name="${pod:-$workload}" 'index($1 "-", name "-") == 1 { $1 = " "; print }' | tail -n 5
  [ -z "$pod" ] || admin_kubectl -n "$place" logs "$pod" --all-containers --tail 3 2> /dev/null | tail -n 3 | sed 's/^/  log: /'
}

[ $# = 0 ] || : > custom
apply pending 30 || exit 1
[ -s chart.tgz ] || revoke '' || exit 1
[ ! -s repeated ] || admin_kubectl delete -f repeated --ignore-not-found --request-timeout=0 --timeout=60s > /dev/null || exit 1
# In the background, as a hook of the chart may wait for such a pod.
[ ! -s stuck ] || retry "$((2 * seconds))" 2 replace_stuck > /dev/null 2>&1 &
if apply first 30 && apply second "$seconds" && install_chart && retry "$seconds" 1.5 has_result && [ ! -s unready ]; then
  apply ready 30
  exit
fi
[ -s unready ] || has_result
explain | cut -c 1-300
if [ -s hooks ] && admin_kubectl delete -f hooks --ignore-not-found > /dev/null; then
  echo 'its webhooks and API services were removed again, as they would make other requests fail'
fi
false
