import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasCurl } from '../../test/parts/local-mirror.ts';
import { packTar } from './bundle-tar.ts';
import { chooseSources, type OriginChoice } from './choose-sources.ts';
import { sampleManifest, writeSampleBundle } from './sample-bundle.ts';

const scratch = mkdtempSync(join(tmpdir(), 'trivet-choose-'));
const compiled = join(scratch, 'compiled');
const official = join(scratch, 'official');

beforeAll(async () => {
  const manifest = sampleManifest();
  await writeSampleBundle(compiled, manifest);
  await packTar(compiled, `${compiled}.tar`);
  const files = manifest.files.flatMap((file) =>
    file.part === 'binary' ? (file.names ?? []).map((name) => ({ ...file, path: name, names: [name] })) : [file],
  );
  await writeSampleBundle(official, { ...manifest, files });
});
afterAll(() => rmSync(scratch, { recursive: true }));

async function chosen(choice: OriginChoice, output: string) {
  const messages: string[] = [];
  const emit = (event: { readonly kind: string; readonly message?: string }) => void messages.push(event.message ?? '');
  const sources = await chooseSources(choice, output, { emit, signal: undefined });
  return { origin: sources === undefined ? 'source' : 'release', messages };
}

describe('chooseSources', () => {
  test('--from decides', async () => {
    expect(await chosen({ from: 'source', mirror: 'daocloud' }, official)).toEqual({ origin: 'source', messages: [] });
    expect(await chosen({ from: 'release' }, compiled)).toEqual({ origin: 'release', messages: [] });
  });

  test('the origin of an existing bundle does not change by itself, and no server is asked', async () => {
    for (const output of [compiled, `${compiled}.tar`]) {
      expect(await chosen({}, output)).toEqual({ origin: 'source', messages: [expect.stringContaining('--from release')] });
    }
    expect(await chosen({}, official)).toEqual({ origin: 'release', messages: [] });
  });

  test('a mirror or registry is used without asking whether it responds: its errors say more', async () => {
    expect(await chosen({ mirror: 'http://127.0.0.1:1' }, join(scratch, 'new'))).toMatchObject({ origin: 'release' });
    expect(await chosen({ registry: 'http://127.0.0.1:1' }, join(scratch, 'new.tar'))).toMatchObject({ origin: 'release' });
  });

  test.skipIf(!hasCurl)('a new bundle is compiled if an official server does not respond', async () => {
    const before = process.env.https_proxy;
    // Nothing leaves this computer: curl connects to a proxy that does not exist.
    process.env.https_proxy = 'http://127.0.0.1:1';
    try {
      const { origin, messages } = await chosen({}, join(scratch, 'new'));
      expect(origin).toBe('source');
      expect(messages).toEqual([expect.stringMatching(/because dl\.k8s\.io, github\.com, registry\.k8s\.io cannot be reached/)]);
    } finally {
      if (before === undefined) delete process.env.https_proxy;
      else process.env.https_proxy = before;
    }
  });
});
