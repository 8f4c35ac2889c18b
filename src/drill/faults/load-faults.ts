/** Loads: pods on the control-plane nodes that take all they can. They bring no image, but run the programs of their host. */

import { apiCurl } from '../../components/kubeadm/api-curl.ts';
import { kubectl } from '../../components/kubeadm/kubectl.ts';
import { hostScript } from '../../local/host-script.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import { quote } from '../../model/quote.ts';
import type { Fault, FaultScripts } from './fault.ts';

type Load = 'cpu' | 'memory' | 'disk' | 'lists';

export const loadFaults: readonly Fault[] = [
  loadFault('pods-take-cpu', 'cpu', 'let a Guaranteed and a Burstable pod take all CPU time of the control-plane nodes'),
  loadFault('pods-take-memory', 'memory', 'let a pod take all memory of each control-plane node, again and again'),
  loadFault('pods-take-disk', 'disk', 'let a pod write to the disk of each control-plane node as fast as it can'),
  loadFault('api-flooded', 'lists', 'let a pod keep 32 list requests open at each API server'),
];

function loadFault(name: string, load: Load, summary: string): Fault {
  return {
    name,
    group: 'load',
    summary,
    holdSeconds: 60,
    choose: ({ cluster }) => ({
      victims: masters(cluster),
      because: masters(cluster).length === 1 ? 'runs the control plane' : 'run the control plane',
    }),
    unfit: ({ name: host, roles }) => (roles.includes('master') ? undefined : `${host} is not a control-plane node`),
    effects: ['load'],
    scripts: (host, cluster) => loadScripts(load, host, cluster),
  };
}

const findImage = `image=$(ctr -n k8s.io images ls -q 2> /dev/null | grep -E '/pause:[^@]*$' | tail -n 1)`;

/** The limit of all pods in KiB, with either version of cgroups and either driver. */
const podsMemory = `limit=$(cat /sys/fs/cgroup/kubepods*/memory.max /sys/fs/cgroup/memory/kubepods*/memory.limit_in_bytes 2> /dev/null | head -n 1)
case $limit in '' | max) limit=9000000000000000 ;; esac
limit=$((limit / 1024))
memory() { awk -v name="$1:" '$1 == name { print $2 }' /proc/meminfo; }`;

function preconditions(load: Load, cluster: Cluster): string {
  const hosts = masters(cluster).length;
  const shared = `[ $((limit * ${hosts})) -lt $(($(memory MemAvailable) * 3 / 4)) ] ||
  { echo "practice hosts share the memory of this computer: set spec.reservedMemory to $((($(memory MemTotal) - $(memory MemAvailable) / ${2 * hosts}) / 1024))Mi, and run trivet up"; exit 1; }`;
  switch (load) {
    case 'memory':
      return `${podsMemory}
[ $((limit + 131072)) -lt "$(memory MemTotal)" ] || { echo 'it reserves no memory, so the host itself could fail: set spec.reservedMemory to auto, and run trivet up'; exit 1; }
${cluster.lab === undefined ? '' : shared}`;
    case 'disk':
      return `[ "$(df -Pk /var/lib/kubelet | awk 'NR == 2 { print $4 }')" -gt 2097152 ] || { echo '/var/lib/kubelet has less than 2 GiB free'; exit 1; }`;
    default:
      return '';
  }
}

function loadScripts(load: Load, host: Host, cluster: Cluster): FaultScripts {
  // One for all hosts: deleting a namespace takes a hundred requests.
  const namespace = `namespace=trivet-load-$(echo "\${drill##*/}" | cksum | cut -d ' ' -f 1)`;
  const count = `loads() { grep -lsax "$namespace" /proc/[0-9]*/cmdline -z | while IFS=/ read -r _ _ pid _; do grep -E '^NSpid:.*[[:space:]]1$' "/proc/$pid/status"; done 2> /dev/null | wc -l; }`;
  const url = `"$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf)/api/v1/namespaces/$namespace"`;
  const pods = load === 'cpu' ? ['guaranteed', 'burstable'] : ['burstable'];
  const objects = [namespaceObject, ...(load === 'lists' ? listed : []), ...pods.map((name) => job(name, load, host))];
  return {
    available: `${findImage}
[ -n "$image" ] || { echo 'containerd has no pause image there'; exit 1; }
${preconditions(load, cluster)}
`,
    inject: `${namespace}
${findImage}
read -r _ due < "$drill/due"
read -r up _ < /proc/uptime
mkdir -p -m 755 "$drill/load" && : > "$drill/load/on" || exit 1
free=$(${kubectl} describe node ${host.name} | awk '
  function milli(text) { return text ~ /m$/ ? text + 0 : text * 1000 }
  $1 == "cpu:" { all = milli($2) } $1 == "cpu" { used = milli($2) } END { print int(all - used) }')
[ "\${free:-0}" -ge 20 ] || { echo 'its pods have requested all its CPU time'; exit 1; }
printf '%s\\n' ${quote([JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects })])} |
  sed "s|@NAMESPACE@|$namespace|g; s|@IMAGE@|$image|g; s|@DRILL@|$drill|g; s|@DUE@|$due|g; s|\\"@SECONDS@\\"|$((due - \${up%.*}))|g
    s|@guaranteed@|$((free * 6 / 10))m|g; s|@burstable@|$((free * 3 / 10))m|g" | ${kubectl} apply --server-side --validate=false -f - > /dev/null || exit 1
until set -- /var/lib/kubelet/pods/*/volumes/*empty-dir/scratch/"$namespace"; [ -e "$1" ] && [ $# -ge ${pods.length} ]; do
  read -r now _ < /proc/uptime
  [ $((\${now%.*} - \${up%.*})) -lt 45 ] || {
    why=$(tail -qn 1 /var/log/pods/"$namespace"_*/*/*.log 2> /dev/null | cut -d ' ' -f 4-)
    echo "its pod does not work: \${why:-$(${kubectl} -n "$namespace" get events -o custom-columns=:message | tail -n 1)}"
    exit 1
  }
  sleep 0.5
done
: > "$drill/load/go"
effect
`,
    recover: `${namespace}
rm -f "$drill/load/on"
${apiCurl} --max-time 20 -X DELETE ${url} > /dev/null
`,
    gone: `${namespace}
${count}
for _ in 1 2 3 4 5 6 7 8 9 10; do [ "$(loads)" = 0 ] || sleep 1; done
[ "$(loads)" = 0 ] || { echo "a pod of the namespace $namespace still runs"; exit 1; }
${apiCurl} --max-time 20 ${url} | grep -qE '"(phase":"Terminating|reason":"NotFound)"' ||
  { echo "the load has ended, but the namespace $namespace is not deleted yet"; exit 1; }
`,
  };
}

const metadata = (name: string): JsonObject => ({ name, namespace: '@NAMESPACE@' });

/** The next drill finds leftovers by the label. The pods mount directories of their host. */
const namespaceObject: JsonObject = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: '@NAMESPACE@', labels: { 'trivet.dev/drill': 'true', 'pod-security.kubernetes.io/enforce': 'privileged' } },
};

const rbac = 'rbac.authorization.k8s.io';

/** Twenty ConfigMaps, and the right to list only them: the load is the same on every cluster. */
const listed: readonly JsonObject[] = [
  {
    apiVersion: `${rbac}/v1`,
    kind: 'Role',
    metadata: metadata('list'),
    rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['list'] }],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: 'RoleBinding',
    metadata: metadata('list'),
    roleRef: { apiGroup: rbac, kind: 'Role', name: 'list' },
    subjects: [{ kind: 'ServiceAccount', ...metadata('default') }],
  },
  ...Array.from({ length: 20 }, (_, index) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: metadata(`listed-${index}`),
    data: Object.fromEntries(Array.from({ length: 100 }, (__, key) => [`k${key}`, ''])),
  })),
];

/** A Job, so that an evicted pod returns. */
function job(name: string, load: Load, host: Host): JsonObject {
  const requests = { cpu: load === 'cpu' ? `@${name}@` : '10m', memory: '64Mi' };
  const programs = ['/bin', '/usr', '/lib', '/lib64', '/opt/trivet'].map((path) => ({ path, at: path }));
  const mounts = [...programs, { path: '@DRILL@/load', at: '/drill' }].map((mount, index) => ({ ...mount, name: `host-${index}` }));
  const container = {
    name,
    image: '@IMAGE@',
    imagePullPolicy: 'Never',
    // Kubernetes replaces $(NAME) and $$ in a command.
    command: [
      '/bin/sh',
      '-c',
      hostScript('drill/faults/load-pod.sh').replaceAll('$', '$$$$'),
      '@NAMESPACE@',
      load,
      '@DUE@',
      host.internalAddress,
    ],
    env: [{ name: 'PATH', value: '/usr/local/bin:/usr/bin:/bin' }],
    resources: { requests, ...(name === 'guaranteed' && { limits: requests }) },
    // Only root can read the directory of the bundle's curl.
    securityContext: { runAsUser: load === 'lists' ? 0 : 65_534, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [
      ...mounts.map(({ name: volume, at }) => ({ name: volume, mountPath: at, readOnly: true })),
      { name: 'scratch', mountPath: '/scratch' },
    ],
  };
  const spec = {
    nodeName: host.name,
    restartPolicy: 'OnFailure',
    terminationGracePeriodSeconds: 1,
    automountServiceAccountToken: load === 'lists',
    tolerations: [{ operator: 'Exists' }],
    containers: [container],
    volumes: [...mounts.map(({ name: volume, path }) => ({ name: volume, hostPath: { path } })), { name: 'scratch', emptyDir: {} }],
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    // A Job's name must fit into a label.
    metadata: metadata(`${name}-${host.internalAddress.replaceAll('.', '-')}`),
    spec: { activeDeadlineSeconds: '@SECONDS@', backoffLimit: 100, template: { spec } },
  };
}
