import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { explainedKeys } from '../../spec/explain-key.ts';
import { explanation } from './explain.ts';

test.each([
  ['spec.kubernetes.version', /^spec\.kubernetes\.version: text\n\nKubernetes version\.\n\nDefault: v1/],
  ['spec.hosts[0].roles', /^spec\.hosts\.roles: list of text, required\n[\s\S]*Values: master, worker, etcd, lb\n/],
  ['podSubnet', /^spec\.network\.podSubnet: text/],
  ['address', /^There are several keys of this name:\n {2}spec\.hosts\.address /],
  ['spec.scheme.kind', /Values: local-care, vip-on-masters/],
  ['preflight', /^PREFLIGHT: Preflight found errors[\s\S]*cgroup-v1[\s\S]*trivet\splan[\s\S]*ignorePreflightErrors/],
  ['130', /^exit code 130: Interrupted/],
  ['trivet-vip-watch', /^trivet-vip-watch, a systemd unit: decides whether[\s\S]*journalctl -u trivet-vip-watch\n/],
  ['trivet-backup.timer', /journalctl -u trivet-backup\nWhile it is stopped: This host makes no more backups/],
  ['cgroup-v1', /^cgroup-v1, a check before a change: [\s\S]*unified_cgroup_hierarchy=1/],
  ['apiServer', /^apiServer is a field of Kubernetes' own configuration[\s\S]*docs\/settings\.md/],
  ['spec.kubernetes.kubeadm.clusterConfiguration.apiServer.extraArgs', /^extraArgs is a field/],
  ['swap', /^swap, a finding of doctor: [\s\S]*See it: /],
])('explain %s', (what, text) => expect(explanation(what)).toMatch(text));

test('explain: an unknown word gets a similar one', () => {
  expect(() => explanation('spec.shceme')).toThrow(/did you mean spec\.scheme\?/);
  expect(() => explanation('constructor')).toThrow(/neither a key/);
});

test('explain: knows each check that the sources name', () => {
  const root = join(import.meta.dirname, '..', '..');
  const sources = ['health', 'operations', 'components', 'cli']
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((path) => join(root, folder, path)))
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts') && !path.includes('/cli/care/'));
  const names = sources.flatMap((path) =>
    Array.from(
      readFileSync(path, 'utf8').matchAll(/\bcheck: '([a-z0-9-]+)'|\bproblem\(\s*'([a-z]+(?:-[a-z0-9]+)+)',/g),
      ([, one, other]) => one ?? other ?? '',
    ),
  );
  expect(names.length).toBeGreaterThan(50);
  const unknown = [...new Set(names)].filter((name) => {
    try {
      return explanation(name) === '';
    } catch {
      return true;
    }
  });
  expect(unknown).toEqual([]);
});

test('every key of the cluster file has a description', () =>
  expect(explainedKeys().flatMap(({ path, description }) => (description === '' ? [path] : []))).toEqual([]));
