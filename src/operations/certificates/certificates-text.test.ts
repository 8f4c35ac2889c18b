import { expect, test } from 'vitest';
import type { Certificate } from '../../components/certificates/host-certificates.ts';
import { certificatesText, timeLeft } from './certificates-text.ts';

const day = 86_400_000;
const now = Date.parse('2026-12-18T12:00:00Z');

function seen(...certificates: readonly (readonly [name: string, days: number, renewedBy?: Certificate['renewedBy']])[]) {
  const list = certificates.map(([name, days, renewedBy = 'trivet']) => ({
    name,
    path: name,
    renewedBy,
    from: now,
    until: now + days * day,
    sha256: '',
  }));
  return { now, joined: true, certificates: list, withoutKey: [], missing: [], timers: [] };
}

test('certificatesText: one line for each certificate, the first to expire first; hosts that differ have lines of their own', () => {
  const hosts = new Map([
    ['m1', seen(['apiserver', 364.01], ['ca', 3650, 'nobody'])],
    ['m2', seen(['apiserver', 364.02], ['ca', 3650, 'nobody'])],
    ['m3', seen(['apiserver', 30], ['kubelet client', -1, 'kubelet'])],
  ]);
  expect(certificatesText(hosts)).toBe(`CERTIFICATE     VALID UNTIL           LEFT      RENEWED        HOSTS
kubelet client  2026-12-17 12:00 UTC  expired   automatically  m3
apiserver       2027-01-17 12:00 UTC  30 days   automatically  m3
apiserver       2027-12-17 12:14 UTC  364 days  automatically  m1, m2
ca              2036-12-15 12:00 UTC  10 years  -              m1, m2
`);
});

test('timeLeft', () => {
  expect([-1, 59_000, 119 * 60_000, 47 * 3_600_000, 100 * day, 729 * day, 731 * day].map(timeLeft)).toEqual([
    'expired',
    '0 minutes',
    '119 minutes',
    '47 hours',
    '100 days',
    '729 days',
    '2 years',
  ]);
});
