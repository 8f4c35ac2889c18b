/** The long tests, as stories. Each file of this folder belongs to one. */

export interface Story {
  readonly name: string;
  readonly proves: string;
  /** In this folder, without `.test.ts`. */
  readonly files: readonly string[];
  /** Patterns of files and folders below src/, whose change makes the story stale. `npm test` proves what all of them share. */
  readonly source: readonly string[];
  /** Only a release needs it. */
  readonly release?: true;
}

const schemes = ['schemes', 'care', 'components/{balancer,keepalived,lvs,trivet-care,etcd}'];
const members = ['operations/{members,skipped-hosts.ts,renumber}', 'components/{etcd,fencing,drain,kept-labels,nodes}'];
const restore = ['operations/{backup.ts,restore*,lost-quorum.ts}', '{components,cli}/backup'];
const upgrade = ['{operations,cli}/upgrade*', 'components/{upgrade,drain}', 'versions'];
const move = ['operations/endpoint-move*', 'components/endpoint-move', 'cli/endpoint', '**/adopt*'];
const hosts = ['health/preflight', 'components/{host,packages,tools,containerd,data-directories,pod-network}'];
const settings = ['{operations,components}/*certificates*', 'components/{settings,control-plane-files}'];

export const stories: readonly Story[] = [
  {
    name: 'failover',
    proves: 'a cluster grows from one control-plane node to three; the virtual IP has one holder; drills undo themselves',
    files: ['cluster'],
    source: [...schemes, 'drill', 'cli/drill', 'components/kernel-state'],
  },
  {
    name: 'life',
    proves: 'on mixed hosts in use: members go and return, doctor, certificates, a restore from a backup, old scripts',
    files: ['life'],
    source: [...members, ...restore, ...settings, 'health/doctor', 'operations/fix*'],
  },
  {
    name: 'upgrade',
    proves: 'a real minor under clients: killed, rolled back, refused',
    files: ['upgrade/troubles', 'upgrade/refusals', 'upgrade/one-node'],
    source: upgrade,
  },
  {
    name: 'adopt',
    proves: 'a cluster of plain kubeadm is adopted and becomes highly available, also if its move is killed',
    files: ['adopt', 'highly-available', 'interrupted-move'],
    source: move,
  },
  {
    name: 'outcomes',
    proves: 'reboots, add-ons and the past succeed only if the workloads run afterwards; doctor sends full packets',
    files: ['outcomes'],
    source: [
      'components/{drain,maintenance}',
      'addons/install',
      'archive/{past,recorder}',
      'operations/{past,maintenance*}',
      'cli/past',
      'health/pods/pod-traffic.ts',
    ],
  },
  {
    name: 'security',
    proves: 'a cluster in use becomes strict and changes its key without a failed request; revoked access stays revoked; policies block',
    files: ['security'],
    source: ['**/security', 'addons/network-policy', 'components/{access,backup,settings}'],
  },
  {
    name: 'reach',
    proves: 'from a stand-in for a Mac: a cluster behind a proxy, with hooks; kubectl and an Ingress survive the loss of m1',
    files: ['reach'],
    source: ['addons/ingress', '{operations,cli}/kubeconfig', 'components/{hooks,containerd}', 'bundle', '../build'],
  },
  {
    name: 'hosts',
    proves: 'hosts and networks as they really are, official releases from a mirror, the examples of the help',
    files: ['bad-hosts', 'hosts', 'real-hosts', 'pod-network', 'official-bundle', 'help-examples'],
    source: [...hosts, 'bundle', 'cli/commands'],
  },
  {
    name: 'defaults',
    proves: 'with the file that init writes, nothing is lost, leaked or wrongly called healthy',
    files: ['failures', 'records', 'backups', 'volumes', 'network', 'keys', 'operator', 'one-node', 'from-release'].map(
      (name) => `defaults/${name}`,
    ),
    source: [...restore, 'addons', 'health', '**/security', 'care', 'components/{access,node-failover,settings}'],
  },
  {
    name: 'random-life',
    proves: 'three times, 40 commands, faults and interruptions at random keep the invariants of a cluster in use',
    files: ['random-life'],
    source: ['operations', 'engine'],
  },
  {
    name: 'data',
    proves: 'PostgreSQL loses no row in any operation; a fence gives no second writer, and stops no node that reaches its peers',
    files: ['database', 'volumes', 'fencing', 'watchdog', 'database-speed'],
    source: ['fencer', 'components/{drain,node-fencing}', 'operations/fence', 'health/{down-nodes,user-data}.ts'],
  },
  {
    name: 'second-year',
    proves:
      'status names causes; hosts repair etcd, the kubelet and containerd; operators have their own certificates; all keys are replaced',
    files: ['causes', 'repairs', 'rotation'],
    source: ['health/{crashes*,pods,production}', 'components/{repair,authorities}', 'operations/{rotate,kubeconfig}'],
  },
  {
    name: 'pipeline',
    proves: 'from git: changes are planned, approved and applied; stale plans are refused; edits by hand are found',
    files: ['pipeline'],
    source: ['operations/{runner,up}', 'addons/install', 'components/settings/kubelet-edits.ts', 'cli/plan-text.ts'],
  },
  {
    name: 'schemes',
    proves: 'on stripped hosts, every scheme survives the loss of an apiserver and leaves nothing after a reset',
    files: ['stripped-schemes'],
    source: schemes,
    release: true,
  },
  {
    name: 'changes',
    proves: 'mixed hosts in use get a patch, an archive, an add-on, a new address and other settings',
    files: ['changes'],
    source: [...upgrade, ...members, ...settings],
    release: true,
  },
  {
    name: 'routine',
    proves: 'reboots, maintenance, a planned power cut and defragmentation fail no request',
    files: ['routine', 'reboot-roles'],
    source: ['operations/{maintenance*,defrag}', 'components/{maintenance,drain}', 'cli/routine'],
    release: true,
  },
  {
    name: 'addons',
    proves: 'named add-ons and charts without a registry; their removal keeps the data of users',
    files: ['addons', 'addon-network', 'addon-balancer'],
    source: ['addons'],
    release: true,
  },
  {
    name: 'past',
    proves: 'the archive has every change, and brings back objects, a moment and a destroyed cluster',
    files: ['time-machine'],
    source: ['archive', ...restore],
    release: true,
  },
  {
    name: 'load',
    proves:
      'five minutes without CPU time, memory or disk bandwidth, or of a flooded API, fail no write; one minute of each loses none on cgroup v2',
    files: ['load', 'load-cgroup-v2', 'kubelet-on-cgroup-v2'],
    source: ['components/{priority,kubelet,keepalived}', 'care', 'drill/faults/load*', 'health/starved*'],
    release: true,
  },
  {
    name: 'every-scheme',
    proves: 'the figures of every scheme and topology of etcd, of VRRP and of dead nodes',
    files: ['matrix', 'vip-timers', 'dead-nodes'],
    source: [...schemes, 'components/node-failover'],
    release: true,
  },
  {
    name: 'every-member',
    proves: 'five control-plane nodes under each kind of scheme, absent hosts, new addresses, lost data, new hosts',
    files: ['members', 'absent-host', 'renumber', 'lost-data', 'restore-new-hosts'],
    source: [...members, ...restore],
    release: true,
  },
  {
    name: 'every-trouble',
    proves: 'operations are killed, lose power, and meet webhooks, budgets and full disks',
    files: ['kill-operations', 'power-cut-operations', 'in-use', 'in-use-troubles'],
    source: [...members, ...restore, ...settings, 'engine', 'operations/guard*', 'components/admission'],
    release: true,
  },
  {
    name: 'every-minor',
    proves: 'upgrades through all minors, with an external etcd, and from official releases',
    files: ['upgrade/every-minor', 'upgrade/external-etcd', 'upgrade/official'],
    source: upgrade,
    release: true,
  },
  {
    name: 'every-move',
    proves: 'moves between all schemes, and from clusters that were made highly available by hand',
    files: ['endpoint-move', 'adopt-guides'],
    source: [...move, 'schemes'],
    release: true,
  },
  {
    name: 'kernels',
    proves: 'kernels of their own: IPVS, clocks, cgroup v2, a lost page cache',
    files: ['virtual-machine', 'uml', 'care-ipvs'],
    source: [...hosts, 'lab', 'care/dataplane'],
    release: true,
  },
  {
    name: 'size',
    proves: 'an etcd of 2 GB, and 1,000 fake hosts',
    files: ['large-etcd', 'thousand-hosts'],
    source: [...restore, 'engine'],
    release: true,
  },
  {
    name: 'installation',
    proves: 'the signed release and the npm package work without a checkout',
    files: ['release', 'npm-install'],
    source: ['../build', '../launcher/*.sh', 'local'],
    release: true,
  },
];

export function pathsOf({ files }: Story): readonly string[] {
  return files.map((file) => `test/matrix/${file}.test.ts`);
}
