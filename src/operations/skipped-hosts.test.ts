import { describe, expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import type { Fact, ReadFact } from '../model/fact.ts';
import { Failure } from '../model/failure.ts';
import type { Host } from '../model/host.ts';
import { reset } from './reset/stages.ts';
import { skippedHosts } from './skipped-hosts.ts';
import { up } from './up/stages.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1 })), undefined);

interface Situation {
  readonly off?: readonly string[];
  readonly refusing?: readonly string[];
  /** Hosts without any Kubernetes component. */
  readonly bare?: readonly string[];
  /** Healthy etcd members; default: those on running hosts. */
  readonly healthy?: readonly string[];
}

function reading({ off = [], refusing = [], bare = [], healthy }: Situation): ReadFact {
  const members = ['m1', 'm2', 'm3'].map((name, index) => ({ ID: index + 1, name }));
  const answers = members.filter(({ name }) => healthy?.includes(name) ?? !off.includes(name));
  const statuses = answers.map(({ ID }) => ({ Status: { header: { member_id: ID } } }));
  return async <T>({ name }: Host, fact: Fact<T>): Promise<T> => {
    if (off.includes(name)) throw new Failure('CONNECTION_TIMEOUT', `${name} is off`, { host: name });
    if (refusing.includes(name)) throw new Failure('AUTHENTICATION', `${name} refuses the key`, { host: name });
    const stdout = fact.name.startsWith('etcd-members')
      ? `${JSON.stringify({ members })}\n${JSON.stringify(statuses)}\n`
      : bare.includes(name)
        ? ''
        : '/var/lib/trivet/completed\n';
    return fact.parse({ code: 0, stdout, stderr: '' });
  };
}

const names = (hosts: readonly Host[]) => hosts.map((host) => host.name);
const skippedIn = async (situation: Situation, operation = up) => {
  const { skipped, problems } = await skippedHosts(cluster, operation, reading(situation));
  return { skipped: names(skipped), problems: problems.map(({ check, message }) => `${check}: ${message}`) };
};

describe('skippedHosts', () => {
  test('skips any single control-plane node or worker that is off', async () => {
    for (const name of ['m1', 'm2', 'm3', 'w1']) expect(await skippedIn({ off: [name] })).toEqual({ skipped: [name], problems: [] });
  });

  test('skips no host in a new cluster, for an operation that needs every host, or if the host rejects the login', async () => {
    expect(await skippedIn({ off: ['m3'], bare: ['m1', 'm2', 'w1'] })).toEqual({ skipped: [], problems: [] });
    expect(await skippedIn({ off: ['m3'] }, reset)).toEqual({ skipped: [], problems: [] });
    expect(await skippedIn({ refusing: ['m3'] })).toEqual({ skipped: [], problems: [] });
  });

  test('reports two of three control-plane nodes that are off, and an etcd without quorum', async () => {
    expect((await skippedIn({ off: ['m1', 'm3'] })).problems).toEqual([
      'control-plane-majority: 1 of 3 control-plane nodes can be reached; 2 are needed',
      'etcd-quorum: 1 of 3 voting etcd members are healthy; the quorum is 2',
    ]);
    expect((await skippedIn({ off: ['w1'], healthy: ['m2'] })).problems).toEqual([
      'etcd-quorum: 1 of 3 voting etcd members are healthy; the quorum is 2',
    ]);
  });

  test('reports a control-plane node that would join while another one is off: they would not be peers', async () => {
    expect((await skippedIn({ off: ['m3'], bare: ['m2'] })).problems).toEqual([
      'joining-control-plane: m2 cannot join the control plane while m3 cannot be reached: its hosts must be configured as peers',
    ]);
    expect((await skippedIn({ off: ['w1'], bare: ['m2'] })).problems).toEqual([]);
    expect((await skippedIn({ off: ['m3'], bare: ['w1'] })).problems).toEqual([]);
  });

  test('names a way out that works: with two dead hosts, neither can be replaced while the other one is a member', async () => {
    const remedy = async (leaving: readonly string[]) => {
      const hosts = cluster.hosts.filter(({ name }) => leaving.includes(name));
      const target = { ...cluster, leaving: hosts.map((host) => ({ host, state: 'unreachable' as const, drainSeconds: 0 })) };
      return (await skippedHosts(target, up, reading({ off: ['m3'], bare: ['m2'] }))).problems[0]?.remedy;
    };
    expect(await remedy([])).toContain('trivet remove m3, or trivet replace m3 NAME=ADDRESS.');
    expect(await remedy(['m1'])).toContain('trivet remove m3.');
  });
});
