#!/bin/sh
# Keeps removed hosts out of service after a restore. The restored data may know them as members, and lack the records of their removal.
#   keep-fenced.sh run     writes the records, and deletes the nodes of control-plane nodes that the cluster file does not list
#   keep-fenced.sh check   exits 0 if nothing is left to do
set -eu
: "${server:?an apiserver with the restored data}" "${at:?time of the restore, in seconds since 1970}"
: "${hosts:?NAME=MACHINE of each host in the cluster file; the machine id may be empty}"
: "${records?names of the records before the restore}" "${present?hosts whose restored records are outdated}"
: "${balancers?addresses of the load balancers in the cluster file}" "${removed?addresses of load balancers removed before the restore}"
verb=${1:?}

api() { admin_kubectl --server="$server" --tls-server-name=kubernetes "$@"; }

# Makes a change, or ends the check.
change() {
  [ "$verb" = run ] || exit 1
  api "$@"
}

# has LIST WORD
has() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac }

known=$(api -n kube-system get configmaps -o name)
known=$(printf '%s\n' "$known" | sed -n 's|^configmap/\(trivet-removed-\)|\1|p' | tr '\n' ' ')

# keep_record NODE MACHINE
keep_record() {
  has "$known" "trivet-removed-$1-$2" || change -n kube-system create configmap "trivet-removed-$1-$2" --from-literal=host="$1"
}

for record in $records; do
  name=${record#trivet-removed-}
  keep_record "${name%-*}" "${name##*-}"
done

# They were removed, and had joined again before the restore.
for record in $known; do
  name=${record#trivet-removed-}
  if has "$present" "${name%-*}" && ! has "$records" "$record"; then change -n kube-system delete configmap "$record" --ignore-not-found; fi
done

nodes=$(api get nodes -l node-role.kubernetes.io/control-plane \
  -o 'jsonpath={range .items[*]}{.metadata.name}={.status.nodeInfo.machineID}{" "}{end}')
for node in $nodes; do
  name=${node%%=*} machine=${node#*=}
  case " $hosts " in
    *" $name= "*) ;;
    *" $name="*)
      # A host was reinstalled, or another one has its name: the former one must not return.
      if [ -n "$machine" ] && ! has "$hosts" "$node"; then keep_record "$name" "$machine"; fi
      ;;
    *)
      keep_record "$name" "${machine:-unknown}"
      change delete node "$name" --ignore-not-found
      ;;
  esac
done

# Load balancers are no nodes: the cluster file that is kept in the restored data lists them.
info=$(api -n kube-public get configmap cluster-info --ignore-not-found -o json)
[ -n "$info" ] || exit 0
kept=$(api -n kube-system get secret trivet-cluster --ignore-not-found -o 'jsonpath={.data.cluster\.yaml}')
kept=$(printf %s "$kept" | base64 -d | tr -d "\"'" |
  awk '/^  [^ ]/ { inside = $1 == "hosts:" }
    inside && /^      (address|internalAddress): / { address = $2 }
    inside && /^        - lb$/ { print address }')
for address in $kept $removed; do
  if has "$balancers" "$address"; then continue; fi
  record=trivet.dev/removed-balancer-$address
  printf '%s\n' "$info" | grep -qF "\"$record\": \"$at\"" ||
    change -n kube-public annotate --overwrite configmap cluster-info "$record=$at"
done
