/** The contract of all schemes. The test of each scheme runs it with an example. */

import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { machine } from '../../src/components/host/host.ts';
import type { ReadFact } from '../../src/model/fact.ts';
import type { Host } from '../../src/model/host.ts';
import { type Operation, parallel } from '../../src/model/operation.ts';
import { reveal } from '../../src/model/secret.ts';
import type { FileAction, Step } from '../../src/model/step.ts';
import { reset } from '../../src/operations/reset/stages.ts';
import { endpoint } from '../../src/schemes/endpoint.ts';
import { schemeOf } from '../../src/schemes/schemes.ts';
import { fakeCluster } from '../fake-host/fake-cluster.ts';
import type { FakeMachine } from '../fake-host/fake-machine.ts';
import { kubernetesMachine } from '../fake-host/kubernetes-answers.ts';
import { runSync } from '../fake-host/lasting-shell.ts';
import { bind, rehearse, specOf, visible } from '../fake-host/rehearsal.ts';
import { inSandbox } from '../fake-host/sandbox.ts';
import { expectGolden } from './golden-file.ts';

export interface SchemeContractInput {
  /** Name of a file in examples/ that uses the scheme. */
  readonly example: string;
  /** The expected variant: vip-on-masters/haproxy. */
  readonly variant: string;
  /** Hosts whose files are compared with test/golden/VARIANT/HOST/…: one of each kind. */
  readonly goldenHosts: readonly string[];
  /** Why the scheme installs nothing; undefined: it does. */
  readonly installsNothing?: string;
}

const onlyTheScheme: Operation = { name: 'up', summary: '', needs: 'every-host', stages: [parallel(machine), parallel(endpoint)] };

export function schemeContract({ variant, example, goldenHosts, installsNothing }: SchemeContractInput): void {
  const text = readFileSync(join(import.meta.dirname, '../../examples', example), 'utf8');
  const scheme = schemeOf(specOf(text, example).schemeOptions);

  const prepare = () => {
    const cluster = bind(specOf(text, example), undefined);
    const fake = fakeCluster();
    const shell = { real: false };
    const machines = cluster.hosts.map((host) =>
      kubernetesMachine({
        cluster: fake,
        host,
        packages: ['dpkg', ...scheme.packages(cluster, host)],
        answers: [(argv, self, stdin) => (shell.real ? inSandbox(argv, self, stdin) : undefined)],
      }),
    );
    const plan = (host: Host) => scheme.plan({ cluster, host, read: reader(machines) });
    /** Resets hosts with real shells. */
    const remove = (hosts: readonly Host[]) => {
      shell.real = true;
      return rehearse(reset, { ...cluster, hosts }, machines);
    };
    return { cluster, machines, plan, remove };
  };

  const everyPlan = async () => {
    const { cluster, plan } = prepare();
    return Promise.all(scheme.hosts(cluster).map(async (host) => ({ host, steps: await plan(host) })));
  };

  describe(`the scheme ${variant}`, () => {
    test('its example selects it, and it uses hosts of the cluster', () => {
      const { cluster } = prepare();
      expect(cluster.schemeOptions.kind).toBe(scheme.name);
      expect(scheme.variant).toBe(variant);
      expect(scheme.hosts(cluster).length > 0).toBe(installsNothing === undefined);
      expect(cluster.hosts).toEqual(expect.arrayContaining([...scheme.hosts(cluster)]));
      expect(scheme.survives.length).toBeGreaterThan(0);
    });

    test('planning is deterministic', async () => {
      expect(JSON.stringify(await everyPlan())).toBe(JSON.stringify(await everyPlan()));
    });

    test('its steps have unique ids and the right host; units start after the files that restart them', async () => {
      for (const { host, steps } of await everyPlan()) {
        expect(new Set(steps.map((step) => step.id)).size).toBe(steps.length);
        for (const [index, step] of steps.entries()) {
          expect(step).toMatchObject({ host: host.name, id: expect.stringMatching(/^endpoint\/[a-z0-9-]+$/) });
          const restarts = step.action.kind === 'file' ? step.action.restarts : undefined;
          if (restarts === undefined) continue;
          const later = steps.slice(index).map(({ action }) => (action.kind === 'service' ? action.unit : undefined));
          expect(later).toContain(restarts);
        }
      }
    });

    test('its shell programs are valid for sh', async () => {
      for (const { steps } of await everyPlan()) {
        for (const { content, path } of filesOf(steps)) {
          if (!reveal(content).startsWith('#!/bin/sh')) continue;
          expect([path, runSync('sh', ['-n'], { input: reveal(content) }).stderr]).toEqual([path, '']);
        }
      }
    });

    test('a second apply changes nothing', async () => {
      const { cluster, machines } = prepare();
      expect((await rehearse(onlyTheScheme, cluster, machines)).error).toBeUndefined();
      for (const one of machines) one.changes.length = 0;
      expect((await rehearse(onlyTheScheme, cluster, machines)).result?.changed).toBe(0);
      expect(machines.flatMap((one) => one.changes)).toEqual([]);
    });

    test('reset restores a host of each kind', async () => {
      const { cluster, machines, remove } = prepare();
      const kinds = new Map(cluster.hosts.map((host) => [host.roles.join(), host]));
      const chosen = machines.filter(({ host }) => [...kinds.values()].some(({ name }) => name === host.name));
      const before = chosen.map(visible);
      await rehearse(onlyTheScheme, cluster, machines);
      expect(chosen.map(visible)).not.toEqual(before);
      expect((await remove([...kinds.values()])).error).toBeUndefined();
      expect(chosen.map(visible)).toEqual(before);
    });

    test.each(goldenHosts)('the files of %s match the golden files', async (name) => {
      const steps = (await everyPlan()).find(({ host }) => host.name === name)?.steps ?? [];
      expect(filesOf(steps).length).toBeGreaterThan(0);
      for (const { path, content } of filesOf(steps)) expectGolden(`${scheme.variant}/${name}/${goldenName(path)}`, reveal(content));
    });
  });
}

function filesOf(steps: readonly Step[]): readonly FileAction[] {
  return steps.flatMap(({ action }) => (action.kind === 'file' ? [action] : []));
}

/** Drop-ins include the name of their unit: keepalived.service.d-10-trivet.conf. */
function goldenName(path: string): string {
  const parent = basename(join(path, '..'));
  return parent.endsWith('.d') ? `${parent}-${basename(path)}` : basename(path);
}

function reader(machines: readonly FakeMachine[]): ReadFact {
  return async (host, fact) => {
    const found = machines.find((candidate) => candidate.host.name === host.name);
    if (found === undefined) throw new Error(`no host ${host.name}`);
    return fact.parse(await found.run(fact.argv));
  };
}
