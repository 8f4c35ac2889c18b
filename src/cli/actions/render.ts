/** Implements trivet render: prints the files that up would write on one host. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { manifestName, parseManifest } from '../../bundle/parse-manifest.ts';
import type { Bundle } from '../../model/bundle.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { unknownHost } from '../../model/unknown-host.ts';
import { bindCluster } from '../../operations/local-files/bind-cluster.ts';
import { readControlPlaneFiles } from '../../operations/local-files/control-plane-files.ts';
import { readExtras } from '../../operations/local-files/read-extras.ts';
import { readRegistries } from '../../operations/local-files/read-registries.ts';
import { renderHost } from '../../operations/render/render-host.ts';
import { up } from '../../operations/up/stages.ts';
import { withoutBundleWarning } from '../../versions/versions.ts';
import { type ClusterOptions, readClusterSpec } from '../cluster-options.ts';
import { isForPrograms, type OutputFormat, printResult } from '../print-result.ts';
import { chooseFiles, renderText } from '../render-text.ts';
import { withCluster } from '../with-cluster.ts';

export interface RenderOptions extends ClusterOptions {
  /** A phase's name, or the path of one file. */
  readonly only?: string;
  readonly offline?: boolean;
  readonly output?: OutputFormat;
}

export async function render(hostName: string, options: RenderOptions): Promise<void> {
  if (options.offline) return renderOffline(hostName, options, '--offline: no host was contacted');
  try {
    await withCluster(options, { bundle: false }, ({ cluster, reader }) => show(hostName, options, cluster, reader(), undefined));
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'LAB_MISSING') throw error;
    await renderOffline(hostName, options, 'the lab is not running: no host was contacted');
  }
}

async function renderOffline(hostName: string, options: RenderOptions, why: string): Promise<void> {
  const spec = await readClusterSpec(options, (message) => process.stderr.write(`warning: ${message}\n`));
  for (const message of spec.bundle === undefined ? withoutBundleWarning(spec.kubernetes.version) : [])
    process.stderr.write(`warning: ${message}\n`);
  await show(hostName, options, await bindCluster({ ...spec, bundle: undefined }, () => undefined), undefined, why, spec.bundle);
}

async function show(
  hostName: string,
  options: RenderOptions,
  cluster: Cluster,
  read: ReadFact | undefined,
  why: string | undefined,
  bundle = cluster.bundle,
): Promise<void> {
  const host = cluster.hosts.find(({ name }) => name === hostName);
  if (host === undefined) throw unknownHost(hostName, `the cluster ${cluster.name}`, cluster.hosts);
  const rendered = await renderHost({
    operation: up,
    cluster: {
      ...cluster,
      openBundle: await manifestOf(bundle, cluster.kubernetes.version),
      careExecutable: async () => placeholderExecutable,
      controlPlaneFiles: await readControlPlaneFiles(cluster),
      extras: await readExtras(cluster),
      registries: await readRegistries(cluster),
    },
    host,
    readFact: read,
  });
  const files = chooseFiles(rendered.files, options.only);
  if (files.length === 0) {
    const phases = [...new Set(rendered.files.map(({ phase }) => phase))];
    throw new Failure('USAGE', `no file on ${hostName} matches ${options.only}`, {
      findings: rendered.files.map(({ path }) => path),
      remedy: `use one of these paths, or a phase: ${phases.join(', ')}`,
    });
  }
  const chosen = new Set(files.map(({ phase }) => phase));
  const shown = { ...rendered, files, assumptions: rendered.assumptions.filter(({ phase }) => chosen.has(phase)) };
  if (options.only?.startsWith('/') && !isForPrograms(options.output)) showOne(shown, why);
  else await printResult(options.output, { data: shown, text: () => renderText(shown, why) });
}

/** A placeholder, as only text files are shown. */
const placeholderExecutable = { path: '', sha256: '', bytes: 0 };

/** Prints only the content on standard output, so that it can be piped into a validator. */
function showOne(shown: Parameters<typeof renderText>[0], why: string | undefined): void {
  process.stderr.write(renderText({ ...shown, files: [] }, why));
  for (const { content } of shown.files) process.stdout.write(content);
}

/** Reads only the manifest, for the pause image. Returns undefined for a .tar file, and for a missing bundle or version. */
async function manifestOf(directory: string | undefined, version: string): Promise<Bundle | undefined> {
  if (directory === undefined) return undefined;
  const text = await readFile(join(directory, manifestName), 'utf8').catch(() => undefined);
  const parsed = text === undefined ? undefined : parseManifest(text);
  const versions = parsed === undefined || 'problems' in parsed ? [] : parsed.contents.versions;
  const manifest = versions.find(({ kubernetesVersion }) => kubernetesVersion === version);
  return manifest === undefined ? undefined : { directory, manifest, packageArchives: [] };
}
