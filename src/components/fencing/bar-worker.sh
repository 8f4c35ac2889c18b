#!/bin/sh
# Keeps a worker that is removed while it is off from registering again: its kubelet has a valid certificate, and would get pods that nobody
# has a route to.
#   bar-worker.sh run     creates an admission policy that refuses this name with this machine id
#   bar-worker.sh check   exits 0 if there is one
set -u
: "${node:?}" "${server:?an apiserver that stays}" "${record:?name of the policy without the machine id}"

api() { admin_kubectl --server="$server" "$@"; }

machine=$(api get node "$node" --ignore-not-found -o 'jsonpath={.status.nodeInfo.machineID}') || exit 1
# The kubelet reports it, so it may be anything.
case $machine in *[!0-9a-f]*) machine= ;; esac
if [ "${1:-}" = check ]; then
  # Without the node, an earlier run has deleted it, or somebody else has.
  api get validatingadmissionpolicybindings -o name | grep -qE "/$record${machine:-([0-9a-f]+|unknown)}\$"
  exit
fi
name=$record${machine:-unknown}
api apply -f - << END
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: $name
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [nodes] }
  validations:
    - expression: "object.metadata.name != '$node'${machine:+ || object.status.nodeInfo.machineID != '$machine'}"
      message: >-
        the cluster has removed $node while it was off. To join it again: trivet join --worker $node=ADDRESS.
        Before a kubeadm join by hand: kubectl delete validatingadmissionpolicybinding,validatingadmissionpolicy $name
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: $name
spec:
  policyName: $name
  validationActions: [Deny]
END
