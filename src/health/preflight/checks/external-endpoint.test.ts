import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../../model/cluster.ts';
import type { EndpointSeen } from '../endpoint-seen.ts';
import { healthySurvey, testCluster } from '../healthy-survey.ts';
import { enoughTries } from '../judge-endpoint.ts';
import { externalEndpoint } from './external-endpoint.ts';

const cluster: Cluster = {
  ...testCluster,
  scheme: { ...testCluster.scheme, variant: 'external', address: { kind: 'user' }, vipHosts: () => [] },
};
const digests: Readonly<Record<string, string>> = { m1: '1'.repeat(64), m2: '2'.repeat(64), m3: '3'.repeat(64) };
const refused: EndpointSeen = { outcome: 'refused', tries: 0, certificates: new Map() };

/** Every host sees the same endpoint; the apiservers in `serving` serve. */
function survey(endpoint: EndpointSeen, serving: readonly string[], on: Cluster = cluster) {
  return healthySurvey(
    Object.fromEntries(
      on.hosts.map(({ name }) => [
        name,
        {
          endpoint,
          built: {
            scheme: undefined,
            server: undefined,
            bindAddress: undefined,
            certificate: serving.includes(name) ? { sha256: digests[name] ?? '', names: [] } : undefined,
            serves: serving.includes(name),
          },
        },
      ]),
    ),
    on,
  );
}

const reached = (...masters: readonly string[]): EndpointSeen => ({
  outcome: 'open',
  tries: masters.length,
  certificates: new Map(masters.map((name) => [digests[name] ?? 'f'.repeat(64), 1])),
});

describe('externalEndpoint', () => {
  test('before there is a cluster, the endpoint may refuse or drop connections, and silence is a warning', () => {
    expect(externalEndpoint(survey(refused, []))).toEqual([]);
    expect(externalEndpoint(survey({ ...reached(), tries: 4 }, []))).toEqual([]);
    const findings = externalEndpoint(survey({ ...refused, outcome: 'silent' }, []));
    expect(findings).toHaveLength(4);
    expect(findings[0]).toMatchObject({
      severity: 'warning',
      host: 'm1',
      check: 'endpoint',
      message: expect.stringContaining('does not answer'),
    });
  });

  test('silence is an error once an apiserver serves, and a name without an address always', () => {
    expect(externalEndpoint(survey({ ...refused, outcome: 'silent' }, ['m1']))[0]).toMatchObject({ severity: 'error' });
    expect(externalEndpoint(survey({ ...refused, outcome: 'unresolved' }, []))[0]).toMatchObject({
      severity: 'error',
      message: expect.stringContaining('cannot be resolved'),
    });
  });

  test('before there is a cluster, any certificate is an unknown one', () => {
    expect(externalEndpoint(survey(reached('stranger'), []))).toMatchObject([
      {},
      {},
      {},
      { message: expect.stringContaining('no apiserver of this cluster has') },
    ]);
  });

  test('the endpoint must reach every apiserver that serves', () => {
    expect(externalEndpoint(survey(reached('m1', 'm2', 'm3'), ['m1', 'm2', 'm3']))).toEqual([]);
    expect(externalEndpoint(survey(reached('m1'), ['m1']))).toEqual([]);
    expect(externalEndpoint(survey(reached('m1', 'm2'), ['m1', 'm2', 'm3']))).toMatchObject([
      {
        severity: 'error',
        message: 'the endpoint 192.0.2.100:6443 did not reach m3 in 8 connections from 4 hosts, although its apiserver serves',
      },
    ]);
  });

  test('refused or dropped connections are errors while apiservers serve', () => {
    for (const seen of [refused, { ...reached(), tries: 4 }]) expect(externalEndpoint(survey(seen, ['m1']))).toHaveLength(4);
  });

  test('occasional failures are a warning', () => {
    const findings = externalEndpoint(survey({ ...reached('m1', 'm2', 'm3'), tries: 4 }, ['m1', 'm2', 'm3']));
    expect(findings[0]).toMatchObject({ severity: 'warning', message: '1 of 4 new connections to the endpoint failed' });
  });

  test('an apiserver that was not reached is only a warning if connections failed', () => {
    const findings = externalEndpoint(survey({ ...reached('m1', 'm2'), tries: 4 }, ['m1', 'm2', 'm3']));
    expect(findings.map(({ severity }) => severity)).toEqual(findings.map(() => 'warning'));
    expect(findings[0]?.message).toContain('did not reach m3');
  });

  test('ignorePreflightErrors: ExternalEndpoint makes it a warning; other schemes are not checked', () => {
    const ignoring = { ...cluster, kubernetes: { ...cluster.kubernetes, ignorePreflightErrors: ['ExternalEndpoint'] } };
    expect(externalEndpoint(survey(reached('m1'), ['m1', 'm2'], ignoring))).toMatchObject([{ severity: 'warning' }]);
    expect(externalEndpoint(survey({ ...refused, outcome: 'silent' }, [], testCluster))).toEqual([]);
  });
});

test('enoughTries: three apiservers, four nodes', () => {
  // One in a million: 3 · (2/3)^37.
  expect(enoughTries(cluster)).toBe(10);
  expect(3 * (2 / 3) ** (4 * enoughTries(cluster))).toBeLessThan(1e-6);
});
