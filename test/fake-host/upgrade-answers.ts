/** Simulates the scripts of an upgrade, and tells which versions run where. */

import { asList, asObject } from '../../src/components/apply-difference.ts';
import { apiserverVersion, etcdImage } from '../../src/components/kubeadm/running-version.ts';
import { controllerVersions } from '../../src/components/upgrade/controller-versions.ts';
import { installedBy } from '../../src/components/upgrade/installed-by.ts';
import type { Connection, RunResult } from '../../src/model/connection.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { isOlder } from '../../src/versions/upgrade-path.ts';
import { isOlderMinor } from '../../src/versions/versions.ts';
import { type FakeCluster, serves } from './fake-cluster.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { parameter, replace } from './settings-answers.ts';

const manifest = (component: string) => `/etc/kubernetes/manifests/${component}.yaml`;
/** Of the cluster before its first upgrade. */
const created = 'v1.34.4';

const apiserverRights = 'kubeadm:apiserver-kubelet-client';

export function upgradeAnswers(cluster: FakeCluster): Answer {
  return (argv, machine, stdin) => {
    const line = argv.join('\n');
    const [shell, flags, script = '', name, ...words] = argv;
    for (const fact of [apiserverVersion, etcdImage, ...controllerVersions]) {
      if (line === fact.argv.join('\n')) {
        const [image = ''] = /image:.*/.exec(machine.files.get(fact.argv.at(-1) ?? '')?.content ?? '') ?? [];
        return { code: image === '' ? 1 : 0, stdout: `${image}\n` };
      }
    }
    if (line === installedBy.argv.join('\n')) return { stdout: `${machine.files.get('/usr/local/bin/kubelet')?.target ?? ''}\n` };
    if (line.endsWith(apiserverRights)) return { code: cluster.bindings.has(apiserverRights) ? 0 : 1 };
    if (line.startsWith('kubeadm\nupgrade\napply\nphase\nbootstrap-token')) {
      cluster.bindings.add(apiserverRights);
      return {};
    }
    if (shell === 'curl' && line.endsWith('/version')) return { stdout: `{"etcdcluster":"${etcdClusterVersion(cluster)}"}` };
    if (shell !== 'sh' || flags !== '-c') return undefined;
    if (name === 'manifest-copy') return { stdout: [...machine.files.keys()].find((path) => path.startsWith(`${words[1]}.`)) ?? '' };
    if (name === 'stored-prereleases') return {};
    // As if it did not serve, so that rollbacks take their shortcut wherever they may.
    if (name === 'apiserver-view') return {};
    if (name === 'check-arguments') return checkArguments(cluster, machine, words);
    if (name === 'upgrade') return replaceAll(cluster, machine, ['kube-apiserver', 'etcd'], stdin);
    if (name === 'replace-together') return replaceAll(cluster, machine, ['kube-controller-manager', 'kube-scheduler'], stdin);
    if (name === 'relink-etcd') return relinkEtcd(cluster, machine, script, words[0] === '--check');
    if (name === 'replace-kubelet') return replaceKubelet(cluster, machine, script, words, stdin);
    if (name !== 'roll-image') return undefined;
    if (!serves(cluster)) return { code: 1, stderr: 'connection refused\n' };
    return rollImage(cluster, script, words[0] === '--check');
  };
}

/** The oldest member decides, until all have gone on. */
function etcdClusterVersion(cluster: FakeCluster): string {
  const [oldest = ''] = (runningVersions(cluster).etcd ?? []).toSorted((one, other) => (isOlder(one, other) ? -1 : 1));
  return oldest.replace(/\.\d+-\d+$/, '.0');
}

/** Images and programs must be there; a program refuses the bad settings. */
function checkArguments(cluster: FakeCluster, machine: FakeMachine, words: readonly string[]): Partial<RunResult> {
  const images = machine.files.get('/var/lib/containerd/images')?.content.split('\n') ?? [];
  const components = words.flatMap((version, index) =>
    index % 4 === 0 ? [{ version, name: words[index + 1], image: words[index + 2] ?? '', text: words[index + 3] ?? '' }] : [],
  );
  const missing = components.find(({ version, image }) =>
    image.endsWith('.service') ? !machine.files.has(`/opt/trivet/bin/${version}/kube`) : !images.includes(image),
  );
  if (missing !== undefined) return { code: 1, stdout: `${missing.image}: not found\n` };
  const refused = components.flatMap(({ name, text }) =>
    [...cluster.badSettings].flatMap((bad) => (text.includes(`--${bad}`) ? [`${name} does not know --${bad}`] : [])),
  );
  return refused.length === 0 ? {} : { code: 1, stdout: `${refused.join('\n')}\n` };
}

function replaceAll(cluster: FakeCluster, machine: FakeMachine, components: readonly string[], stdin: string): Partial<RunResult> {
  const texts = stdin.split('\n').map((text) => Buffer.from(text, 'base64').toString());
  const results = components.map((component, index) => {
    const text = texts[index] ?? '';
    if (text === '' || machine.files.get(manifest(component))?.content === text) return {};
    return replace(cluster, machine, manifest(component), text);
  });
  return results.find(({ code = 0 }) => code !== 0) ?? {};
}

function relinkEtcd(cluster: FakeCluster, machine: FakeMachine, script: string, checks: boolean): Partial<RunResult> {
  const [program = '', successor = ''] = ['program', 'successor'].map((name) => parameter(script, name));
  const version = /v\d+\.\d+\.\d+/.exec(program)?.[0] ?? '';
  const running = '/run/fake-etcd';
  if (checks) return { code: (machine.files.get(running)?.content ?? created) === version ? 0 : 1 };
  if (!machine.files.has(program) || successor === '') return { code: 1, stderr: 'no program, or nobody else leads\n' };
  machine.put('/usr/local/bin/etcd', { target: program, mode: 0o777 });
  machine.put(running, { content: version });
  cluster.restarts.push(`${machine.host.name} etcd ${version}`);
  return {};
}

function replaceKubelet(
  cluster: FakeCluster,
  machine: FakeMachine,
  script: string,
  words: readonly string[],
  stdin: string,
): Partial<RunResult> {
  const program = parameter(script, 'program');
  const version = /v\d+\.\d+\.\d+/.exec(program)?.[0] ?? '';
  const { name } = machine.host;
  if (words[0] === '--check') return { code: (cluster.kubelets.get(name) ?? created) === version ? 0 : 1 };
  if (!machine.files.has(program)) return { code: 1, stderr: 'no such program\n' };
  if (cluster.badSettings.has(`kubelet ${version}`)) return { code: 1, stdout: 'panic\nthe former kubelet runs again\n' };
  if (cluster.cordoned.get(name) === undefined) throw new Error(`${name} gets another kubelet, but is not cordoned`);
  machine.put('/usr/local/bin/kubelet', { target: program, mode: 0o777 });
  machine.put('/var/lib/kubelet/config.yaml', { ...machine.files.get('/var/lib/kubelet/config.yaml'), content: stdin });
  cluster.kubelets.set(name, version);
  cluster.restarts.push(`${name} kubelet ${version}`);
  return {};
}

function rollImage(cluster: FakeCluster, script: string, checks: boolean): Partial<RunResult> {
  const [target = '', image = ''] = ['target', 'image'].map((name) => parameter(script, name));
  const spec = cluster.workloads.get(target);
  if (checks) return { code: imageOf(spec) === image ? 0 : 1 };
  if (spec === undefined) return { code: 1 };
  if (cluster.badSettings.has(image)) return { code: 1, stdout: 'CrashLoopBackOff\n' };
  cluster.workloads.set(target, JSON.parse(JSON.stringify(spec).replace(imageOf(spec), image)));
  cluster.restarts.push(`${target} ${image.slice(image.lastIndexOf(':') + 1)}`);
  return {};
}

function imageOf(spec: JsonObject | undefined): string {
  return String(asObject(asList(asObject(asObject(spec?.template).spec).containers)[0]).image);
}

/** By component: the versions on all hosts. */
export function runningVersions({ machines, kubelets, workloads, nodes }: FakeCluster): Readonly<Record<string, readonly string[]>> {
  const inManifests = (component: string) =>
    [...machines.values()].flatMap(({ files }) => {
      const [, tag] = /image: \S+:(\S+)/.exec(files.get(manifest(component))?.content ?? '') ?? [];
      return tag === undefined ? [] : [tag];
    });
  return {
    apiserver: inManifests('kube-apiserver'),
    'controller-manager': inManifests('kube-controller-manager'),
    scheduler: inManifests('kube-scheduler'),
    etcd: inManifests('etcd'),
    kubelet: [...nodes.keys()].map((name) => kubelets.get(name) ?? created),
    'kube-proxy': [imageOf(workloads.get('daemonset/kube-proxy')).split(':')[1] ?? ''],
  };
}

/** Kubernetes's rules for versions that run together; empty if they hold. */
function skewProblems({ apiserver = [], ...others }: ReturnType<typeof runningVersions>): readonly string[] {
  const [oldest = ''] = apiserver.toSorted((one, other) => (isOlder(one, other) ? -1 : 1));
  const minor = (version: string) => Number(version.split('.')[1]);
  return [
    ...apiserver.filter((version) => minor(version) > minor(oldest) + 1).map((version) => `apiservers ${oldest} and ${version}`),
    ...Object.entries(others).flatMap(([name, versions]) =>
      name === 'etcd'
        ? []
        : versions.flatMap((version) => [
            ...(isOlderMinor(oldest, version) ? [`${name} ${version} beside an apiserver ${oldest}`] : []),
            ...(minor(oldest) - minor(version) > (name === 'kubelet' || name === 'kube-proxy' ? 3 : 1)
              ? [`${name} ${version} is too old for an apiserver ${oldest}`]
              : []),
          ]),
    ),
  ];
}

/** Collects what is wrong after every command on any host. */
export function watchSkew(cluster: FakeCluster) {
  const problems = new Set<string>();
  let judged = '';
  const watched = (connection: Connection): Connection => ({
    ...connection,
    run: async (...args) => {
      const result = await connection.run(...args);
      const versions = runningVersions(cluster);
      // Few commands change them.
      if (JSON.stringify(versions) === judged) return result;
      judged = JSON.stringify(versions);
      for (const problem of skewProblems(versions)) problems.add(problem);
      return result;
    },
  });
  return { problems, watched };
}
