/** The default timers of VRRP are fast enough for the first drill, and slow enough for a poor network on busy cores: about 45 minutes. */

import { expect, test } from 'vitest';
import { vipTimersSchema } from '../../bench/parts/routine-results.ts';
import { healthyStatus, onHost, trivet } from '../lab/on-lab.ts';
import { addonLab } from '../lab/parts/addon-lab.ts';
import { drillRow } from '../lab/parts/drill-rows.ts';
import { expectDrill } from '../lab/parts/expect-drill.ts';
import { measuredLab } from '../lab/parts/measured-lab.ts';

const name = 'vip-timers';
const masters = ['m1', 'm2', 'm3'];
const { file } = addonLab(name);
const figures = measuredLab(name, vipTimersSchema);

test(
  'a healthy cluster survives machine-power-off ten times in ten',
  async () => {
    const rows = [];
    for (let trial = 0; trial < 10; trial++) {
      await healthyStatus(file);
      const drill = async () => (await trivet(['drill', 'run', 'machine-power-off', '-f', file, '-y', '-o', 'json'])).stdout;
      rows.push(drillRow(await expectDrill(drill)));
    }
    Object.assign(figures, {
      gaps: rows.map(({ newConnectionsGapMs }) => Number(newConnectionsGapMs) / 1000),
      results: rows.map(({ result }) => result),
    });
  },
  40 * 60_000,
);

test(
  'the virtual IP stays for 30 minutes of 1 % loss on busy cores',
  async () => {
    const minutes = 30;
    await healthyStatus(file);
    const script = `set -e; PATH=/opt/trivet/tools/bin:$PATH
claims() { journalctl -u keepalived -o cat | grep -c 'Entering MASTER' || true; }
before=$(claims)
nft 'table inet loss { chain in { type filter hook input priority -300; iif eth0 numgen random mod 100 == 0 counter drop; }; }'
timeout ${minutes}m sh -c 'while :; do :; done' || true
echo $(($(claims) - before)) $(nft list table inet loss | grep -o 'packets [0-9]*' | tr -cd 0-9)
nft delete table inet loss`;
    const counts = await Promise.all(
      masters.map(async (host) => (await onHost(name, host, script, minutes * 60 + 120)).stdout.split(' ').map(Number)),
    );
    for (const [, dropped] of counts) expect(dropped).toBeGreaterThan(1000);
    Object.assign(figures, { minutes, failovers: counts.reduce((sum, [claims = 0]) => sum + claims, 0) });
    expect(figures.failovers, 'false failovers').toBe(0);
  },
  40 * 60_000,
);
