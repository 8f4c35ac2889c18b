#!/bin/sh
# by-hand.sh FIRST NODE…: does what administrators do without manifests, and waits for the applications. Prints the webhook's CA in base64.
# FIRST: the node for the webhook and the agent.
set -eu
first=$1
shift
exec 3>&1 >&2
k() { kubectl --kubeconfig /etc/kubernetes/admin.conf "$@"; }

if [ -z "$(k -n policy get secret webhook --ignore-not-found -o name)" ]; then
  # Hosts may lack openssl.
  tls=$(mktemp -d -p /run)
  trap 'rm -rf "$tls"' EXIT
  issue() { kubeadm init phase certs "$@" --cert-dir "$tls" --kubernetes-version "$(kubeadm version -o short)" > /dev/null; }
  issue ca
  issue apiserver --apiserver-cert-extra-sans webhook.policy.svc --apiserver-advertise-address 192.0.2.1
  k -n policy create secret generic webhook --from-file "$tls/ca.crt" --from-file "tls.crt=$tls/apiserver.crt" --from-file "tls.key=$tls/apiserver.key"
fi

# Whoever deletes the definition deletes the namespace too.
owner=$(k get crd widgets.example.com -o 'jsonpath=apiVersion: {.apiVersion}, kind: {.kind}, name: {.metadata.name}, uid: {.metadata.uid}')
k patch namespace shop --type=merge -p "metadata: {ownerReferences: [{$owner}]}"

# The same taint on every node does not change where pods run.
k label node "$@" example.com/rack=r1 --overwrite
k taint node "$@" example.com/rack=r1:PreferNoSchedule --overwrite

# One replica fewer, once: every node that may run DNS has one already.
dns=$(k -n kube-system get deployment coredns --ignore-not-found -o 'jsonpath={.spec.replicas}{.metadata.annotations.example\.com/scaled}')
case $dns in
  [2-9])
    k -n kube-system scale deployment coredns --replicas $((dns - 1))
    k -n kube-system annotate deployment coredns example.com/scaled=by-hand
    ;;
esac

# A replica whose volume has left the cluster with its node starts anew.
k get persistentvolumes -l lab.trivet.dev/compare -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.claimRef.name}{"\n"}{end}' |
  while read -r volume claim; do
    case $volume in db-[mw][1-9]) ;; *) continue ;; esac
    [ -z "$(k get node "${volume#db-}" --ignore-not-found -o name)" ] || continue
    k -n shop delete --ignore-not-found --wait=false "persistentvolume/$volume" ${claim:+"pvc/$claim" "pod/${claim#shop-data-}"}
  done

# An earlier drain has moved them.
k delete pods -A -l 'lab.trivet.dev/on-first-node' --field-selector "spec.nodeName!=$first,spec.nodeName!=" --timeout 60s

k -n policy rollout status deployment/webhook --timeout 120s
k -n shop rollout status deployment,statefulset -l lab.trivet.dev/compare --timeout 120s
k -n shop wait pod -l lab.trivet.dev/compare --for condition=Ready --timeout 60s
k -n policy get secret webhook -o 'jsonpath={.data.ca\.crt}' >&3
