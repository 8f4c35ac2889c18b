/**
 * A cluster from official releases, in a lab whose network has a mirror and registries with our own programs under the official names. trivet
 * runs in that network too. Only Debian's packages come from the cache. Each test also runs alone, and after the failure of another one.
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { pauseImage } from '../../src/bundle/bundle-images.ts';
import { defaultBundlePath, hostArchitecture, partsDirectory } from '../../src/bundle/bundle-paths.ts';
import { releases, runtimeReleases } from '../../src/bundle/official/official-programs.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { requireHost, requireLab } from '../../src/lab/lab-file.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { enterLab, runInLab } from '../../src/lab/run-in-lab.ts';
import { runTool } from '../../src/lab/run-tool.ts';
import { cacheDirectory } from '../../src/local/directories.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { withKey } from '../../src/spec/edit-endpoint.ts';
import { cniFolder, cniVersion } from '../../src/versions/cni-plugins.ts';
import { containerRuntime } from '../../src/versions/container-runtime.ts';
import { defaultKubernetesVersion, minorOf, versionsToBuild } from '../../src/versions/versions.ts';
import { emit, onHost, outputOf, until } from '../lab/on-lab.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';
import { type IsolatedServers, isolatedServers } from '../lab/parts/isolated-servers.ts';
import type { OfficialServers } from '../lab/parts/official-servers.ts';
import { largeScratch, serveOwnReleases } from '../lab/parts/own-releases.ts';

const name = 'officialtest';
const file = labDirectories(name).clusterFile;
const versions = versionsToBuild(defaultKubernetesVersion);
const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const scratch = largeScratch();
const cache = join(scratch, 'cache', 'trivet');
const bundle = join(cache, 'bundles', basename(defaultBundlePath()));
const authFile = join(scratch, 'auth.json');
let filled: OfficialServers;
let servers: IsolatedServers;

beforeAll(async () => {
  filled = await serveOwnReleases(scratch);
  await filled.close();
  // The lab reaches no Debian mirror, for packages or for Go.
  mkdirSync(join(cache, 'build'), { recursive: true });
  const packages = readdirSync(partsDirectory()).filter((part) => /^(packages|tools|rclone)-/.test(part));
  await runTool(['cp', '-a', ...packages.map((part) => join(partsDirectory(), part)), join(cache, 'build')]);
  symlinkSync(join(cacheDirectory(), 'go'), join(cache, 'go'));
  writeFileSync(authFile, '{}');
  await labDown(name, { emit });
  await labUp({ name, shape: { masters: 1, workers: 1, etcd: 0, lb: 0, os: ['stripped', 'bookworm'] }, emit });
  servers = await isolatedServers({ enter: enterLab(name, []), address: labNetwork.controller }, filled, scratch);
});

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    for (const server of ['mirror', 'public', 'private'] as const)
      console.log(`--- ${server}\n${servers.log(server).slice(-15).join('\n')}`);
  });
});

afterAll(() => {
  servers?.close();
  if (process.env.TRIVET_KEEP_LAB === undefined) rmSync(scratch, { recursive: true });
  else console.log(`the bundle and the logs of the servers stay in ${scratch}`);
});
endLabAfterAll(name, file);

const upWithoutBundle = once(() => trivetOk('up', '-y', '-f', file));
const createdBundle = once(() => trivetOk('bundle', 'create', '--from', 'release'));

const runningCluster = once(() =>
  upWithoutBundle().catch(async () => {
    await createdBundle();
    setKey('bundle', bundle);
    return trivetOk('up', '-y', '-f', file);
  }),
);

const pushedImages = once(async () => {
  await createdBundle();
  const { host, username, password } = servers.privateRegistry;
  // As `skopeo login` writes it.
  writeFileSync(authFile, JSON.stringify({ auths: { [host]: { auth: btoa(`${username}:${password}`) } } }));
  return trivetOk('bundle', 'push', `${host}/k8s`, bundle);
});

test('up without a bundle downloads one from the mirror, and names it in the cluster file', async () => {
  await upWithoutBundle();
  expect(readFileSync(file, 'utf8')).toContain(bundle);
  const wanted = [...releases(versions, hostArchitecture()), ...runtimeReleases(hostArchitecture())];
  expect(servers.log('mirror')).toEqual(
    expect.arrayContaining(wanted.flatMap(({ path, checksum }) => [`mirror /${path}`, `mirror /${checksum}`])),
  );
});

test('the cluster is healthy, and up has nothing more to do', async () => {
  await runningCluster();
  await until('trivet status is healthy', 20, () => trivetOk('status', '-f', file).then(() => true), 3000);
  await trivetOk('plan', '-f', file, '--exit-code');
});

test('hosts have the images with the digests of the registry, and workers only those that they need', async () => {
  await runningCluster();
  const images = (host: string) => outputOf(name, host, "ctr -n k8s.io images ls | awk 'NR > 1 { print $1, $3 }'");
  const [master, worker] = await Promise.all([images('m1'), images('w1')]);
  for (const [reference, digest] of Object.entries(filled.digests)) expect(master).toContain(`${reference} ${digest}`);
  expect(worker).toContain('/kube-proxy:');
  expect(worker).not.toMatch(/kube-apiserver|\/etcd:/);
});

test('hosts have each program under its own name', async () => {
  await runningCluster();
  const programs = ['kubelet', 'kubeadm', 'kubectl', 'etcdctl', 'etcdutl', 'crictl'];
  const links = await outputOf(name, 'm1', `cd /usr/local/bin && readlink -f ${programs.join(' ')}`);
  expect(links.split('\n')).toEqual(programs.map((program) => `/opt/trivet/bin/${versions.kubernetes}/${program}`));
  expect(await outputOf(name, 'm1', 'ls /usr/local/bin')).not.toMatch(/^(etcd|host-local)$/m);
});

test('kubeadm prints the list of images that `npm run versions` has derived from its sources', async () => {
  await runningCluster();
  const derived = readFileSync(join(packageRoot(), 'src', 'versions', minorOf(versions.kubernetes) ?? '', 'kubeadm-images.txt'), 'utf8');
  expect(await outputOf(name, 'm1', `kubeadm config images list --kubernetes-version ${versions.kubernetes}`)).toBe(derived.trim());
});

test.each(['m1', 'w1'])("%s has containerd 2, runc and the CNI plugins of the archives, and not Debian's", async (host) => {
  await runningCluster();
  const runtime = await outputOf(name, 'm1', `${kubectl} get node ${host} -o jsonpath={.status.nodeInfo.containerRuntimeVersion}`);
  expect.soft(runtime).toContain(containerRuntime.containerd);
  expect.soft(await outputOf(name, host, 'runc --version')).toContain(containerRuntime.runc);
  expect.soft(await outputOf(name, host, 'readlink -e /opt/cni/bin/bridge')).toBe(`/opt/trivet/${cniFolder(cniVersion)}/bridge`);
  expect
    .soft(await outputOf(name, host, '! command -v dpkg || dpkg --get-selections'))
    .not.toMatch(/^(containerd|runc|containernetworking-plugins)\s/m);
});

test('a pod on the worker is reached from the other node', async () => {
  await runningCluster();
  expect(await answerOfNewPod('v1')).toContain('hello v1');
});

test('bundle push fills a private registry, only with credentials', async () => {
  await createdBundle();
  const { host } = servers.privateRegistry;
  await expect.soft(trivetOk('bundle', 'push', `${host}/k8s`, bundle)).rejects.toThrow(`skopeo login ${host}`);
  expect(await pushedImages()).toContain(`{ host: registry.k8s.io, mirror: https://${host}/k8s }`);
});

test('a host pulls deleted images from the private registry, including the sandbox image', async () => {
  await runningCluster();
  await pushedImages();
  const { host: registry, caFile, username, password } = servers.privateRegistry;
  const login = { username, password: { file: join(scratch, 'password') } };
  writeFileSync(login.password.file, password, { mode: 0o600 });
  setKey(
    'registries',
    ['registry.k8s.io', 'trivet.dev'].map((host) => ({ host, mirror: `https://${registry}/k8s`, login, caFile })),
  );
  await trivetOk('up', '-y', '-f', file);
  const images = [pauseImage(versions), 'trivet.dev/hello:v2'];
  // containerd also knows an image by its ID.
  const known = (await outputOf(name, 'w1', 'ctr -n k8s.io images ls')).split('\n').map((line) => line.split(/\s+/));
  const digests = known.flatMap(([reference = '', , digest]) => (images.includes(reference) ? [digest] : []));
  const references = known.flatMap(([reference, , digest]) => (digests.includes(digest) ? [reference] : []));
  await outputOf(name, 'w1', `ctr -n k8s.io images rm --sync ${references.join(' ')}`);
  expect(await answerOfNewPod('v2')).toContain('hello v2');
  const { address } = requireHost(await requireLab(name), 'w1');
  const served = servers.log('private').filter((line) => line.startsWith(`${address} `) && line.includes('" 200 '));
  for (const image of ['pause', 'hello']) expect.soft(served.join('\n')).toContain(`/v2/k8s/${image}/manifests/`);
});

test('neither trivet nor a host has sent a request elsewhere', async () => {
  await runningCluster();
  // Host names, names of the cluster, and Services before kube-proxy has written its rules.
  const internal = /^elsewhere ([\w-]*|\S+\.local|10\.96\.\S+) from /;
  const elsewhere = () => servers.log('mirror').filter((line) => line.startsWith('elsewhere ') && !internal.test(line));
  expect.soft(elsewhere()).toEqual([]);
  // Such requests would have been recorded.
  await onHost(name, 'w1', 'curl -s -m 5 http://host.example.org/; curl -s -m 5 https://203.0.113.1/');
  await runInLab(name, ['curl', '-s', '-m', '5', '--noproxy', '*', 'https://203.0.113.2/']);
  for (const target of ['host.example.org', '203.0.113.1:443', '203.0.113.2:443']) expect.soft(elsewhere().join('\n')).toContain(target);
});

test('stacked etcd: a backup is verified while etcd is down, and restored', async () => {
  await runningCluster();
  await backUpAndRestore('m1', 'systemctl stop kubelet; pkill -KILL -x etcd; rm -rf /var/lib/etcd/member');
});

test('etcd on its own host: a backup is verified while etcd is down, and restored', async () => {
  await runningCluster();
  await trivetOk('reset', '-y', '-f', file);
  writeFileSync(file, readFileSync(file, 'utf8').replace(/\[ ?worker ?\]/, '[etcd]'));
  setKey('etcd', { topology: 'external' });
  await trivetOk('up', '-y', '-f', file);
  await backUpAndRestore('w1', 'systemctl stop trivet-etcd; rm -rf /var/lib/trivet-etcd/member');
});

async function backUpAndRestore(member: string, destroy: string): Promise<void> {
  const uid = await outputOf(name, 'm1', `${kubectl} create configmap kept -o jsonpath={.metadata.uid}`);
  await trivetOk('backup', 'now', '-f', file);
  await outputOf(name, member, destroy);
  await trivetOk('backup', 'verify', '-f', file);
  await trivetOk('restore', '-y', '-f', file);
  expect(await outputOf(name, 'm1', `${kubectl} get configmap kept -o jsonpath={.metadata.uid}`)).toBe(uid);
}

/** Runs ./trivet in the lab's network, with a cache of its own and without proxies. Throws with its output if it fails. */
async function trivetOk(...args: readonly string[]): Promise<string> {
  const env = {
    ...servers.env,
    ...Object.fromEntries(Object.keys(process.env).flatMap((key) => (/_proxy$/i.test(key) ? [[key, undefined]] : []))),
    XDG_CACHE_HOME: dirname(cache),
    GOCACHE: process.env.GOCACHE ?? join(dirname(cacheDirectory()), 'go-build'),
    REGISTRY_AUTH_FILE: authFile,
    SSL_CERT_FILE: servers.privateRegistry.caFile,
  };
  const onLine = (line: string) => void process.stderr.write(`${line}\n`);
  const { code, stdout, stderr } = await runInLab(name, [join(packageRoot(), 'trivet'), ...args], { env, onLine, timeoutSeconds: 600 });
  if (code !== 0) throw new Error(`trivet ${args.join(' ')} ended with ${code}:\n${(stdout + stderr).slice(-3000)}`);
  return stdout;
}

/** Starts this version of the test application on w1, and requests its page from m1. Throws with the pod's events if it does not start. */
async function answerOfNewPod(version: string): Promise<string> {
  const pod = `hello-${version}`;
  await outputOf(name, 'm1', `${kubectl} run ${pod} --image=trivet.dev/hello:${version} --overrides='{"spec":{"nodeName":"w1"}}'`);
  const ready = await onHost(name, 'm1', `${kubectl} wait --for=condition=Ready pod/${pod} --timeout=90s`);
  if (ready.code !== 0) throw new Error(await outputOf(name, 'm1', `${kubectl} describe pod ${pod}`));
  const address = await outputOf(name, 'm1', `${kubectl} get pod ${pod} -o jsonpath={.status.podIP}`);
  return outputOf(name, 'm1', `curl -sS -m 5 --retry 4 --retry-all-errors http://${address}:8080/`);
}

function setKey(key: string, value: unknown): void {
  const text = withKey(readFileSync(file, 'utf8'), key, value);
  if (text === undefined) throw new Error(`cannot set spec.${key} in ${file}`);
  writeFileSync(file, text);
}

/** Later calls get the result or the error of the first. */
function once<T>(work: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => {
    result ??= work();
    return result;
  };
}
