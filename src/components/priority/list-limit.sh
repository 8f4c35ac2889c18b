#!/bin/sh
# list-limit.sh set|is-set|unset|is-unset ADDRESS: the priority level for lists of service accounts, and the schema that leads to it.
# Objects that exist stay as they are: the user may have tuned them.
set -u
address=$2
group=flowcontrol.apiserver.k8s.io/v1

# ask EXPECTED PATH [OPTION...]: prints an answer with another status.
ask() {
  expected=$1 path=$2 && shift 2
  answer=$(api_curl -S --max-time 20 -w ' %{http_code}' --connect-to "kubernetes:6443:$address:6443" "$@" "https://kubernetes:6443/apis/$group/$path")
  case " $expected " in *" ${answer##* } "*) ;; *) echo "$answer" >&2 && return 1 ;; esac
}
both() { status=$1 && shift && ask "$status" flowschemas/trivet-lists "$@" && ask "$status" prioritylevelconfigurations/trivet-lists "$@"; }
create() { ask '201 409' "$1" -H 'Content-Type: application/yaml' --data-binary "{apiVersion: $group, metadata: {name: trivet-lists}, $2}"; }

case $1 in
  # A share is about 2.4 requests at a time. An aggregated API or a conversion webhook that hangs would occupy them: so only built-in groups.
  set)
    create prioritylevelconfigurations "kind: PriorityLevelConfiguration, spec: {type: Limited, limited: {
      nominalConcurrencyShares: $((($(nproc) + 1) / 2)), lendablePercent: 0, borrowingLimitPercent: 0,
      limitResponse: {type: Queue, queuing: {queues: 64, handSize: 4, queueLengthLimit: 100}}}}" &&
      create flowschemas "kind: FlowSchema, spec: {
        matchingPrecedence: 8999, priorityLevelConfiguration: {name: trivet-lists}, distinguisherMethod: {type: ByUser},
        rules: [{subjects: [{kind: Group, group: {name: 'system:serviceaccounts'}}], resourceRules: [{
          verbs: [list], resources: ['*'], namespaces: ['*'], clusterScope: true,
          apiGroups: ['', apps, batch, discovery.k8s.io, events.k8s.io, networking.k8s.io, rbac.authorization.k8s.io]}]}]}"
    ;;
  is-set) both 200 ;;
  unset) both '200 404' -X DELETE ;;
  is-unset) both 404 ;;
esac
