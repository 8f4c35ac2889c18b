import { expect, it } from 'vitest';
import { type BalancerGuide, fixesOf, guideBalancer, guideKeepalived, type KeepalivedGuide } from '../../../bench/parts/guide-files.ts';

const keepalived: readonly KeepalivedGuide[] = ['a', 'b-preempt', 'b-nopreempt'];
const balancers: readonly BalancerGuide[] = ['b-haproxy', 'b-nginx'];

it.each(keepalived)('guideKeepalived %s: replaces all addresses, and lists each fix', async (guide) => {
  for (const machine of ['m1', 'm2', 'm3']) expect(await guideKeepalived(guide, machine)).not.toMatch(/ens3|10\.0\.0\.|192\.168\./);
  expect(fixesOf(guide).length).toBeGreaterThan(2);
});

it.each(balancers)('guideBalancer %s: changes only the addresses', async (guide) => {
  const text = await guideBalancer(guide);
  for (const address of ['192.0.2.11:6443', '192.0.2.12:6443', '192.0.2.13:6443']) expect(text).toContain(address);
  expect(text).toContain('127.0.0.1:6443');
  expect(text).not.toMatch(/nbproc|10\.0\.0\.|192\.168\./);
});
