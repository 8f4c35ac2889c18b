/** Who holds the VIP while apiservers, etcd and kubelets fail, on a cluster of m1, m2, m3 and w1 under vip-on-masters. */

import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { saveVipFigure } from '../../../bench/parts/vip-faults-result.ts';
import { trackFile } from '../../../src/components/keepalived/keepalived.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { runInLab } from '../../../src/lab/run-in-lab.ts';
import { healthyStatus, outputOf, until, vipHolder, vipHolders } from '../on-lab.ts';
import { whileProbed } from './measure-endpoint.ts';

const masters = ['m1', 'm2', 'm3'];

/** The cluster is healthy before the first test and after the last. */
export function vipSuite(lab: string): void {
  const file = labDirectories(lab).clusterFile;
  const healthy = () => healthyStatus(file);
  const version = ['curl', '-sk', '-m', '5', '-o', '/dev/null', '-w', '%{http_code}', 'https://192.0.2.100:6443/version'];
  const vipAnswers = () => until('the VIP answers', 15, async () => (await runInLab(lab, version)).stdout === '200');

  test('the VIP stays if etcd loses its quorum', async () => {
    const holder = await vipHolder(lab, masters);
    const others = masters.filter((machine) => machine !== holder);
    for (const machine of others) await outputOf(lab, machine, 'kill -STOP $(pgrep -x etcd)');
    await delay(8000);
    expect(await vipHolders(lab, masters)).toEqual([holder]);
    // Requests that need no etcd still work.
    await vipAnswers();
    for (const machine of others) await outputOf(lab, machine, 'kill -CONT $(pgrep -x etcd)');
    await healthy();
  });

  test('the VIP leaves a host whose apiserver is frozen or dead', async () => {
    const frozen = await vipHolder(lab, masters);
    await outputOf(lab, frozen, 'kill -STOP $(pgrep -x kube-apiserver)');
    const seconds = await until('the VIP leaves', 30, async () => !(await vipHolders(lab, [frozen])).includes(frozen), 100);
    await outputOf(lab, frozen, 'kill -CONT $(pgrep -x kube-apiserver)');
    console.log(`apiserver frozen on ${frozen}: VIP gone after ${seconds.toFixed(1)} s`);
    await healthy();
    const dead = await vipHolder(lab, masters);
    await outputOf(lab, dead, 'mv /etc/kubernetes/manifests/kube-apiserver.yaml /root/ && kill -9 $(pgrep -x kube-apiserver)');
    const gone = await until('the VIP leaves', 30, async () => !(await vipHolders(lab, [dead])).includes(dead), 100);
    await outputOf(lab, dead, 'mv /root/kube-apiserver.yaml /etc/kubernetes/manifests/');
    console.log(`apiserver dead on ${dead}: VIP gone after ${gone.toFixed(1)} s`);
    await healthy();
  });

  test.each([3.5, 10] as const)('a host always holds the VIP while all apiservers are frozen for %f s', async (seconds) => {
    const samples = sampleVip(lab, Math.ceil(seconds + 12));
    const signal = (name: string) => Promise.all(masters.map((machine) => outputOf(lab, machine, `pkill -${name} -x kube-apiserver`)));
    await delay(2000);
    await expectOneStaysEligible(lab, async () => {
      await signal('STOP');
      await delay(seconds * 1000);
      await vipHolder(lab, masters);
    }).finally(() => signal('CONT'));
    const absentSeconds = longestAbsence(await samples);
    await healthy();
    await saveVipFigure(`frozen ${seconds}`, absentSeconds);
  });

  test('no other host claims the VIP while two of every four adverts are lost', async () => {
    const holder = await vipHolder(lab, masters);
    const script = `set -e; PATH=/opt/trivet/tools/bin:$PATH
claims() { journalctl -u keepalived -o cat | grep -c 'Entering MASTER' || true; }
before=$(claims)
trap 'nft delete table inet loss' EXIT
nft 'table inet loss { chain in { type filter hook input priority -300; ip protocol 112 numgen inc mod 4 < 2 counter drop; }; }'
sleep 60
echo $(($(claims) - before)) $(nft list table inet loss | grep -o 'packets [0-9]*' | tr -cd 0-9)`;
    const others = masters.filter((machine) => machine !== holder);
    for (const counts of await Promise.all(others.map((machine) => outputOf(lab, machine, script))))
      expect(counts, 'claims, and adverts that were dropped').toMatch(/^0 \d{3}$/);
  });

  test('a holder that is cut off from the others releases the virtual IP, although its apiserver is frozen', async () => {
    await healthyStatus(file);
    const script = `set -e; PATH=/opt/trivet/tools/bin:$PATH
trap 'nft delete table inet cut; pkill -CONT -x kube-apiserver' EXIT
nft 'table inet cut {
  chain in { type filter hook input priority -300; iif eth0 ip saddr 192.0.2.11-192.0.2.13 drop; }
  chain out { type filter hook output priority -300; oif eth0 ip daddr 192.0.2.11-192.0.2.13 drop; }
}'
pkill -STOP -x kube-apiserver
for second in $(seq 20); do sleep 1; hostname -I | grep -c 192.0.2.100 | tr -cd 0-9; done`;
    const held = await outputOf(lab, await vipHolder(lab, masters), script);
    console.log(`held, second by second: ${held}`);
    expect(held).toMatch(/^1{1,10}0+$/);
    await healthyStatus(file);
    await vipHolder(lab, masters);
  });

  test('the VIP leaves a host with a dead kubelet, but stays during a kubelet restart, or if all kubelets are dead', async () => {
    const restart = async () => {
      const holder = await vipHolder(lab, masters);
      const silent = `read -r from _ < /proc/uptime; systemctl restart kubelet
until curl -sf -m 1 -o /dev/null http://127.0.0.1:10248/healthz; do sleep 0.05; done; read -r to _ < /proc/uptime; echo "$from $to"`;
      const [from = 0, to = 0] = (await outputOf(lab, holder, silent)).split(' ').map(Number);
      await delay(6000);
      return { holder, now: await vipHolder(lab, masters), silentSeconds: to - from };
    };
    // A host whose kubelet is silent for 2 s must release it; that is the time since the last check, half a second earlier.
    const { holder, now, silentSeconds } = await restart();
    expect(now === holder || silentSeconds > 1.2, `the VIP left a kubelet that restarted in ${silentSeconds} s`).toBe(true);
    const first = await vipHolder(lab, masters);
    await outputOf(lab, first, 'systemctl stop kubelet');
    const seconds = await until('the VIP leaves', 30, async () => !(await vipHolders(lab, [first])).includes(first), 100);
    console.log(`kubelet dead on ${first}: VIP gone after ${seconds.toFixed(1)} s`);
    // The VIP may move once more, but must not disappear.
    await expectOneStaysEligible(lab, async () => {
      for (const machine of masters) await outputOf(lab, machine, 'systemctl stop kubelet');
      const { gapMs } = await whileProbed(lab, file, () => delay(15_000));
      await vipHolder(lab, masters);
      await vipAnswers();
      await saveVipFigure('kubelets', gapMs / 1000);
    });
    for (const machine of masters) await outputOf(lab, machine, 'systemctl start kubelet');
    await healthy();
  });
}

/** Some host may hold the VIP before the work, and its watcher does not withdraw that for a moment. */
async function expectOneStaysEligible(lab: string, work: () => Promise<void>): Promise<void> {
  const script = `journalctl --sync; journalctl -u trivet-vip-watch -o cat | grep -c '^-254:'; cat ${trackFile}`;
  const read = () => Promise.all(masters.map(async (machine) => (await outputOf(lab, machine, script)).split('\n')));
  const before = await read();
  await work();
  const eligible = (await read()).filter(
    ([withdrawals, decision], index) => withdrawals === before[index]?.[0] && ![decision, before[index]?.[1]].includes('-254'),
  );
  expect(eligible, 'hosts that stayed eligible').not.toEqual([]);
}

/** Samples every 0.2 s whether each control-plane node holds the VIP: lines of "SECONDS 0|1" by the clock that all hosts of a lab share. */
async function sampleVip(lab: string, seconds: number): Promise<readonly string[]> {
  const sample = `end=$(($(date +%s) + ${seconds})); while [ $(date +%s) -lt $end ]; do read -r up _ < /proc/uptime; echo "$up $(ip -br address | grep -c 192.0.2.100/32)"; sleep 0.2; done`;
  const outputs = await Promise.all(masters.map((machine) => outputOf(lab, machine, sample)));
  return outputs.flatMap((output) => output.split('\n'));
}

/** The longest time in seconds between two samples with a VIP holder. */
function longestAbsence(samples: readonly string[]): number {
  const parsed = samples.map((line) => line.split(' ').map(Number)).toSorted(([one = 0], [other = 0]) => one - other);
  const times = parsed.flatMap(([seconds = 0, count], index) =>
    count === 1 || index === 0 || index === parsed.length - 1 ? [seconds] : [],
  );
  return Math.max(0, ...times.slice(1).map((seconds, index) => seconds - (times[index] ?? 0)));
}
