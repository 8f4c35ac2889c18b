/** Simulates the keys of the Secrets, which an apiserver loads only after a while, and the other commands of a security level. */

import { clusterIdPath } from '../../src/components/host/cluster-traces.ts';
import { keysIn, keysPath } from '../../src/components/kubeadm/security/key-file.ts';
import type { FakeCluster } from './fake-cluster.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { digest } from './machine-state.ts';

const states = new WeakMap<FakeCluster, { stored: Set<string>; loaded: Map<FakeMachine, string[]>; refusal: string }>();

/** `stored`: the keys of the values in etcd. `loaded`: by apiservers that lag behind their file. */
export function secretsOf(cluster: FakeCluster) {
  const state = states.get(cluster) ?? { stored: new Set<string>(), loaded: new Map<FakeMachine, string[]>(), refusal: '' };
  states.set(cluster, state);
  return state;
}

export const keysOn = (machine: FakeMachine) => keysIn(machine.files.get(keysPath)?.content ?? '')?.map(({ name }) => name) ?? [];

export function securityAnswers(cluster: FakeCluster): Answer {
  const exit = (holds: boolean) => ({ code: Number(!holds) });
  return ([program, , path, name, verb = '', argument = ''], machine, stdin) => {
    const text = (file: string) => machine.files.get(file)?.content ?? '';
    const config = '/var/lib/kubelet/config.yaml';
    if (program === 'false') return exit(false);
    if (program === 'test' && path?.endsWith('kubelet-server-current.pem')) return exit(machine.files.has(config));
    if (name === 'encryption-in-use') return { stdout: `# ${keysPath}\n${text(keysPath)}` };
    if (name === 'forget-unit') return exit(!machine.files.has(`/etc/systemd/system/${verb}`));
    if (name === 'api-list' && /rolebindings|trivet.dev.access|webhookconfigurations/.test(verb)) return { stdout: '==list listed\n' };
    if (program === 'kubectl' && verb === 'label' && argument === 'namespaces') return {};
    if (name === 'ca-hashes')
      return { stdout: text('/etc/kubernetes/pki/ca.crt') && text(clusterIdPath) + digest(text('/etc/kubernetes/pki/ca.crt')) };
    if (name === 'has-content') return exit(digest(text(verb)) === argument);
    if (name === 'write-file') machine.put(verb, { content: stdin, mode: 0o600 });
    if (name === 'file-modes' && verb === 'set') machine.put(config, { content: text(config), mode: 0o600 });
    if (name === 'write-file' || name === 'file-modes') return exit(verb !== 'check' || machine.files.get(config)?.mode === 0o600);
    if (name !== 'secret-keys') return undefined;
    const state = secretsOf(cluster);
    const isOnly = () => [...state.stored].every((key) => key === argument);
    if (verb === 'has') return exit(keysOn(machine).join(' ') === argument.replace('*', 'ab'));
    if (verb === 'loaded') return exit(!state.loaded.delete(machine));
    if (verb === 'count') return { stdout: [...state.stored].map((key) => `1 ${key}\n`).join('') };
    if (verb === 'try') return { stdout: state.refusal };
    if (verb === 'rewrite') state.stored = new Set((state.loaded.get(machine) ?? keysOn(machine)).slice(0, 1));
    if (verb === 'put' || (verb === 'keep' && isOnly())) {
      if (machine.files.has(keysPath) && !state.loaded.has(machine)) state.loaded.set(machine, keysOn(machine));
      machine.put(keysPath, { content: stdin.replace('*', 'ab').replace('*', 'c2VjcmV0'), mode: 0o600 });
    }
    return exit(verb === 'put' || isOnly());
  };
}
