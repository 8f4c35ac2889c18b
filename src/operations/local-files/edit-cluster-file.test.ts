import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { clusterFile } from '../../../test/fake-host/rehearsal.ts';
import { clusterFileOf } from '../../cli/cluster-options.ts';
import { runLocal } from '../../local/run-local.ts';
import { withoutHosts } from '../../spec/edit-hosts.ts';
import { planFileChange, withFileChange, writeFileChange } from './edit-cluster-file.ts';

const text = clusterFile({ masters: 3, workers: 1 });
let directory = '';
let path = '';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-edit-'));
  path = join(directory, 'cluster.yaml');
  writeFileSync(path, text);
});
afterEach(() => rmSync(directory, { recursive: true }));

test('planFileChange and writeFileChange: keep the mode and a symbolic link, and accept an even number of control-plane nodes', async () => {
  chmodSync(path, 0o600);
  const link = join(directory, 'link.yaml');
  symlinkSync(path, link);
  const change = await planFileChange(link, 'without m3', (before) => withoutHosts(before, ['m3']));
  expect(readFileSync(path, 'utf8')).toBe(text);
  expect(change && (await writeFileChange(change))).toBe(true);
  expect(readFileSync(path, 'utf8')).toBe(text.replace(/.*name: m3.*\n/, ''));
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test('writeFileChange: does not overwrite what the operator has changed since', async () => {
  const change = await planFileChange(path, 'without m3', (before) => withoutHosts(before, ['m3']));
  writeFileSync(path, `${text}# new\n`);
  expect(change && (await writeFileChange(change))).toBe(false);
  expect(readFileSync(path, 'utf8')).toBe(`${text}# new\n`);
});

test('planFileChange: refuses a result that is not a valid cluster file', async () => {
  writeFileSync(path, text.replace('spec:\n', 'spec:\n  dns: { on: workers }\n'));
  await expect(planFileChange(path, 'without w1', (before) => withoutHosts(before, ['w1']))).rejects.toMatchObject({
    code: 'CLUSTER_FILE',
    message: expect.stringContaining('without w1'),
  });
});

test.each([
  ['before it changes a host', false, text],
  ['later', true, text.replace(/.*name: m3.*\n/, '')],
])('withFileChange: a command that fails %s', async (_, changesHosts, expected) => {
  const change = await planFileChange(path, 'without m3', (before) => withoutHosts(before, ['m3']));
  if (change === undefined) throw new Error('no change');
  // Any error: a lost connection, no quorum, or Ctrl-C at the question.
  const failing = withFileChange(change, false, async ({ starts }) => {
    if (changesHosts) starts?.();
    throw new Error('Aborted with Ctrl+C');
  });
  await expect(failing).rejects.toThrow('Aborted');
  expect(readFileSync(path, 'utf8')).toBe(expected);
});

test('withFileChange: a dry run gets the text, and the file never changes', async () => {
  const seen: unknown[] = [];
  await withFileChange({ path, before: text, after: 'new' }, true, async (options) => void seen.push(options, readFileSync(path, 'utf8')));
  expect(seen).toEqual([{ fileText: 'new' }, text]);
});

test('clusterFileOf: none if the cluster is given by flags', () => {
  expect([clusterFileOf({}), clusterFileOf({ file: 'a.yaml' }), clusterFileOf({ master: ['192.0.2.11'] })]).toEqual([
    'cluster.yaml',
    'a.yaml',
    undefined,
  ]);
});

test.each<[string, (content: string) => Buffer]>([
  ['UTF-8 with a BOM', (content) => Buffer.from(`\ufeff# 生产 💡\n${content}`)],
  ['UTF-16LE', (content) => Buffer.from(`\ufeff# 生产\n${content}`, 'utf16le')],
  ['UTF-16BE', (content) => Buffer.from(`\ufeff${content}`, 'utf16le').swap16()],
])('writeFileChange: keeps %s, and a draft beside the file', async (_, saved) => {
  writeFileSync(path, saved(text));
  writeFileSync(`${path}.new`, 'draft');
  const change = await planFileChange(path, 'without m3', (before) => withoutHosts(before, ['m3']));
  expect(change && (await writeFileChange(change))).toBe(true);
  expect(readFileSync(path)).toEqual(saved(text.replace(/.*name: m3.*\n/, '')));
  expect(readFileSync(`${path}.new`, 'utf8')).toBe('draft');
});

test('writeFileChange: leaves a file with a comment in GBK as it is, and names the lines to change', async () => {
  const saved = Buffer.from(`# \xc9\xfa\xb2\xfa\n${text}`, 'latin1');
  writeFileSync(path, saved);
  const change = await planFileChange(path, 'without m3', (before) => withoutHosts(before, ['m3']));
  expect(change?.unwritable?.findings).toEqual([expect.stringMatching(/^delete: .*name: m3/)]);
  expect(change && (await writeFileChange(change))).toBe(false);
  expect(readFileSync(path)).toEqual(saved);
});

test('writeFileChange: changes a file whose line ends are a lone CR', async () => {
  writeFileSync(path, text.replaceAll('\n', '\r'));
  const change = await planFileChange(path, 'without m3', (before) => withoutHosts(before, ['m3']));
  expect(change && (await writeFileChange(change))).toBe(true);
  expect(readFileSync(path, 'utf8')).toBe(text.replace(/.*name: m3.*\n/, ''));
});

test('in a directory without write access, a command that needs the change names the directory, and others go on', async () => {
  const locked = mkdtempSync('/tmp/trivet-locked-');
  onTestFinished(() => {
    chmodSync(locked, 0o700);
    rmSync(locked, { recursive: true });
  });
  const file = join(locked, 'cluster.yaml');
  writeFileSync(file, text, { mode: 0o644 });
  chmodSync(locked, 0o555);
  // Root may write anywhere.
  const script = `
    const { planFileChange, withFileChange, writeFileChange } = await import(${JSON.stringify(join(import.meta.dirname, 'edit-cluster-file.ts'))});
    if (process.getuid() === 0) process.setuid(65534);
    const change = await planFileChange(process.argv[1], 'with a comment', (text) => text + '# new');
    const { code, message } = await withFileChange(change, false, async () => process.exit(1)).catch((error) => error);
    console.log(JSON.stringify([change.unwritable.code, code, message, await writeFileChange(change)]));`;
  const { stdout } = await runLocal([process.execPath, '--input-type=module', '-e', script, file]);
  expect(JSON.parse(stdout)).toEqual([
    'CLUSTER_FILE',
    'CLUSTER_FILE',
    expect.stringContaining(`directory ${locked}: permission denied`),
    false,
  ]);
});

test('withFileChange: runs nothing if the operator has changed the file meanwhile', async () => {
  const running = withFileChange({ path, before: 'other', after: 'new' }, false, async () => expect.unreachable());
  await expect(running).rejects.toThrow('has changed meanwhile');
});
