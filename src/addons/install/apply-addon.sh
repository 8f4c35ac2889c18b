#!/bin/sh
# Records an add-on, applies it, and waits until it is ready. steps.ts names the files.
# uses: deadline.sh ../addons/install/addon-input.sh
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

install_chart() {
  [ -s chart.tgz ] || return 0
  # Applied by the server, the definitions in a chart's folder crds would overwrite those of others.
  as_helm_3=$(run_helm upgrade --help | grep -om 1 -e --server-side)
  set -- upgrade --install "$name" ./chart.tgz --create-namespace --values values --reset-values --labels "trivet.dev/addon=$name" \
    --timeout "${seconds}s" ${as_helm_3:+"$as_helm_3=false"}
  # After a power cut, Helm would wait for its former run for ever.
  [ -z "$resumes" ] || admin_kubectl -n "$namespace" delete secrets -l "trivet.dev/addon=$name,status in (pending-install,pending-upgrade)" > /dev/null
  # With lookup or .Release.IsInstall, a chart may render less here than in the plan.
  if [ "$holders" -gt 0 ]; then
    quiet_helm "$@" --dry-run=server || return 1
    found=$(sed -n '/^MANIFEST:/,$p' output | grep -cE "kind\"?: *[\"']?(PersistentVolume|CustomResourceDefinition|Namespace)")
    [ "$found" -ge "$holders" ] || { echo 'Helm would delete a volume, namespace or definition that the plan does not name; annotate it with helm.sh/resource-policy=keep' && return 1; }
  fi
  quiet_helm "$@"
}

# The notes of a chart and the patch of a Secret may have passwords.
quiet_helm() { run_helm "$@" > output 2> errors || { sed -E 's/(, got &|\{\\?").*//' errors | tail -n 4 && false; }; }

# Writes "KIND NAMESPACE NAME STATE" into the file unready. A DaemonSet cannot have pods on nodes that are off, and they hold back its update.
is_ready() {
  [ -s awaited ] || return 0
  columns=K:.kind,S:.metadata.namespace,N:.metadata.name,G:.metadata.generation,W:.spec.replicas,T:.spec.updateStrategy.type
  for field in observedGeneration updatedReplicas availableReplicas replicas desiredNumberScheduled updatedNumberScheduled numberAvailable \
    phase 'conditions[?(@.status=="True")].type'; do columns="$columns,C:.status.$field"; done
  admin_kubectl get -f awaited --ignore-not-found --no-headers -o "custom-columns=$columns,P:.spec.updateStrategy.rollingUpdate.partition" > states 2> errors || return 1
  awk -v off="$off" '
    { wanted = 1; ready = 0; current = 1; by_hand = $6 == "OnDelete" || $16 + 0 > 0 }
    $1 == "Deployment" || $1 == "StatefulSet" { wanted = $5; ready = $9; current = $4 == $7 && (by_hand || $8 + 0 >= $10 + 0) }
    $1 == "DaemonSet" { wanted = $11 + 0 > off ? $11 - off : $11 + 0 > 0; ready = $13; current = $4 == $7 && (by_hand || off > 0 || $12 + 0 >= wanted) }
    $1 == "Job" || $1 == "Pod" || $1 == "APIService" { ready = $14 == "Succeeded" || $15 ~ /(^|,)(Complete|Suspended|Ready|Available)(,|$)/ }
    ready + 0 < wanted + 0 || !current { print $1, $2, $3, "has " ready + 0 " of " wanted " ready" (current ? "" : ", and its update is not complete") }
  ' states > unready && [ ! -s unready ]
}

# The engine shows the last 15 lines.
explain() {
  head -n 3 unready | while read -r kind place workload state; do echo "$kind $workload $state"; done
  read -r kind place workload _ < unready && [ "$kind" != APIService ] || return 0
  pod=$(admin_kubectl -n "$place" get pods --no-headers --sort-by .metadata.creationTimestamp 2> /dev/null |
    awk -v name="$workload" 'index($1 "-", name "-") == 1 && split($2, count, "/") && count[1] != count[2] { pod = $1 } END { print pod }')
  echo "last events of $place/${pod:-$workload}:"
  admin_kubectl -n "$place" get events --no-headers --sort-by .lastTimestamp -o custom-columns=O:.involvedObject.name,R:.reason,M:.message |
    awk -v name="${pod:-$workload}" 'index($1 "-", name "-") == 1 { $1 = " "; print }' | tail -n 5
  [ -z "$pod" ] || admin_kubectl -n "$place" logs "$pod" --all-containers --tail 3 2> /dev/null | tail -n 3 | sed 's/^/  log: /'
}

apply pending 30 || exit 1
[ ! -s repeated ] || admin_kubectl delete -f repeated --ignore-not-found --request-timeout=0 --timeout=60s > /dev/null || exit 1
off=$(admin_kubectl get nodes -l kubernetes.io/os -o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}' | tr ' ' '\n' | grep -c Unknown)
if apply first 30 && apply second "$seconds" && install_chart && retry "$seconds" 1.5 is_ready; then
  apply ready 30
  exit
fi
: > unready
is_ready || explain | cut -c 1-300
if [ -s hooks ] && admin_kubectl delete -f hooks --ignore-not-found > /dev/null; then
  echo 'its webhooks and API services were removed again, as they would make other requests fail'
fi
false
