import { expect, test } from 'vitest';
import { connectTo, fakeMachine } from '../../../test/fake-host/fake-machine.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { sampleManifest } from '../../bundle/sample-bundle.ts';
import { clusterTraces } from '../../components/host/cluster-traces.ts';
import { changedSince, lacksOnlyBundle, tracesOf, withoutConsequences } from './run-preflight.ts';

test('changedSince: detects that another operator has created a cluster on the same hosts, or upgrades it', async () => {
  const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
  const machines = cluster.hosts.map((host) =>
    fakeMachine({
      host,
      answers: [
        (argv, { files }) => {
          if (argv.join() !== clusterTraces.argv.join()) return undefined;
          const text = (path: string) => files.get(path)?.content ?? '';
          return {
            stdout: `\n==section cluster\n${text('/var/lib/trivet/cluster')}\n==section version\n${text('/var/lib/trivet/upgrade.json')}`,
          };
        },
      ],
    }),
  );
  const session = { connect: connectTo(...machines), signal: new AbortController().signal };
  const checked = { cluster, traces: await tracesOf(cluster, session) };
  expect(await changedSince(checked, session)).toBe(false);
  machines[0]?.put('/var/lib/trivet/upgrade.json', { content: '{"from":"v1.34.4","to":"v1.35.12"}' });
  expect(await changedSince(checked, session)).toBe(true);
  machines[0]?.files.delete('/var/lib/trivet/upgrade.json');
  expect(await changedSince(checked, session)).toBe(false);
  machines[1]?.put('/var/lib/trivet/cluster', { content: 'another-cluster\n' });
  expect(await changedSince(checked, session)).toBe(true);
});

test('lacksOnlyBundle: only if every error is a missing program, and there is no bundle', () => {
  const lacks = { severity: 'error', check: 'programs', host: 'm1', message: 'containerd: not installed', remedy: 'install it' } as const;
  expect(lacksOnlyBundle({ openBundle: undefined }, [lacks])).toBe(true);
  expect(lacksOnlyBundle({ openBundle: undefined }, [lacks, { ...lacks, check: 'swap' }])).toBe(false);
  expect(lacksOnlyBundle({ openBundle: undefined }, [])).toBe(false);
  const openBundle = { directory: '/bundle', manifest: sampleManifest(), packageArchives: [] };
  expect(lacksOnlyBundle({ openBundle }, [lacks])).toBe(false);
});

test('withoutConsequences: a host of another cluster has no other problems, whose remedies would damage that cluster', () => {
  const problem = (check: string, host?: string) =>
    ({ severity: 'error', check, message: '', remedy: '', ...(host === undefined ? {} : { host }) }) as const;
  const [foreign, other, vip] = [problem('foreign-cluster', 'm1'), problem('ports', 'm2'), problem('vip-taken')];
  expect(withoutConsequences([problem('ports', 'm1'), foreign, problem('vip-taken', 'm1'), other, vip])).toEqual([foreign, other, vip]);
});
