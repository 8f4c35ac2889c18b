/** Simulates the kubeadm commands that trivet runs. */

import { randomBytes } from 'node:crypto';
import { certificateKey, joinToken } from '../../src/components/kubeadm/join-secrets.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { type FakeCluster, runs, serves } from './fake-cluster.ts';
import { kubeadmInit, kubeadmJoin } from './fake-kubeadm.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';

const joinFile = '/run/trivet/join.yaml';

export function kubeadmAnswers(cluster: FakeCluster): Answer {
  return (argv, machine, stdin) => {
    const line = argv.join(' ');
    if (line === joinToken.argv.join(' ')) return onMaster(cluster, machine, () => newToken(cluster));
    if (line === certificateKey('').argv.join(' ')) return onMaster(cluster, machine, () => uploadCerts(cluster, stdin));
    const [program, verb, third = '', ...rest] = argv[3] === 'durably' ? argv.slice(4) : argv;
    if (rest[0] === 'kubelets-answer') {
      const answers = (address: string) =>
        [...cluster.machines.values()].some((one) => one.host.internalAddress === address && runs(one, 'kubelet.service'));
      return { code: rest.slice(1).every(answers) ? 0 : 1 };
    }
    if (program === 'sh' && rest[0] === 'etcd-join') return needPrograms(machine) ?? kubeadmJoin(cluster, machine, 'etcd-join', joinFile);
    if (program === 'sh' && verb === '-ec' && third.includes('kubeadm init')) return runInitScript(cluster, machine, line);
    if (program === 'sh' && verb === '-c' && third.includes(`kubeadm join phase preflight --config ${joinFile} && touch `)) {
      const result = needPrograms(machine) ?? kubeadmJoin(cluster, machine, 'preflight', joinFile);
      if (result.code === undefined) machine.put(third.slice(third.lastIndexOf(' ') + 1), {});
      return result;
    }
    if (program !== 'kubeadm' || verb !== 'join' || !line.includes(`--config ${joinFile}`)) return undefined;
    if (third === 'phase') {
      return needPrograms(machine) ?? kubeadmJoin(cluster, machine, rest.slice(0, rest.indexOf('--config')).join(' '), joinFile);
    }
    return rest.at(-1)?.startsWith('--skip-phases=preflight,') === true
      ? (needPrograms(machine) ?? kubeadmJoin(cluster, machine, 'finish', joinFile))
      : undefined;
  };
}

/** Simulates the script that runs init, without preflight checks after an interrupted one, and then writes a marker. */
function runInitScript(cluster: FakeCluster, machine: FakeMachine, script: string): Partial<RunResult> {
  const config = /kubeadm init --config (\S+) /.exec(script)?.[1] ?? '';
  const marker = /^marker=(\S+)$/m.exec(script)?.[1] ?? '';
  const again = script.includes('--skip-phases=preflight') && machine.files.has('/etc/kubernetes/pki/ca.crt');
  const result = needPrograms(machine) ?? kubeadmInit(cluster, machine, config, again);
  if (result.code === undefined) machine.put(marker, {});
  return result;
}

/** kubeadm is a link into trivet's own directory; its target must exist. */
function needPrograms(machine: FakeMachine): Partial<RunResult> | undefined {
  const target = machine.files.get('/usr/local/bin/kubeadm')?.target ?? '';
  return machine.files.has(target) ? undefined : { code: 127, stderr: 'kubeadm: not found\n' };
}

function onMaster(cluster: FakeCluster, machine: FakeMachine, work: () => string): Partial<RunResult> {
  const may = machine.files.has('/etc/kubernetes/admin.conf') && serves(cluster);
  return may ? { stdout: `${work()}\n` } : { code: 1, stderr: 'the server is not reachable\n' };
}

function newToken(cluster: FakeCluster): string {
  const token = `${randomBytes(3).toString('hex')}.${randomBytes(8).toString('hex')}`;
  cluster.tokens.add(token);
  return token;
}

function uploadCerts(cluster: FakeCluster, documents: string): string {
  if (!documents.includes('@KEY@')) throw new Error('upload-certs: the key has no place in the configuration');
  const key = randomBytes(32).toString('hex');
  cluster.certificateKeys.push(key);
  return key;
}
