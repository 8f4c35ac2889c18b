/**
 * Tests discovery on a real cluster, with the kubelet's credentials: trivet care must find apiservers that are not in its configuration.
 */

import type { CareStatus } from '../../../src/care/status.ts';
import { outputOf, until } from '../on-lab.ts';

const file = '/etc/trivet/care.json';

/** Restarts the worker's care with m1 only and without saved members. Returns its status with three backends, then restores it. */
export async function foundByDiscovery(lab: string): Promise<CareStatus> {
  const original = await outputOf(lab, 'w1', `cat ${file}`);
  const settings: Record<string, unknown> = JSON.parse(original);
  const first = JSON.stringify({ ...settings, rs: ['192.0.2.11:6443'] });
  await outputOf(
    lab,
    'w1',
    `systemctl stop trivet-care && rm -f /var/lib/trivet-care/members-* && ${writeConfig(first)} && systemctl start trivet-care`,
  );
  try {
    // At first its exit status reports that it does not serve yet.
    let status: CareStatus | undefined;
    await until('three backends on the worker', 90, async () => {
      status = await statusOnWorker(lab);
      return status.backends.filter(({ state }) => state === 'UP').length === 3;
    });
    if (status === undefined) throw new Error('no status');
    return status;
  } finally {
    await outputOf(lab, 'w1', `${writeConfig(`${original}\n`)} && systemctl restart trivet-care`);
    await until('the original backends on the worker', 90, async () =>
      (await statusOnWorker(lab)).backends.every(({ state }) => state === 'UP'),
    );
  }
}

function writeConfig(text: string): string {
  return `printf %s '${text}' > ${file}`;
}

async function statusOnWorker(lab: string): Promise<CareStatus> {
  return JSON.parse(await outputOf(lab, 'w1', 'trivet care status -o json'));
}
