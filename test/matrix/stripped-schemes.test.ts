/** Every scheme on the stripped image, where all programs come from the bundle. matrix.test.ts measures them, on more hosts. */

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { endpointOf, type Variant, variantFile, variantName, variantShape, vipMachines } from '../../bench/parts/variant.ts';
import { labDirectories } from '../../src/lab/lab-directories.ts';
import { labDown } from '../../src/lab/lab-down.ts';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { labUp } from '../../src/lab/lab-up.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { emit, outputOf, testBundle, trivetOk, until, vipHolder } from '../lab/on-lab.ts';
import { balancerByHand } from '../lab/parts/balancer-by-hand.ts';
import { endLabAfterAll } from '../lab/parts/end-lab.ts';
import { leftOn } from '../lab/parts/host-state.ts';
import { pauseApiserver } from '../lab/parts/pause-apiserver.ts';

const name = 'strippedtest';
const file = labDirectories(name).clusterFile;
const variants: readonly Variant[] = [
  ...(['lvs', 'haproxy', 'nginx'] as const).map((proxy) => ({ scheme: 'external-pair', proxy }) as const),
  ...(['none', 'haproxy', 'nginx'] as const).map((proxy) => ({ scheme: 'vip-on-masters', proxy }) as const),
  ...(['haproxy', 'nginx'] as const).map((proxy) => ({ scheme: 'local-proxy', proxy }) as const),
  ...(['nft', 'proxy'] as const).map((backend) => ({ scheme: 'local-care', backend }) as const),
  { scheme: 'external' },
];

endLabAfterAll(name, file);

for (const variant of variants)
  test(`${variantName(variant)}: up, a pause and the loss of an apiserver, reset`, async () => {
    const isOwn = variant.scheme === 'external';
    // The user's own load balancer is installed from Debian's packages.
    const shape = { ...variantShape(variant), masters: 2, workers: 0, ...(isOwn && { os: ['stripped', 'stripped', 'trixie'] }) };
    await labDown(name, { emit });
    const { lab } = await labUp({ name, shape, release: 'stripped', bundle: await testBundle(), emit });
    if (isOwn) await balancerByHand(lab);
    writeFileSync(file, variantFile(readFileSync(file, 'utf8'), variant));
    await trivetOk('up', '-f', file, '-y', '--allow-even');
    await trivetOk('plan', '-f', file, '--exit-code');

    const holders = vipMachines(variant, lab);
    const holder = holders.length > 0 ? await vipHolder(name, holders) : 'm1';
    const isPair = variant.scheme === 'external-pair';
    const victim = isPair ? 'm1' : holder;
    if (!isOwn) await pauseApiserver(name, victim, 4);
    if (isPair) await powerOff({ lab: name, machine: holder, emit });
    await outputOf(name, victim, 'systemctl stop kubelet && pkill -KILL -x kube-apiserver');
    const ask = `curl -sf -m 3 --cacert /etc/kubernetes/pki/ca.crt https://${labNetwork.domain}:${endpointOf(variant).port}/readyz`;
    await until('six answers in a row', 10, async () => (await outputOf(name, victim, `${ask}; `.repeat(6))) === 'ok'.repeat(6));
    if (isPair) await powerOn({ lab: name, machine: holder, emit });

    await trivetOk('reset', '-f', file, '-y');
    for (const host of lab.machines) if (!isOwn || host.role !== 'lb') expect(await leftOn(lab, host.name), host.name).toBe('');
  });
