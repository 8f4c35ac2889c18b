/** Runs Helm on the operator's computer, to fetch, render and pack charts. It never contacts a cluster from here. */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { access, constants, mkdir, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { withoutTexts } from '../components/field-change.ts';
import { cacheDirectory } from '../local/directories.ts';
import { runsHere } from '../local/platform.ts';
import { runLocal } from '../local/run-local.ts';
import type { Addon } from '../model/addon.ts';
import { type Bundle, isHelm, partsOf } from '../model/bundle.ts';
import { Failure } from '../model/failure.ts';
import { Secret } from '../model/secret.ts';

/** Returns the path of the program. */
export type FindHelm = () => Promise<string>;

/** That of the bundle if this computer can run it, or else the operator's own. Throws ADDON without either. */
export async function findHelm(bundle: Bundle | undefined): Promise<string> {
  const here = partsOf(bundle).find(({ manifest }) => runsHere(manifest.architecture));
  const bundled = here?.manifest.files.filter(isHelm).map(({ path }) => join(here.directory, path)) ?? [];
  const pinned = bundled.find(existsSync);
  if (pinned !== undefined) return runnable(pinned);
  const isForeign = process.platform !== 'linux' || (bundle !== undefined && here === undefined);
  const remedy = isForeign
    ? 'that of a bundle does not run on this computer: install Helm, as with brew install helm'
    : 'add it to the bundle: trivet bundle create -f FILE --helm';
  // The one in /snap/bin is the program snap, which is of no use on a node.
  const folders = (process.env.PATH ?? '').split(delimiter).map((folder) => folder.replace(/\/snap\/bin$/, '/snap/helm/current'));
  const own = folders.map((folder) => join(folder, 'helm')).find(existsSync);
  if (own === undefined) throw new Failure('ADDON', 'a chart needs Helm, which is neither in the bundle nor on this computer', { remedy });
  const program = await runnable(own);
  const [, major, minor] = /v(\d+)\.(\d+)/.exec((await runLocal([program, 'version', '--short'], { timeoutSeconds: 30 })).stdout) ?? [];
  if (Number(major) * 100 + Number(minor) < 313)
    throw new Failure('ADDON', `a chart needs Helm 3.13 or later: the bundle has none, and ${own} is ${major}.${minor}`, { remedy });
  return program;
}

/** A bundle that was a tar, or is on a stick, has no executable files. */
export async function runnable(path: string): Promise<string> {
  if (
    await access(path, constants.X_OK).then(
      () => true,
      () => false,
    )
  )
    return path;
  const content = await readFile(path);
  return cached(`helm-${hash('sha256', content).slice(0, 16)}`, async () => content);
}

async function cached(name: string, make: () => Promise<Buffer>): Promise<string> {
  const path = join(cacheDirectory(), 'helm', name);
  if (existsSync(path)) return path;
  await mkdir(dirname(path), { recursive: true });
  await writeFile(`${path}.${process.pid}`, await make(), { mode: 0o700 });
  await rename(`${path}.${process.pid}`, path);
  return path;
}

/** Returns the path of the chart. One from a repository is fetched once, into the cache. */
export async function localChart({ chart = '', repository, version = '' }: Addon, helm: FindHelm): Promise<string> {
  if (repository === undefined) return chart;
  const source = repository.startsWith('oci://') ? [`${repository.replace(/\/$/, '')}/${chart}`] : [chart, '--repo', repository];
  const pull = ['pull', ...source, '--version', version];
  const remedy = `check its name and version. Or, where the repository can be reached: helm ${pull.join(' ')}; then name that file as chart, without repository and version`;
  return cached(`${hash('sha256', pull.join(' ')).slice(0, 16)}.tgz`, () =>
    archiveOf(helm, { args: pull, failure: 'the chart cannot be fetched', remedy }),
  );
}

export async function packedChart(chart: string, helm: FindHelm): Promise<Buffer> {
  if (!(await stat(chart)).isDirectory()) return readFile(chart);
  const call = { args: ['package', chart], failure: 'the chart cannot be packed', remedy: `helm lint ${chart}` };
  return archiveOf(helm, call);
}

interface HelmCall {
  readonly args: readonly string[];
  readonly stdin?: string;
  /** Helm quotes values in its errors, whole or in parts. */
  readonly secrets?: readonly string[];
  readonly failure: string;
  readonly remedy: string;
}

/** Returns standard output. Throws ADDON with Helm's reason. */
export async function runHelm(helm: FindHelm, { args, stdin = '', secrets = [], failure, remedy }: HelmCall): Promise<string> {
  const options = { stdin: new Secret(stdin), timeoutSeconds: 120, env: { KUBECONFIG: '/dev/null' } };
  const { code, stdout, stderr } = await runLocal([await helm(), ...args], options);
  if (code === 0) return stdout;
  const parts = secrets.flatMap((secret) => [secret, ...(secret.match(/\w{6,}/g) ?? [])]);
  const reason = withoutTexts(stderr.replace(/^.*?Error: |Use --debug flag.*/gs, ''), parts).replaceAll(/\s+/g, ' ');
  throw new Failure('ADDON', `${failure}: ${reason.trim().slice(0, 600)}`, { remedy });
}

async function archiveOf(helm: FindHelm, call: HelmCall): Promise<Buffer> {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-chart-'));
  try {
    await runHelm(helm, { ...call, args: [...call.args, '--destination', directory] });
    return await readFile(join(directory, (await readdir(directory))[0] ?? ''));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
