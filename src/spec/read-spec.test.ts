import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readSpec } from './read-spec.ts';

async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'trivet-spec-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
}

test('readSpec: resolves relative paths from the file, not the working directory', async () => {
  const directory = await temporaryDirectory();
  const text = `
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata: { name: a }
spec:
  kubernetes: { version: v1.34.4 }
  bundle: bundle
  hosts: [{ name: m1, address: 192.0.2.11, roles: [master] }]
`;
  await writeFile(join(directory, 'cluster.yaml'), text);
  const result = await readSpec('cluster.yaml', { directory });
  expect(result.kind === 'ok' && result.spec.bundle).toBe(join(directory, 'bundle'));
});

test('readSpec: a missing file is a Failure that names the file and the next command', async () => {
  const directory = await temporaryDirectory();
  await expect(readSpec('cluster.yaml', { directory })).rejects.toMatchObject({
    code: 'CLUSTER_FILE_MISSING',
    message: 'cluster.yaml does not exist',
    remedy: expect.stringContaining('trivet init'),
  });
});

test('readSpec: a directory instead of a file is a Failure', async () => {
  const directory = await temporaryDirectory();
  await expect(readSpec('.', { directory })).rejects.toMatchObject({ code: 'CLUSTER_FILE_MISSING', message: '. is a directory' });
});

const plain = `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: shop # a\u00a0comment：any
spec:
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
`;

test.each([
  ['CR', Buffer.from(`# first\n${plain}`.replaceAll('\n', '\r'))],
  ['UTF-16', Buffer.from(`\uFEFF${plain.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['UTF-16 of the other byte order', Buffer.from(`\uFEFF${plain}`, 'utf16le').swap16()],
])('readSpec: reads a file with %s', async (_, bytes) => {
  const directory = await temporaryDirectory();
  await writeFile(join(directory, 'cluster.yaml'), bytes);
  expect(await readSpec('cluster.yaml', { directory })).toMatchObject({ spec: { name: 'shop', hosts: [{ address: '192.0.2.11' }] } });
});

test.each([
  ['kind: ', 'kind:\u00a0', 2, 6, 'U+00A0'],
  ['  name: shop', '\u00a0\u00a0name: shop', 4, 1, 'U+00A0'],
  ['- {', '-\u3000{', 7, 6, 'U+3000'],
  ['11,', '11\u200b,', 7, 38, 'U+200B'],
  ['kind: ', 'kind：', 2, 5, 'full-width colon'],
  ['shop', '“shop”', 4, 9, 'typographic quote'],
])('readSpec: %j typed as %j is named with its place', async (right, typed, line, column, cause) => {
  expect(await readSpec('cluster.yaml', { text: plain.replace(right, typed) })).toMatchObject({
    problems: expect.arrayContaining([expect.objectContaining({ line, column, message: expect.stringContaining(cause) })]),
  });
});

test.each(['a"b#', 'a!b', '$x', '{', '-x'])("readSpec: refuses the interface %s, which is syntax in keepalived's file", async (name) => {
  const text = `${plain.replace('m1,', `m1, interface: '${name}',`)}  scheme: {kind: vip-on-masters, interface: '${name}'}\n`;
  const result = await readSpec('cluster.yaml', { text });
  expect(result.kind === 'problems' && result.problems.filter(({ path }) => path.endsWith('.interface'))).toHaveLength(2);
});

test('readSpec: refuses GBK in a value, but not in a comment', async () => {
  const directory = await temporaryDirectory();
  await writeFile(join(directory, 'cluster.yaml'), Buffer.from('# \xc9\xfa\nrun: echo \xc9\xfa\n', 'latin1'));
  await expect(readSpec('cluster.yaml', { directory })).rejects.toThrow('line 2 of cluster.yaml is neither UTF-8 nor UTF-16');
});
