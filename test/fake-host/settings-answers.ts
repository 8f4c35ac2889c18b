/** Simulates the commands that read and change the settings of a fake cluster. */

import { endpointAsBuilt } from '../../src/components/host/endpoint-as-built.ts';
import { storedSettings } from '../../src/components/settings/cluster-settings.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { type FakeCluster, serves } from './fake-cluster.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { documentsOf, renderPhase, storeSettings } from './fake-settings.ts';
import { digest } from './machine-state.ts';
import { recordAnswers } from './record-answers.ts';

const manifestsMatter = /^\/(etc\/kubernetes\/manifests|var\/lib\/kubelet)\//;

export function settingsAnswers(cluster: FakeCluster): Answer {
  return (argv, machine, stdin) => {
    const [shell, flags, script = '', name = '', ...args] = argv;
    if (shell !== 'sh' || flags !== '-c' || name === 'restart-pods') return undefined;
    const recorded = recordAnswers(argv, machine, stdin);
    if (recorded !== undefined) return recorded;
    if (argv.join('\n') === endpointAsBuilt(machine.host.internalAddress).argv.join('\n')) {
      return { stdout: `\n==section certificate\n${machine.files.get('/etc/kubernetes/pki/apiserver.crt')?.content ?? ''}` };
    }
    if (script.includes("' record; { cat ") || script.includes('{ base64 -w 0 ')) return { stdout: catSections(machine, script) };
    if (name === 'replaced') return { code: isReplaced(machine, args) ? 0 : 1 };
    if (script.includes('trivet-former')) return replace(cluster, machine, parameter(script, 'file'), stdin);
    const needsApi =
      script === storedSettings.argv[2] || name === 'annotation' || /patch configmap/.test(script) || script.includes('mkdir "$count"');
    if (!needsApi) return undefined;
    if (!machine.files.has('/etc/kubernetes/admin.conf') || !serves(cluster)) return { code: 1, stderr: 'connection refused\n' };
    if (script === storedSettings.argv[2]) return { stdout: configMapList(cluster) };
    if (script.includes('mkdir "$count"')) return render(machine, parameter(script, 'phase'), stdin);
    if (name === 'annotation') {
      const text = cluster.configMaps.get(args[0] ?? '')?.annotations['trivet.dev/settings'] ?? '';
      return { code: digest(text) === args[2] ? 0 : 1 };
    }
    if (script.includes('upload-config')) {
      const end = stdin.indexOf('\n');
      storeSettings(cluster, documentsOf(stdin.slice(end + 1)));
      patchConfigMap(cluster, 'kubeadm-config', stdin.slice(0, end));
    } else patchConfigMap(cluster, /patch configmap (\S+)/.exec(script)?.[1] ?? '', stdin);
    return {};
  };
}

/** The value of a parameter of shellProgram(). */
export function parameter(script: string, name: string): string {
  return (new RegExp(`^${name}=(.*)$`, 'm').exec(script)?.[1] ?? '').replaceAll("'", '');
}

function catSections(machine: FakeMachine, script: string): string {
  return [...script.matchAll(/==section %s\\n' (\S+); \{ (cat|base64 -w 0) (\S+); \}/g)]
    .map(([, name, program, path = '']) => {
      const content = machine.files.get(path)?.content ?? '';
      return `\n==section ${name}\n${program === 'cat' ? content : Buffer.from(content).toString('base64')}`;
    })
    .join('');
}

function isReplaced(machine: FakeMachine, [former = '', path = '', wanted, , ...others]: readonly string[]): boolean {
  const replaced = !machine.files.has(former) && digest(machine.files.get(path)?.content ?? '') === wanted;
  return replaced && (others.length === 0 || isReplaced(machine, others));
}

/** A component does not run with a configuration that contains one of the cluster's bad words. */
export function replace(cluster: FakeCluster, machine: FakeMachine, path: string, content: string): Partial<RunResult> {
  if (!manifestsMatter.test(path) || !machine.files.has(path)) return { code: 1, stderr: `${path} is not a configuration\n` };
  const bad = [...cluster.badSettings].find((word) => content.includes(word));
  if (bad !== undefined) return { code: 1, stdout: `Error: unknown flag: ${bad}\nit runs with its former settings again\n` };
  cluster.restarts.push(`${machine.host.name} ${path.slice(path.lastIndexOf('/') + 1)}`);
  machine.put(path, { content, mode: 0o600 });
  return {};
}

function render(machine: FakeMachine, phase: string, stdin: string): Partial<RunResult> {
  const [, ...parts] = stdin.split(/^@@(.*)\n/m);
  const inputs = parts.flatMap((version, index) => (index % 2 === 0 ? [{ version, text: parts[index + 1] ?? '' }] : []));
  if (inputs.some(({ version }) => version !== '' && !machine.files.has(`/opt/trivet/bin/${version}/kube`))) return { code: 3 };
  const sections = inputs.flatMap(({ text }, index) =>
    Object.entries(renderPhase(phase.replace(/ --dry-run$/, ''), documentsOf(text))).map(
      ([file, content]) => `\n==section ${index + 1}/${file}\n${content}`,
    ),
  );
  return { stdout: sections.join('') };
}

function configMapList({ configMaps }: FakeCluster): string {
  return JSON.stringify({
    items: [...configMaps].map(([name, { annotations, data }]) => ({ metadata: { name, annotations }, data })),
  });
}

function patchConfigMap({ configMaps }: FakeCluster, name: string, json: string): void {
  const patch: { metadata: { annotations: Record<string, string> }; data?: Record<string, string> } = JSON.parse(json);
  const before = configMaps.get(name);
  configMaps.set(name, {
    annotations: { ...before?.annotations, ...patch.metadata.annotations },
    data: { ...before?.data, ...patch.data },
  });
}
