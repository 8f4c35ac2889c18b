/** The private root on a host: /opt/trivet/tools. */

import { restarting } from '../../model/change.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { iptablesPrograms, toolsFolderIn } from '../../versions/host-tools.ts';
import { hostBundle } from '../host/architecture.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, removeStep, stepOf } from '../steps.ts';
import { undoScript } from '../undo.ts';
import { bundledPrograms, installedTools, toolFiles } from './installed-tools.ts';

const uploads = '/opt/trivet/tools-new';

/** For the kubelet and CNI plugins, and for operators, who find these in remedies. */
const linked = [...iptablesPrograms, 'nft', 'conntrack', 'ip', 'ss', 'bridge', 'tc', 'ipvsadm', 'curl', 'socat', 'tar', 'openssl'].join(
  ' ',
);

const made = `find /usr/local/bin/ /usr/local/lib/ /opt/trivet/ -maxdepth 1 \\( -lname '/opt/trivet/tools/*' -o -lname /opt/trivet/libexec \
-o -path /opt/trivet/libexec -o -path /opt/trivet/tools -o -path '/opt/trivet/tools-*' \\) 2> /dev/null`;

/** For a host that gets the private root. With a bundle that has none, it keeps the one that it has. */
export async function toolsSteps({ cluster, host, read }: PlanInput): Promise<readonly Step[]> {
  const files = toolFiles({ openBundle: await hostBundle({ cluster, host, read }) });
  const folder = toolsFolderIn(files[0]?.path ?? '');
  if (folder === undefined) return [];
  const step = stepOf(host, 'packages');
  // It has the undo, as it never changes: the programs stay the oldest entry of the receipt, and are there while the rest is undone.
  const path: Step = {
    ...fileStep(
      host,
      'packages/tools',
      '/etc/systemd/system/trivet-.service.d/10-trivet.conf',
      `# Written by trivet.\n[Service]\nEnvironment=PATH=${bundledPrograms.sbin}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n`,
      { title: 'put the bundle’s programs on the PATH of trivet’s units' },
    ),
    undo: undoScript(`${made} -exec rm -rf --one-file-system {} +`, made),
  };
  const clean = removeStep(host, 'packages/clean-tools', uploads, 'remove the uploaded archive');
  if ((await read(host, installedTools)).current === folder) return [path, clean];
  return [
    path,
    ...files.map(({ path: source, sha256, bytes }) => {
      const name = source.replace(/.*\//, '');
      return step(`upload-${name}`, `upload ${name} (${Math.round(bytes / 1e6)} MB)`, {
        kind: 'upload',
        source: `${cluster.openBundle?.directory}/${source}`,
        path: `${uploads}/${name}`,
        ...{ sha256, bytes, mode: 0o700, temporary: true },
      });
    }),
    step('unpack-tools', `unpack the bundle’s programs into /opt/trivet/${folder}`, {
      kind: 'command',
      argv: ['sh', '-c', shellProgram('components/tools/unpack-tools.sh', { folder, uploads, linked }), 'unpack-tools'],
      check: ['test', '/opt/trivet/tools', '-ef', `/opt/trivet/${folder}`],
      timeoutSeconds: 300,
      hint: 'the disk may be full, or a security module may forbid programs there: df -h /opt; journalctl -n 30',
    }),
    clean,
  ];
}

/** For a host with its own programs, what unpack-tools.sh does for the others: SELinux runs scripts in a libexec, but not in a lib. */
export async function scriptsSteps({ host, read }: PlanInput): Promise<readonly Step[]> {
  if (host.adopted || !(await read(host, installedTools)).isNewWithSelinux) return [];
  const [link, own] = ['/usr/local/lib/trivet', '/opt/trivet/scripts'];
  const script = `umask 022; mkdir -p ${own}/libexec /usr/local/lib; restorecon -R ${own}/libexec || true; ln -sfT ${own}/libexec ${link}`;
  const found = `find ${link} ${own}/libexec -maxdepth 0 \\( -lname ${own}/libexec -o -path ${own}/libexec \\) 2> /dev/null`;
  return [
    {
      id: 'packages/scripts',
      host: host.name,
      title: `keep trivet’s scripts in ${own}, for SELinux`,
      action: { kind: 'command', argv: ['sh', '-ec', script], check: ['test', '-d', link], timeoutSeconds: 30 },
      undo: undoScript(`${found} -exec rm -rf --one-file-system {} +; rmdir ${own} /opt/trivet`, found),
    },
  ];
}

/** For a rolling stage, after a bundle with other programs: connections through the host's load balancer are cut once. */
export const replacedTools: Phase = {
  name: 'replaced-tools',
  summary: 'restart keepalived and the load balancer with the programs of the bundle',
  usualSeconds: 1,
  hosts: (cluster) => cluster.hosts,
  plan: async ({ cluster, host, read }) => {
    const { current, folders } = await read(host, installedTools);
    const wanted = toolsFolderIn(toolFiles({ openBundle: await hostBundle({ cluster, host, read }) })[0]?.path ?? '') ?? current;
    const former = folders.filter((folder) => folder !== wanted);
    if (current === undefined || former.length === 0) return [];
    const action: Step['action'] = {
      kind: 'command',
      argv: ['sh', '-c', shellProgram('components/tools/retire-tools.sh', {}), 'retire-tools', ...former],
      check: ['sh', '-c', former.map((folder) => `test ! -e /opt/trivet/${folder}`).join(' && ')],
      timeoutSeconds: 120,
      hint: 'journalctl -u trivet-balancer -u keepalived -n 50; to go back, run trivet up with the former bundle',
    };
    return [
      {
        id: 'replaced-tools/retire',
        host: host.name,
        title: 'restart what runs the former programs, and remove them',
        effects: restarting('the services of trivet that run the former programs'),
        action,
      },
    ];
  },
};
