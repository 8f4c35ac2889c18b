/** Each host gets its own part of a bundle for two architectures. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { imageProblems } from '../../../src/addons/install/image-problems.ts';
import { mergeBundles } from '../../../src/bundle/merge-bundles.ts';
import { openBundle } from '../../../src/bundle/open-bundle.ts';
import { sampleManifest, writeSampleBundle } from '../../../src/bundle/sample-bundle.ts';
import { binaries } from '../../../src/components/binaries/binaries.ts';
import { foundersImages, images } from '../../../src/components/containerd/images.ts';
import { packages } from '../../../src/components/packages/packages.ts';
import { upgradeSoftware } from '../../../src/components/upgrade/upgrade-software.ts';
import { type Architecture, type Bundle, partsOf } from '../../../src/model/bundle.ts';
import type { ReadFact } from '../../../src/model/fact.ts';
import { schemeOf } from '../../../src/schemes/schemes.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { bind, clusterFile, specOf } from '../../fake-host/rehearsal.ts';

const scratch = mkdtempSync(join(tmpdir(), 'trivet-mixed-'));
const whole = await fakeBundle(scratch, undefined, { containerd: '2.3.8', runc: '1.5.4', cni: '1.9.1', tools: 'tools-0123456789ab' });

function part(architecture: Architecture, more: string[] = []): Bundle {
  const files = whole.manifest.files.map((file) => ({
    ...file,
    path: `${architecture}/${file.path}`,
    ...(file.images && { images: [...file.images, ...more] }),
  }));
  return { ...whole, manifest: { ...whole.manifest, architecture, files } };
}

const bundle = { ...part('amd64', ['example.org/shop:1']), others: [part('arm64')] };
const spec = specOf(clusterFile({ masters: 3, workers: 1 }));
const cluster = { ...bind(spec, bundle), careExecutable: async (name: string) => ({ path: `/${name}/trivet`, sha256: '', bytes: 0 }) };
const isArm = (name: string) => name === 'm1' || name === 'w1';
const read: ReadFact = async ({ name }, fact) => {
  const stdout = fact.name === 'processor' && isArm(name) ? 'aarch64\n' : fact.name.startsWith('find-image') ? 'found amd64 s390x' : '';
  return fact.parse({ code: 0, stdout, stderr: '' });
};

test.each(cluster.hosts)('every upload to $name is for its processor, also in an upgrade', async (host) => {
  const care = schemeOf({ kind: 'local-care', backend: 'nft' });
  const phases = [packages, binaries, foundersImages, images, care, ...Object.values(upgradeSoftware([bundle]))];
  const steps = (await Promise.all(phases.map(({ plan }) => plan({ cluster, host, read })))).flat();
  const sources = steps.flatMap(({ action }) => (action.kind === 'upload' ? action.source : []));
  for (const name of ['tools.tar.gz', 'kube', 'runc', 'bridge', 'cluster.tar', 'trivet'])
    expect(sources.join('\n')).toMatch(new RegExp(`/${name}$`, 'm'));
  expect(sources.filter((source) => !source.includes(isArm(host.name) ? '/arm64/' : '/amd64/'))).toEqual([]);
});

test.each(['example.org/shop:1', 'example.org/in-a-registry:1'])('the plan names the nodes for which %s is not', async (image) => {
  expect(await imageProblems({ cluster, read, master: undefined }, { name: 'shop' }, [{ image, always: false }])).toMatchObject([
    { severity: 'warning', message: expect.stringMatching(/not for arm64, which m1.* w1 would need/) },
  ]);
});

test('bundles of both architectures merge into one, in any order, and again', async () => {
  vi.stubEnv('XDG_CACHE_HOME', scratch);
  for (const architecture of ['amd64', 'arm64'] as const)
    await writeSampleBundle(join(scratch, architecture), { ...sampleManifest(), architecture });
  const merge = async (...names: string[]) =>
    (
      await mergeBundles(
        names.map((name) => join(scratch, name)),
        { output: join(scratch, 'both.tar'), emit: () => undefined },
      )
    ).contents.digest;
  expect(await merge('arm64', 'amd64')).toBe(await merge('amd64', 'both.tar'));
  const parts = partsOf(await openBundle(join(scratch, 'both.tar')));
  expect(parts.map(({ manifest }) => `${manifest.architecture} ${manifest.files[0]?.path}`)).toEqual([
    'amd64 amd64/binaries/kube',
    'arm64 arm64/binaries/kube',
  ]);
  vi.unstubAllEnvs();
});
