#!/bin/sh
# Whether an add-on works. Each check prints a line "KIND NAMESPACE NAME STATE" for what does not.
# The files: awaited and custom have references to objects, jobs has lines "NAMESPACE NAME".

# A DaemonSet cannot have pods on nodes that are off, and they hold back its update.
check_workloads() {
  [ -s awaited ] || return 0
  [ -n "${off:-}" ] ||
    off=$(admin_kubectl get nodes -l kubernetes.io/os -o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}' | tr ' ' '\n' | grep -c Unknown)
  columns=K:.kind,S:.metadata.namespace,N:.metadata.name,G:.metadata.generation,W:.spec.replicas,T:.spec.updateStrategy.type
  for field in observedGeneration updatedReplicas availableReplicas replicas desiredNumberScheduled updatedNumberScheduled numberAvailable \
    phase 'conditions[?(@.status=="True")].type'; do columns="$columns,C:.status.$field"; done
  admin_kubectl get -f awaited --ignore-not-found --no-headers -o "custom-columns=$columns,P:.spec.updateStrategy.rollingUpdate.partition" > states || return 1
  awk -v off="$off" '
    { wanted = 1; ready = 0; current = 1; by_hand = $6 == "OnDelete" || $16 + 0 > 0 }
    $1 == "Deployment" || $1 == "StatefulSet" { wanted = $5; ready = $9; current = $4 == $7 && (by_hand || $8 + 0 >= $10 + 0) }
    $1 == "DaemonSet" { wanted = $11 + 0 > off ? $11 - off : $11 + 0 > 0; ready = $13; current = $4 == $7 && (by_hand || off > 0 || $12 + 0 >= wanted) }
    $1 == "Pod" || $1 == "APIService" { ready = $14 == "Succeeded" || $15 ~ /(^|,)(Ready|Available)(,|$)/ }
    $1 == "Pod" && $14 == "Failed" { print $1, $2, $3, "has failed"; next }
    ready + 0 < wanted + 0 || !current { print $1, $2, $3, "has " ready + 0 " of " wanted " ready" (current ? "" : ", and its update is not complete") }
  ' states
}

# ttlSecondsAfterFinished may delete a Job between two looks. Then the events of its last run tell its end.
check_jobs() {
  while read -r place job; do
    [ ! -e "done.$place.$job" ] || continue
    state=$(admin_kubectl -n "$place" get job "$job" --ignore-not-found -o 'jsonpath={.kind} {.status.conditions[?(@.status=="True")].type}') || return 1
    [ -n "$state" ] || state=$(admin_kubectl -n "$place" get events --field-selector "involvedObject.kind=Job,involvedObject.name=$job" \
      --no-headers --sort-by .lastTimestamp -o custom-columns=U:.involvedObject.uid,R:.reason | awk '{ all[$1] = all[$1] " " $2; last = $1 } END { print all[last] }')
    case "$state " in
      *' Complete'* | Job*Suspended*) : > "done.$place.$job" ;;
      *' Failed '* | *Failure* | *Exceeded* | *FailedIndexes*) echo "Job $place $job has failed" ;;
      Job*) echo "Job $place $job has not ended" ;;
      *) echo "Job $place $job is gone, and nothing shows that it has succeeded" ;;
    esac
  done < ./jobs
}

# Many kinds never have a condition. So operators get only a few seconds to write the first one, once all else is ready.
check_custom() {
  [ -s custom ] && [ ! -s unready ] || return 0
  columns=K:.kind,S:.metadata.namespace,N:.metadata.name,G:.metadata.generation
  for field in 'Ready")].observedGeneration' 'Ready")].status' 'Available")].status' 'Ready")].message' 'Available")].message'; do
    columns="$columns,C:.status.conditions[?(@.type==\"$field"
  done
  admin_kubectl get -f custom --ignore-not-found --no-headers -o "custom-columns=$columns" > states || grep -q 'is not array' errors || return 1
  : "${first_condition:=$(deadline 5)}"
  awk -v early="$(passed "$first_condition" || echo yes)" '
    { state = $6 == "<none>" ? $7 : $6; why = ""; for (i = 8; i <= NF; i++) if ($i != "<none>") why = why " " $i }
    state == "False" || state == "Unknown" { print $1, $2, $3, "is not ready:" why; next }
    (state == "<none>" && early) || ($5 + 0 > 0 && $5 + 0 < $4 + 0) { print $1, $2, $3, "waits for its operator" }
  ' states
}

# Succeeds once waiting is of no more use. The file unready is empty if the add-on works.
has_result() {
  { check_jobs && check_workloads && check_custom; } > unready 2> errors || return 1
  [ ! -s unready ] || grep -qE '^(Job|Pod) .* has failed$' unready
}
