#!/bin/sh
# Functions that see the rollout of $target through, a DaemonSet or Deployment in kube-system, without a change to its strategy. Only Ready
# nodes count. A rollout fails when it makes no progress for $stall seconds, however many nodes there are.
# uses: deadline.sh

: "${target:?daemonset/kube-proxy}"
k() { admin_kubectl -n kube-system "$@"; }

# observe: sets how many pods are $fresh (current and ready), $busy (starting, ending or missing) and $old, which old one is $next,
# and which are $stale: old and out of service anyway.
observe() {
  state=$(k get "$target" -o 'jsonpath={.metadata.generation} {.status.observedGeneration} {.spec.replicas}{.status.desiredNumberScheduled} {.metadata.uid} 0{.spec.minReadySeconds}') || return
  read -r generation observed wanted uid settle << END
$state
END
  [ "$generation" = "$observed" ] || return
  case $target in
    daemonset/*) kind=controllerrevisions label=controller-revision-hash number=.revision ;;
    *) kind=replicasets label=pod-template-hash number='.metadata.annotations.deployment\.kubernetes\.io/revision' ;;
  esac
  # UID-OF-THE-OWNER NUMBER HASH NAME UID, the newest first.
  revisions=$(k get $kind -o "jsonpath={range .items[*]}{.metadata.ownerReferences[0].uid} {$number} {.metadata.labels.$label} {.metadata.name} {.metadata.uid}{\"\\n\"}{end}") || return
  revisions=$(printf '%s\n' "$revisions" | grep "^$uid " | sort -k 2,2nr)
  ready='{.status.conditions[?(@.type=="Ready")].status}'
  nodes=$(k get nodes -o "jsonpath={range .items[*]}node,{.metadata.name},$ready{\"\\n\"}{end}") || return
  # A DaemonSet's pod names its node before it is scheduled.
  bound='{.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[0].values[0]}'
  pods=$(k get pods -o "jsonpath={range .items[*]}pod,{.metadata.name},$ready,{.metadata.ownerReferences[0].uid},{.metadata.labels.$label},{.metadata.deletionTimestamp},{.spec.nodeName},$bound,{.status.phase}{\"\\n\"}{end}") || return
  counts=$(printf '%s\n' "$revisions" "$nodes" "$pods" | awk -F '[ ,]' -v uid="$uid" -v wanted="$wanted" '
    $1 == uid { if (hash == "") hash = $3; owners[$5] = owners[uid] = 1 }
    $1 == "node" { up[$2] = $3 == "True" }
    $1 != "pod" || !($4 in owners) || $9 == "Failed" || $9 == "Succeeded" { next }
    { all++ }
    $6 == "" && $5 != hash && ($3 != "True" || !up[$7 == "" ? $8 : $7]) { stale = stale " " $2 }
    !up[$7 == "" ? $8 : $7] { next }
    $6 != "" { busy++; next }
    $5 != hash { old++; if ($3 == "True") pod = $2; else broken++; next }
    { if ($3 == "True") fresh++; else busy++ }
    END { print fresh + 0, busy + (all < wanted), old + 0, pod == "" || broken ? "-" : pod, stale }')
  read -r fresh busy old next stale << END
$counts
END
}

# Replicas for which there is no node do not count.
is_complete() { [ $((busy + old)) -eq 0 ] && { [ "$fresh" -gt 0 ] || [ "$wanted" -eq 0 ]; }; }

# The controller does not continue with OnDelete, while a node is down, or while more replicas are wanted than can be scheduled.
push() {
  case $target in
    daemonset/*)
      [ "$busy" -eq 0 ] && [ "$next" != - ] && stale="$next $stale"
      # shellcheck disable=SC2086 # Names of pods.
      [ -z "$stale" ] || k delete pods $stale --wait=false --ignore-not-found
      ;;
    *)
      [ "$busy" -eq 0 ] && [ "$old" -gt 0 ] && [ "$fresh" -ge "$old" ] || return 0
      printf '%s\n' "$revisions" | sed 1d | while read -r _ _ _ name _; do k scale "replicaset/$name" --replicas=0; done
      ;;
  esac
}

roll_out() {
  most=-1 last='' due=$(deadline "${stall:?}")
  until passed "$due"; do
    if observe; then
      if is_complete; then
        # Old pods of nodes that are down are replaced when those return.
        push
        return 0
      fi
      if [ "$fresh" -gt "$most" ]; then
        most=$fresh due=$(deadline "$stall")
        echo "$target: $fresh of $wanted pods are new and ready"
      fi
      if [ "$fresh $busy $old" != "$last" ]; then last="$fresh $busy $old" quiet=$(deadline $((2 + $(expr "$settle" + 0))))
      elif passed "$quiet"; then push; last=''
      fi
    fi
    sleep 1
  done
  echo "$target: no further pod became ready within $stall s"
  k get pods -o wide | grep "^${target#*/}" | grep -v ' 1/1 *Running '
  return 1
}
