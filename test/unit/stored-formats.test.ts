/**
 * What a release has stored opens whole, and what a later one stores is named as such. The samples in test/releases were written by those
 * releases, and never change. Those of recordings and of the first receipts are in src/drill/testdata and src/operations/reset/testdata.
 */

import { createReadStream, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { addonRecords } from '../../src/addons/records.ts';
import { unpackClusterFile } from '../../src/archive/packed-cluster-file.ts';
import { changesOfSegment } from '../../src/archive/segment.ts';
import { readBackupKey, readSeal } from '../../src/archive/storage/keys.ts';
import { allFolders, decrypterFor, getSealed, listSealed } from '../../src/archive/storage/sealed-files.ts';
import { parseManifest } from '../../src/bundle/parse-manifest.ts';
import { verifyBundle } from '../../src/bundle/verify-bundle.ts';
import { readChanges } from '../../src/care/dataplane/host-changes.ts';
import { stateFile } from '../../src/care/state-file.ts';
import { forwarderSettings } from '../../src/cli/kubeconfig/forwarder-files.ts';
import { revokedIds } from '../../src/components/access/grants.ts';
import { describeBackup, readBackup } from '../../src/components/backup/read-backup.ts';
import { restoreState } from '../../src/components/backup/restore-record.ts';
import { noteKey, noteOn } from '../../src/components/drain/workloads.ts';
import { leftEndpoint, moveRecord } from '../../src/components/endpoint-move/move-record.ts';
import { clusterTraces } from '../../src/components/host/cluster-traces.ts';
import { absenceOf } from '../../src/components/host/maintenance-record.ts';
import { keysIn } from '../../src/components/kubeadm/security/key-file.ts';
import { upgradeRecord } from '../../src/components/kubeadm/upgrade-record.ts';
import { parseStoredSettings } from '../../src/components/settings/cluster-settings.ts';
import { settingsOnHost } from '../../src/components/settings/settings-steps.ts';
import { parseReceipt } from '../../src/engine/receipt.ts';
import { savedInventory } from '../../src/lab/fill/inventory.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { readLabFile } from '../../src/lab/lab-file.ts';
import { recordText } from '../../src/model/stored-format.ts';
import { parseClusterFile } from '../../src/spec/parse-cluster-file.ts';
import { readSpec } from '../../src/spec/read-spec.ts';
import { renderClusterFile } from '../../src/spec/render-cluster-file.ts';
import { bind, clusterFile, specOf } from '../fake-host/rehearsal.ts';

const releases = join(import.meta.dirname, '../releases');
const scratch = mkdtempSync(join(tmpdir(), 'trivet-stored-'));
const newer = { code: 'NEWER_FORMAT', message: expect.stringContaining('a newer trivet') };

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(scratch, { recursive: true });
});

/** Throws if there is none. */
function samples(pattern: string): readonly string[] {
  const found = globSync(`*/stored/${pattern}`, { cwd: releases });
  expect(found, pattern).not.toEqual([]);
  return found;
}

const textOf = (sample: string) => readFileSync(join(releases, sample), 'utf8');
const later = (text: string) => JSON.stringify({ ...JSON.parse(text), formatVersion: 9 });

test.each(samples('*.yaml'))('the cluster file %s', (sample) => {
  const read = (text: string) => parseClusterFile(text, { path: sample, directory: '/', home: '/root' });
  const result = read(textOf(sample));
  if (result.kind !== 'ok') return expect.fail(JSON.stringify(result.problems));
  const { metadata, spec } = parse(textOf(sample).replaceAll('~/', '/root/'));
  expect(parse(renderClusterFile(result.spec, { full: true }))).toMatchObject({ metadata, spec: { hosts: spec.hosts } });
  expect(read(textOf(sample).replace('trivet.dev/v1alpha1', 'trivet.dev/v1beta1'))).toMatchObject({
    problems: [{ message: 'the format of a newer trivet' }],
  });
});

test.each(samples('bundle'))('the bundle %s', async (sample) => {
  const text = textOf(join(sample, 'manifest.json'));
  const { files, versions = [JSON.parse(text)] } = JSON.parse(text);
  vi.stubEnv('XDG_CACHE_HOME', scratch);
  const contents = await verifyBundle(join(releases, sample));
  for (const [index, version] of versions.entries()) {
    const own = files.filter((file: { versions?: string[] }) => file.versions?.includes(version.kubernetesVersion) ?? true);
    expect(contents.versions[index]).toMatchObject({
      ...version,
      files: own.map(({ versions: _, ...file }: { versions?: string[] }) => file),
    });
  }
  expect(parseManifest(later(text))).toEqual({ problems: [expect.stringContaining('a newer trivet')] });
});

test.each(samples('mixed-manifest.json'))('the manifest %s', (sample) => {
  expect(parseManifest(textOf(sample))).not.toHaveProperty('problems');
  const read = JSON.stringify(parseManifest(textOf(sample)));
  for (const [path] of textOf(sample).matchAll(/"[^"]*(binaries|images)\/[^"]+"/g)) expect(read).toContain(path);
});

test.each([
  ['upgrade.json', upgradeRecord],
  ['endpoint-move.json', moveRecord],
  ['left-endpoint.json', leftEndpoint],
])('the record %s', (name, fact) => {
  const read = (stdout: string) => fact.parse({ code: 0, stdout, stderr: '' });
  for (const text of samples(name).map(textOf)) {
    expect([read(text), read(recordText(JSON.parse(text)))]).toEqual([JSON.parse(text), JSON.parse(text)]);
    expect(() => read(later(text))).toThrow(expect.objectContaining(newer));
  }
});

test.each(samples('receipt.ndjson'))('the receipt %s', (sample) => {
  const lines = textOf(sample).trimEnd().split('\n');
  expect(parseReceipt(textOf(sample))).toEqual(lines.map((line) => ({ ...JSON.parse(line), formatVersion: undefined })));
  expect(() => parseReceipt(lines.map(later).join('\n'))).toThrow(expect.objectContaining(newer));
});

// Its etcd.db has the size of the snapshot, but not its content, which has keys.
test.each(samples('backup.tar.gz'))('the backup %s', async (sample) => {
  const archive = gunzipSync(readFileSync(join(releases, sample))).toString('latin1');
  const { manifest, files } = await readBackup(join(releases, sample));
  expect(manifest).toEqual(JSON.parse(/\{"formatVersion":1.*\}/.exec(archive)?.[0] ?? ''));
  expect(files).toContain('etc/kubernetes/pki/ca.key');
  const path = join(scratch, 'later.tar.gz');
  writeFileSync(path, gzipSync(Buffer.from(archive.replace('"formatVersion":1', '"formatVersion":9'), 'latin1')));
  for (const read of [readBackup, describeBackup]) await expect(read(path)).rejects.toMatchObject(newer);
});

test.each(samples('lab.json'))('the lab %s', async (sample) => {
  vi.stubEnv('XDG_STATE_HOME', scratch);
  const { labFile } = labDirectories('old');
  mkdirSync(dirname(labFile), { recursive: true });
  writeFileSync(labFile, textOf(sample));
  expect(await readLabFile('old')).toMatchObject(JSON.parse(textOf(sample)));
  writeFileSync(labFile, later(textOf(sample)));
  await expect(readLabFile('old')).rejects.toMatchObject(newer);
});

test.each(samples('members-*.json'))("care's state %s", async (sample) => {
  const log = vi.fn();
  const file = stateFile({ directory: scratch, service: { ip: '10.103.97.2', port: 6443, family: 4 }, log, now: Date.now });
  writeFileSync(file.path, textOf(sample));
  expect((await file.read())?.members.map(({ ip, port }) => `${ip}:${port}`)).toEqual(JSON.parse(textOf(sample)).members);
  writeFileSync(file.path, JSON.stringify({ ...JSON.parse(textOf(sample)), version: 9 }));
  expect([await file.read(), log.mock.lastCall?.[1]]).toEqual([undefined, expect.stringContaining('a newer trivet')]);
});

const asRecord = (text: string) => ({ code: 0, stdout: `==section record\n${text}\n`, stderr: '' });

function store(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

const readers: Record<string, (text: string) => unknown> = {
  'restore.json': (text) => restoreState(undefined).parse(asRecord(text)).record,
  'settings.json': (text) => {
    const metadata = { name: 'kubeadm-config', annotations: { 'trivet.dev/settings': text } };
    return parseStoredSettings(`${JSON.stringify({ items: [{ metadata }] })}\n`).given;
  },
  'inventory.json': (text) => {
    vi.stubEnv('XDG_STATE_HOME', scratch);
    store(join(labDirectories('old').directory, 'inventory.json'), text);
    return savedInventory('old');
  },
  '*.changes.json': (text) => {
    for (const sample of samples('*.changes.json')) store(join(scratch, basename(sample)), text);
    return readChanges(scratch, { ip: '10.103.97.2', port: 6443, family: 4 });
  },
};

test.each(Object.entries(readers))('the record %s', async (name, read) => {
  for (const text of samples(name).map(textOf)) {
    expect(await read(text)).toEqual(JSON.parse(text));
    await expect(async () => read(later(text))).rejects.toMatchObject(newer);
  }
});

test.each(samples('settings.json'))('a host keeps a list of %s', (sample) => {
  const read = (text: string) => settingsOnHost({ name: 'kubelet', files: [] }).parse(asRecord(text)).recorded;
  expect(read(`[${textOf(sample)}]`)).toEqual([JSON.parse(textOf(sample))]);
  expect(() => read(later('{}'))).toThrow(expect.objectContaining(newer));
});

test.each(samples('addon.json'))('the record of an add-on, %s', (sample) => {
  const read = (record: string) =>
    addonRecords.parse({ code: 0, stdout: `${JSON.stringify({ items: [{ data: { record } }] })}\n==list listed\n`, stderr: '' });
  expect({ formatVersion: 1, ...read(textOf(sample))[0] }).toEqual(JSON.parse(textOf(sample)));
  expect(() => read(later(textOf(sample)))).toThrow(expect.objectContaining(newer));
});

test.each(samples('manifest.json'))('the manifest %s', (sample) => {
  expect(parseManifest(textOf(sample))).toMatchObject({ contents: { files: JSON.parse(textOf(sample)).files } });
});

test.each(samples('maintenance.json'))('the record of a host that is out of service, %s', (sample) => {
  expect(absenceOf(textOf(sample))).toBe('rebooting');
  expect(() => absenceOf(later(textOf(sample)))).toThrow(expect.objectContaining(newer));
});

test.each(samples('workloads.json'))('the note of the workloads of a node, %s', (sample) => {
  const read = (text: string) => noteOn({ metadata: { name: 'w1', annotations: { [noteKey]: text } }, spec: {} });
  expect(read(textOf(sample))).toEqual(JSON.parse(textOf(sample)));
  expect(() => read(later(textOf(sample)))).toThrow(expect.objectContaining(newer));
});

test.each(samples('secret-keys.txt'))('the keys of the Secrets, %s', (sample) => {
  expect(keysIn(textOf(sample))?.map(({ name }) => name)).toEqual(textOf(sample).match(/key\d+-\w+/g));
});

test.each(samples('revoked-access'))('the revoked kubeconfigs, %s, on a control-plane node and on a worker', async (sample) => {
  const cluster = bind(specOf(clusterFile({ masters: 1, workers: 1 })), undefined);
  for (const kept of ['m1 /var/lib/trivet-backup/revoked-access', 'w1 /var/lib/trivet/revoked-access']) {
    const ids = await revokedIds(cluster, async (host, { argv, parse }) =>
      parse({ code: 0, stdout: `${host.name} ${argv.at(-1)}` === kept ? textOf(sample) : '', stderr: '' }),
    );
    expect(ids).toEqual(textOf(sample).trimEnd().split('\n'));
  }
});

test.each(samples('forwarder'))("the settings of kubectl's %s", async (sample) => {
  expect({ formatVersion: 1, ...(await forwarderSettings(join(releases, sample))) }).toEqual(JSON.parse(textOf(`${sample}/settings.json`)));
});

test.each(samples('cluster-id'))("the cluster's id, %s", (sample) => {
  const stdout = `\n==section ca\n${textOf(sample)}${'0'.repeat(64)}  ca.crt`;
  expect(clusterTraces.parse({ code: 0, stdout, stderr: '' }).caSha256).toBe(textOf(sample).slice(0, 64));
});

test.each(samples('storage'))('the archive and the cluster file in %s', async (sample) => {
  const root = join(releases, sample);
  const list = async (folder: string) =>
    globSync('*', { cwd: join(root, folder) }).map((name) => ({ name, size: statSync(join(root, folder, name)).size }));
  const store = { url: root, list, get: async (path: string) => createReadStream(join(root, path)), put: vi.fn(), remove: vi.fn() };
  const key = await readBackupKey(join(root, 'sample-key.txt'));
  expect((await readSeal(join(root, 'sample-seal.txt'))).id).toBe(key.id);
  const [files = Buffer.of(), segment = Buffer.of()] = await Promise.all(
    (await listSealed(store, allFolders, {})).map((file) => buffer(getSealed(store, key, file))),
  );
  expect(changesOfSegment(segment).map((change) => ({ ...change, value: change.value && Buffer.from(change.value).toString() }))).toEqual([
    { at: 1.8e12, revision: 8, key: '/a', value: 'one', lease: 5n },
    { at: 1.8e12, revision: 9, key: '/a', value: undefined, lease: 0n },
  ]);
  unpackClusterFile(await decrypterFor(key).decrypt(files, 'text'), scratch);
  expect(await readSpec(join(scratch, 'cluster.yaml'), {})).toMatchObject({ kind: 'ok' });
});
