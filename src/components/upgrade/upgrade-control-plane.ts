/** Phases for rolling stages: the control plane runs with the next version, one node after another. */

import { masters } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { areReplaced, replaceProgram, replaceSeconds } from '../settings/replace-file.ts';
import { shellProgram } from '../shell-program.ts';
import { successorOf } from './successor.ts';
import { type UpgradedFile, upgradedFiles } from './upgraded-files.ts';

export const manifest = (component: string) => ({ component, path: `/etc/kubernetes/manifests/${component}.yaml` });
/** The components that kubeadm configures together. */
export const controlPlaneFiles = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map(manifest);

const line = (file: UpgradedFile | undefined) => `${Buffer.from(file?.content ?? '').toString('base64')}\n`;
const logs = (component: string) => `tail /var/log/pods/kube-system_${component}-*/*/*.log`;

/** What a user does after a component did not start with the next version. */
export function afterFailure(component: string): string {
  return `its former manifest was restored, and no further node was changed. On that host: ${logs(component)}. Then run trivet upgrade again, or go back: trivet upgrade --rollback`;
}

/** The other apiservers must serve: the stage's gate waits for that. A stacked etcd restarts while its apiserver has no clients. */
export const upgradeApiservers: Phase = {
  name: 'upgrade-apiservers',
  summary: 'etcd and the apiserver, one control-plane node after another',
  usualSeconds: 60,
  hosts: masters,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const { version } = cluster.kubernetes;
    const apiserver = await upgradedFiles(input, 'control-plane all', [manifest('kube-apiserver')]);
    const etcd = cluster.etcd.name === 'stacked' ? await upgradedFiles(input, 'etcd local', [manifest('etcd')]) : [];
    if (apiserver === undefined || etcd === undefined) return [notInstalled(host, 'upgrade-apiservers/replace', 'the apiserver', version)];
    const files = [...apiserver, ...etcd];
    if (files.length === 0) return [];
    const changed = files.filter(({ changes }) => changes);
    const program = shellProgram('components/upgrade/replace-behind.sh', {
      successor: cluster.etcd.name === 'stacked' ? await successorOf(cluster, host, read) : '',
    });
    const programs = [manifest('kube-apiserver'), manifest('etcd')].map((file) => replaceProgram(host, file));
    return [
      {
        id: 'upgrade-apiservers/replace',
        host: host.name,
        title: `upgrade ${changed.map(({ component }) => component).join(' and ') || 'the apiserver'} to ${version}`,
        action: {
          kind: 'command',
          argv: ['sh', '-c', program, 'upgrade', ...programs],
          stdin: line(apiserver[0]) + line(etcd[0]),
          check: areReplaced(files),
          timeoutSeconds: 2 * replaceSeconds + 100,
          once: true,
          hint: afterFailure(changed.length === 1 ? (changed[0]?.component ?? '*') : '*'),
        },
      },
    ];
  },
};

/** Once all apiservers are upgraded: these components must not be newer than any apiserver that they reach. */
export const upgradeControllers: Phase = {
  name: 'upgrade-controllers',
  summary: 'the controller manager and the scheduler',
  usualSeconds: 30,
  hosts: masters,
  plan: async (input) => {
    const { cluster, host } = input;
    const { version } = cluster.kubernetes;
    const [id, what] = ['upgrade-controllers/replace', 'the controller manager and the scheduler'];
    const files = await upgradedFiles(input, 'control-plane all', ['kube-controller-manager', 'kube-scheduler'].map(manifest));
    if (files === undefined) return [notInstalled(host, id, what, version)];
    const program = shellProgram('components/upgrade/replace-together.sh', {});
    return [
      {
        id,
        host: host.name,
        title: `upgrade ${what} to ${version}`,
        action: {
          kind: 'command',
          argv: ['sh', '-c', program, 'replace-together', ...files.map((file) => replaceProgram(host, file))],
          stdin: files.map(line).join(''),
          check: areReplaced(files),
          timeoutSeconds: replaceSeconds,
          once: true,
          hint: afterFailure('kube-[cs]*'),
        },
      },
    ];
  },
};

/** For a dry run: the stage before this one installs the programs. */
export function notInstalled({ name }: Host, id: string, what: string, version: string): Step {
  return {
    id,
    host: name,
    title: `upgrade ${what} to ${version}`,
    action: {
      kind: 'command',
      argv: ['sh', '-c', `echo 'the programs of Kubernetes ${version} are not on this host'; exit 1`],
      check: ['false'],
      timeoutSeconds: 10,
      hint: 'run the same command again: it uploads them',
    },
  };
}
