/** Registers the tests of one scheme: a cluster grows from 1 to 5 control-plane nodes, shrinks, and loses and replaces hosts under clients. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { etcdLeader, moveEtcdLeader } from '../../../bench/parts/cluster-state.ts';
import { victimOf } from '../../../bench/parts/power-off.ts';
import { isNodeLocal, type Variant, variantFile, variantName, variantSlug } from '../../../bench/parts/variant.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { labDown } from '../../../src/lab/lab-down.ts';
import { type Lab, requireHost } from '../../../src/lab/lab-file.ts';
import { labUp } from '../../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../../src/lab/power.ts';
import { emit, expectNothingToChange, onHost, outputOf, testBundle, trivet, trivetOk, until, vipHolders } from '../on-lab.ts';
import { hostDiagnostics, leftOn } from './host-state.ts';
import { fill, harmingNothing, type Losses } from './in-use.ts';
import { bootRemoved, reinstall } from './returning-host.ts';
import { lostWrites, noticedRow, outages, type SteadyClients, startSteadyClients } from './steady-clients.ts';

const masters = ['m1', 'm2', 'm3', 'm4', 'm5'];
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

export function memberCase(name: string, variant: Variant): void {
  describe(variantName(variant), () => {
    const file = join(labDirectories(name).directory, `${variantSlug(variant)}.yaml`);
    let lab: Lab;
    let clients: SteadyClients | undefined;
    let failed: string | undefined;
    /** The host that was powered off and replaced. */
    let replaced = '';

    /** After a failed step the others are skipped. */
    const step = (what: string, work: (clients: SteadyClients) => Promise<void>, losses?: Losses) =>
      test(what, async ({ skip }) => {
        if (failed !== undefined || clients === undefined) return skip(`${failed ?? 'the cluster'} failed`);
        try {
          const running = clients;
          await harmingNothing(name, () => work(running), losses);
        } catch (error) {
          failed = what;
          console.log(await hostDiagnostics(lab));
          throw error;
        }
      });
    const run = (...args: readonly string[]) => trivetOk(...args, '-f', file, '-y');
    const at = (machine: string) => `${machine}=${requireHost(lab, machine).address}`;
    const off = (machine: string) => powerOff({ lab: name, machine, emit });
    const oneHolder = async () => expect(await vipHolders(name, masters)).toHaveLength(isNodeLocal(variant) ? 0 : 1);

    beforeAll(async () => {
      const bundle = await testBundle();
      await labDown(name, { emit });
      const shape = { masters: masters.length, workers: 1, etcd: variant.etcd === 'own machines' ? 3 : 0, lb: 0 };
      const made = await labUp({ name, shape, bundle, emit });
      lab = made.lab;
      await writeFile(file, variantFile(await readFile(made.clusterFile, 'utf8'), variant, 1));
      await run('up');
      await fill(name);
      clients = await startSteadyClients(lab, variant);
    });

    afterAll(async () => {
      await clients?.stop().catch((error: unknown) => console.log(error));
      const rows = clients?.noticed.map(noticedRow);
      console.log(`${variantName(variant)}: seconds, and the longest gaps of clients in ms`);
      console.table(rows);
      await labDown(name, { emit });
    });

    step('join: from one control-plane node to three, then to five', async ({ during }) => {
      await during('join m2, m3', async () => {
        await run('join', '--master', [at('m2'), at('m3')].join());
        await healthy(file, 3);
      });
      await during('join m4, m5', async () => {
        await run('join', '--master', [at('m4'), at('m5')].join());
        await healthy(file, 5);
      });
    });

    step(
      'remove: the founder, which works, and a dead host',
      async ({ during, noticed }) => {
        // Somebody's kubectl, which outlasts the removal.
        await outputOf(name, 'm1', `systemd-run -q --unit=watching ${admin} proxy`);
        await during('remove m1', async () => {
          await run('remove', 'm1');
          await healthy(file, 4);
        });
        expect(noticed.at(-1)?.failures).toEqual([]);
        await outputOf(name, 'm1', 'systemctl is-active watching && systemctl stop watching');
        expect(await leftOn(lab, 'm1')).toBe('');
        await during('remove m5, which is off', async () => {
          await off('m5');
          await run('remove', 'm5');
          await healthy(file, 3);
        });
      },
      { dead: ['m5'], removed: ['m1', 'm5'] },
    );

    step('the dead host returns: it fences itself, and joins again once its line is back', async ({ during }) => {
      await during('m5 boots', async () => {
        await bootRemoved(name, 'm5');
        await healthy(file, 3);
      });
      await oneHolder();
      await during('join m5 again', async () => {
        await run('join', '--master', at('m5'));
        await healthy(file, 4);
      });
    });

    step(
      'replace: the host that clients and etcd depend on is off, and the former founder takes its place',
      async ({ during }) => {
        const busiest = await victimOf(lab, variant, isNodeLocal(variant) ? 'master' : 'holder');
        // m1 has left: no connection of the worker was found.
        replaced = busiest === 'm1' ? 'm3' : busiest;
        if (variant.etcd === undefined) {
          await moveEtcdLeader(lab, replaced);
          expect((await etcdLeader(lab, replaced)).machine).toBe(replaced);
        }
        await during(`replace ${replaced}, which is off`, async () => {
          await off(replaced);
          await run('replace', replaced, at('m1'));
          await healthy(file, 4);
        });
        await expectNothingToChange(file);
        await during(`${replaced} boots`, async () => {
          await bootRemoved(name, replaced);
          await healthy(file, 4);
        });
        await oneHolder();
      },
      { dead: masters, removed: masters },
    );

    step(
      'up recognises a host that was reinstalled under its old name',
      async ({ during }) => {
        const again = replaced === 'm2' ? 'm3' : 'm2';
        await during(`reinstall ${again}`, async () => {
          await reinstall(lab, again);
          const { stderr, code } = await trivet(['up', '-f', file, '-y']);
          expect(code, stderr).toBe(0);
          expect(stderr).toContain(`${again} was reinstalled`);
          await healthy(file, 4);
        });
        await oneHolder();
      },
      { reinstalled: ['m2', 'm3'] },
    );

    step('no acknowledged write is lost, and clients were served', async ({ stop, noticed }) => {
      const acknowledged = await stop();
      const lost = await lostWrites(lab, 'm1', acknowledged);
      console.log(`${acknowledged.length} writes were acknowledged, ${lost.length} of them are lost`);
      expect(lost).toEqual([]);
      expect(acknowledged.length).toBeGreaterThan(500);
      expect(outages(noticed)).toEqual([]);
    });

    step(
      'a dead worker is removed, is refused when it boots, and joins again',
      async () => {
        await off('w1');
        await run('remove', 'w1', '--discard-volumes');
        await expectNothingToChange(file);
        await powerOn({ lab: name, machine: 'w1', emit });
        const refused = "journalctl -b -u kubelet | grep -q 'the cluster has removed w1'";
        await until('the kubelet of w1 is refused', 90, async () => (await onHost(name, 'w1', refused)).code === 0);
        expect(await outputOf(name, 'm1', `${admin} get nodes -o name`)).not.toContain('w1');
        await run('join', '--worker', at('w1'));
        await healthy(file, 4);
        expect(await outputOf(name, 'm1', `${admin} get validatingadmissionpolicies -o name`)).not.toContain('w1');
      },
      { dead: ['w1'], removed: ['w1'] },
    );

    // Without clients: on two cores, they and all checks at once are too much for five apiservers.
    step('doctor finds no error, and up has nothing to change', async () => {
      const { findings } = JSON.parse((await trivet(['doctor', '-f', file, '-o', 'json'])).stdout);
      console.log(`doctor: ${JSON.stringify(findings, null, 2)}`);
      expect(findings.filter(({ severity }: { severity: string }) => severity === 'error')).toEqual([]);
      expect(JSON.parse(await run('up', '-o', 'json'))).toMatchObject({ changed: 0, skipped: [] });
    });
  });
}

async function statusOf(file: string) {
  const { stdout, stderr } = await trivet(['status', '-f', file, '-o', 'json'], { env: { TRIVET_TEST_QUIET: '1' } });
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

/** Waits until the cluster is healthy with this number of control-plane nodes. The error names the problems. */
async function healthy(file: string, control: number): Promise<void> {
  await until('the cluster is healthy', 180, async () => {
    const { problems, machines, etcd } = await statusOf(file);
    const listed = machines.filter(({ roles }: { roles: readonly string[] }) => roles.includes('master')).length;
    const voters = etcd.topology === 'stacked' ? etcd.voters : control;
    if (problems.length === 0 && listed === control && voters === control) return true;
    throw new Error([...problems, `${listed} control-plane nodes in the file, ${voters} voting members; expected ${control}`].join('; '));
  });
}
