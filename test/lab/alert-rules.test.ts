/** promtool tests every alert, and parses every query of the Grafana dashboard. Needs no hosts. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { hostArchitecture } from '../../src/bundle/bundle-paths.ts';
import { withProgramRoot } from '../../src/bundle/program-root.ts';
import { packageRoot } from '../../src/local/package-root.ts';
import { emit } from './on-lab.ts';

const folder = join(packageRoot(), 'src/addons/monitoring');
const day = 86_400;

/** Constant series, each with a value for m1, m2 and m3. null: it is absent. */
type Series = Readonly<Record<string, readonly (number | null)[]>>;

const healthy: Series = {
  'up job="etcd"': [1, 1, 1],
  'etcd_server_has_leader job="etcd"': [1, 1, 1],
  etcd_mvcc_db_total_size_in_bytes: [79, 79, 79],
  etcd_server_quota_backend_bytes: [100, 100, 100],
  'up job="apiserver-health"': [1, 1, 1],
  'up job="scheduler"': [1, 1, 1],
  'leader_election_master_status job="scheduler"': [1, 0, 0],
  'up job="trivet",vip="true"': [1, 1, 1],
  trivet_endpoint_held: [1, 0, 0],
  trivet_endpoint_up: [1, 1, 1],
  trivet_kubelet_up: [1, 1, 1],
  trivet_certificate_expiry_timestamp_seconds: [31 * day, 31 * day, day],
  trivet_certificate_life_seconds: [365 * day, 3650 * day, 2 * day],
  trivet_backup_timestamp_seconds: [-6 * 3600, -day, -day],
  trivet_backup_interval_seconds: [6 * 3600],
};
const each = (change: (name: string, values: Series[string]) => Series[string]) =>
  Object.fromEntries(Object.entries(healthy).map(([name, values]) => [name, change(name, values)]));
const etcd = (...up: number[]) => ({ 'up job="etcd"': up, 'etcd_server_has_leader job="etcd"': up.map((one) => one || null) });

/** What differs from a healthy cluster, and all alerts that then fire. */
const cases: readonly (readonly [string, Series, ...string[]])[] = [
  ['healthy', {}],
  ['a single node', each((_, values) => values.slice(0, 1))],
  [
    'm3 is off',
    each((name, values) => [...values.slice(0, 2), name.startsWith('up ') ? 0 : null]),
    'NoFailureTolerated',
    'EtcdMemberDown',
    'ApiserverDown',
    'NodeDown',
  ],
  ['one of five members', etcd(1, 1, 1, 1, 0), 'EtcdMemberDown'],
  ['two of five members', etcd(1, 1, 1, 0, 0), 'EtcdMemberDown', 'NoFailureTolerated'],
  ['an isolated member', { 'etcd_server_has_leader job="etcd"': [1, 1, 0] }, 'NoFailureTolerated'],
  ['no leader', { 'etcd_server_has_leader job="etcd"': [0, 0, 0] }, 'EtcdHasNoLeader'],
  ['no member', etcd(0, 0, 0), 'EtcdMemberDown', 'EtcdHasNoLeader'],
  ['one apiserver is left', { 'up job="apiserver-health"': [1, 0, 0] }, 'ApiserverDown', 'NoFailureTolerated'],
  ['one load balancer is left', { 'up job="trivet",vip="true"': [1, 0] }, 'NodeDown', 'NoFailureTolerated'],
  ['a stopped kubelet', { trivet_kubelet_up: [1, 0, 1] }, 'NodeDown'],
  ['no scheduler leads', { 'leader_election_master_status job="scheduler"': [0, 0, 0] }, 'ControllerHasNoLeader'],
  ['a large database', { etcd_mvcc_db_total_size_in_bytes: [1, 81, 1] }, 'EtcdNearlyFull'],
  ['no holder', { trivet_endpoint_held: [0, 0, 0], trivet_endpoint_up: [0, 0, 0] }, 'EndpointHeldByNone', 'EndpointUnreachable'],
  ['a holder without metrics', { trivet_endpoint_held: [null, 0, 0] }],
  ['two holders', { trivet_endpoint_held: [1, 1, 0] }, 'EndpointHeldByTwo'],
  ['29 days are left', { trivet_certificate_expiry_timestamp_seconds: [29 * day] }, 'CertificatesEnding'],
  ['backups have stopped', { trivet_backup_timestamp_seconds: [-8 * 3600, -day] }, 'BackupTooOld'],
  ['backups are off', { trivet_backup_timestamp_seconds: [], trivet_backup_interval_seconds: [] }],
];

test('every rule has a case, and a trivet command as its remedy', () => {
  const { rules } = parse(readFileSync(join(folder, 'rules.yaml'), 'utf8')).groups[0];
  for (const { alert, annotations } of rules) {
    expect(cases.flat()).toContain(alert);
    expect(annotations.remedy).toMatch(/^trivet \w+/);
  }
});

test('exactly the expected alerts fire', async ({ onTestFinished }) => {
  const parts = mkdtempSync(join(tmpdir(), 'trivet-rules-'));
  onTestFinished(() => rmSync(parts, { recursive: true }));
  const tests = cases.map(([name, changes, ...alerts]) => ({
    name,
    input_series: Object.entries({ ...healthy, ...changes }).flatMap(([series, values]) => {
      const [metric, labels = ''] = series.split(' ');
      return values.flatMap((value, index) =>
        value === null
          ? []
          : [{ series: `${metric}{cluster="c",host="m${index + 1}",member="m${index + 1}",${labels}}`, values: `${value}x10` }],
      );
    }),
    promql_expr_test: [
      {
        expr: 'group by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: '8m',
        exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
      },
    ],
  }));
  const { panels } = JSON.parse(readFileSync(join(folder, 'grafana.json'), 'utf8'));
  const queries = panels.map(({ targets }: { targets: { expr: string }[] }) => ({ expr: targets[0]?.expr }));
  const path = join(parts, 'tests.json');
  writeFileSync(path, JSON.stringify({ rule_files: [join(folder, 'rules.yaml')], tests: [...tests, { promql_expr_test: queries }] }));
  const context = { parts, log: join(parts, 'log'), emit, signal: undefined };
  await withProgramRoot(context, { part: 'promtool', architecture: hostArchitecture(), packages: ['promtool'] }, async (root) => {
    expect(await root.run(root.program('promtool'), 'test', 'rules', path)).toContain('SUCCESS');
  });
});
