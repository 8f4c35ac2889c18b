/** Registers the tests of one case: up, up again, each power loss, reset. Saves the results. */

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { MatrixResult } from '../../../bench/parts/matrix-result.ts';
import type { Loss } from '../../../bench/parts/power-off.ts';
import { surroundings } from '../../../bench/parts/surroundings.ts';
import { variantName, variantSlug } from '../../../bench/parts/variant.ts';
import { stateDirectory } from '../../../src/local/directories.ts';
import { defaultKubernetesVersion } from '../../../src/versions/versions.ts';
import { commandClock, outputOf, trivetOk } from '../on-lab.ts';
import { balancerByHand } from './balancer-by-hand.ts';
import { foundByDiscovery } from './care-discovery.ts';
import { careAsStaticPod } from './care-static-pod.ts';
import { untilDoctorFindsNothing } from './doctor-suite.ts';
import { hostDiagnostics, leftOn, packageVersions } from './host-state.ts';
import type { MatrixCase } from './matrix-cases.ts';
import { type CaseLab, caseLab } from './matrix-lab.ts';
import { lossUnderClients } from './matrix-loss.ts';

/** Directory of the results; `npm run stories` sets bench/results/matrix. */
const results = process.env.TRIVET_MATRIX_RESULTS ?? join(stateDirectory(), 'matrix');

/** Whether the hosts are unused; otherwise the next case starts with new ones. */
let clean = false;

export function matrixCase(name: string, theCase: MatrixCase): void {
  const { scheme } = theCase;
  const slug = variantSlug(theCase);
  const title = variantName(theCase);
  describe(title, () => {
    let result: MatrixResult;
    let machines: CaseLab;

    /** One step of the case. After a failed step the others are skipped. The titles are keys in the recorded results: do not change them. */
    function step(what: string, work: () => Promise<void>): void {
      test(what, async ({ skip }) => {
        if (result?.failed !== undefined) skip(`${result.failed.step} failed`);
        const started = commandClock();
        try {
          await work();
          result.seconds[what] = Number(((commandClock() - started) / 1000).toFixed(1));
        } catch (error) {
          clean = false;
          result ??= await emptyResult(theCase);
          result.failed = { step: what, why: reasonOf(error) };
          if (machines !== undefined) console.log(await hostDiagnostics(machines.lab), error);
          throw error;
        }
      });
    }

    step('machines', async () => {
      result = await emptyResult(theCase);
      machines = await caseLab(name, theCase, clean);
      clean = false;
      if (scheme === 'external') await balancerByHand(machines.lab);
    });

    if (theCase.grows === true) {
      step('up with one master', async () => {
        await trivetOk('up', '-f', machines.oneMaster, '-y');
      });
    }

    step(theCase.grows === true ? 'up with three masters' : 'up', async () => {
      await trivetOk('up', '-f', machines.file, '-y');
      result.packages = await packageVersions(machines.lab);
    });

    step('up again changes nothing', async () => {
      const { changed } = JSON.parse(await trivetOk('up', '-f', machines.file, '-y', '-o', 'json'));
      result.changedAgain = changed;
      expect(changed).toBe(0);
      expect(JSON.parse(await trivetOk('plan', '-f', machines.file, '--verbose', '-o', 'json')).steps).toEqual([]);
    });

    step('doctor finds nothing', () => untilDoctorFindsNothing(machines.file, machines.lab.machines));

    if (scheme === 'local-care') {
      step('discovery finds apiservers that are not in the configuration', async () => {
        const { backends } = await foundByDiscovery(machines.lab.name);
        const found = backends.map(({ address, source }) => `${address} ${source}`).toSorted();
        expect(found).toEqual(['192.0.2.11:6443 static', '192.0.2.12:6443 discovered', '192.0.2.13:6443 discovered']);
      });
    }

    if (theCase.backend === 'nft') {
      step('trivet care works as a static pod', async () => {
        const all = ['UP', 'UP', 'UP'];
        const found = { inPods: true, atStart: all, isolated: ['UP', 'DOWN', 'UP'], recovered: all, restarted: true };
        expect(await careAsStaticPod(machines.lab.name)).toEqual(found);
      });
    }

    for (const loss of theCase.losses) {
      step(lossTitle(theCase, loss), async () => {
        const found = await lossUnderClients({ ...machines, variant: theCase, loss });
        result.losses.push(found);
        for (const place of [found.outside, found.worker]) expect(place.watch, `watches, ${place.from}`).toMatchObject({ allMoved: true });
        expect(found.acknowledged).toBeGreaterThan(20);
        expect(found.lost).toEqual([]);
      });
    }

    step('reset leaves nothing', async () => {
      // Pods that are starting while the kubelet stops are missing from containerd's lists.
      await outputOf(machines.lab.name, 'm1', `${manyPods}; sleep 1`);
      await trivetOk('reset', '-f', machines.file, '-y');
      for (const machine of machines.lab.machines) {
        // Installed by hand, so trivet does not remove it.
        if (scheme === 'external' && machine.role === 'lb') continue;
        expect(await leftOn(machines.lab, machine.name), machine.name).toBe('');
      }
      clean = scheme !== 'external';
    });

    afterAll(async () => {
      await mkdir(results, { recursive: true });
      if (result !== undefined) await writeFile(join(results, `${slug}.json`), `${JSON.stringify(result, null, 2)}\n`);
    });
  });
}

const manyPods = 'kubectl --kubeconfig /etc/kubernetes/admin.conf create deployment burst --image trivet.dev/hello:v1 --replicas 20';

/** trivet's error line, or the first line of the error. */
function reasonOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return /^error .*$/m.exec(text)?.[0] ?? text.split('\n')[0] ?? '';
}

function lossTitle({ scheme, grows }: MatrixCase, loss: Loss): string {
  const after = grows === true ? ', after control-plane nodes were added' : '';
  if (loss === 'master') return `a control-plane node powered off${after}`;
  return scheme === 'external-pair' ? `the VIP holder (a load balancer) powered off${after}` : `the VIP holder powered off${after}`;
}

async function emptyResult(theCase: MatrixCase): Promise<MatrixResult> {
  const { scheme, proxy, etcd, certificates, release } = theCase;
  return {
    case: variantName(theCase),
    scheme,
    ...(proxy === undefined ? {} : { proxy }),
    etcd: etcd ?? 'stacked',
    certificates: certificates ?? 'upload',
    release: release ?? 'trixie',
    kubernetes: defaultKubernetesVersion,
    packages: {},
    on: await surroundings(),
    seconds: {},
    losses: [],
  };
}
