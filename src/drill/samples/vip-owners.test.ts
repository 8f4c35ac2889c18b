import { describe, expect, it } from 'vitest';
import type { Observation } from '../agent/observation.ts';
import type { HostObservations } from './host-observations.ts';
import { vipEvents } from './vip-owners.ts';

/** `+100`: the host got the VIP between 50 and 100 ms; `-100`: it lost it. */
function machine(name: string, answeredMs: number, ...changes: readonly number[]): HostObservations {
  const observations = changes.map((change): Observation => {
    const atMs = Math.abs(change);
    return { kind: 'holds', holds: change > 0, atMs, sinceMs: atMs - 50 };
  });
  return { machine: name, answeredMs, errorMs: 2, observations };
}

describe('vipEvents', () => {
  it('keeps a dead host as the holder until another host has the VIP', () => {
    expect(vipEvents([machine('m1', 1000, 10), machine('m2', 9000, -10, 3000), machine('m3', 9000, -12)])).toEqual([
      { kind: 'vip', atMs: 10, owner: 'm1' },
      { kind: 'vip', atMs: 3000, owner: 'm2' },
    ]);
  });

  it('does not return the VIP to a dead host when its successor releases it', () => {
    const events = vipEvents([machine('m1', 1000, 10), machine('m2', 9000, -10, 3000, -5000), machine('m3', 9000, -12, 5200)]);
    expect(events.map(({ owner }) => owner)).toEqual(['m1', 'm2', undefined, 'm3']);
  });

  it('reports no holder between a release and a takeover', () => {
    expect(vipEvents([machine('m1', 9000, 10, -1000), machine('m2', 9000, -10, 1500)])).toEqual([
      { kind: 'vip', atMs: 10, owner: 'm1' },
      { kind: 'vip', atMs: 1000, owner: undefined },
      { kind: 'vip', atMs: 1500, owner: 'm2' },
    ]);
  });

  it('reports a takeover as one change, even if its observations are out of order', () => {
    expect(vipEvents([machine('m1', 9000, 10, -1040), machine('m2', 9000, -10, 1000)])).toEqual([
      { kind: 'vip', atMs: 10, owner: 'm1' },
      { kind: 'vip', atMs: 1000, owner: 'm2' },
    ]);
  });

  it('reports both hosts while both certainly hold the VIP', () => {
    expect(vipEvents([machine('m1', 9000, 10, -5000), machine('m2', 9000, -10, 1000)])).toEqual([
      { kind: 'vip', atMs: 10, owner: 'm1' },
      { kind: 'vip', atMs: 1000, owner: 'm2', owners: ['m1', 'm2'] },
      { kind: 'vip', atMs: 5000, owner: 'm2' },
    ]);
  });

  it('reports a failback', () => {
    const owners = vipEvents([machine('m1', 9000, 10, -1000, 6000), machine('m2', 9000, -10, 1010, -5990)]).map(({ owner }) => owner);
    expect(owners).toEqual(['m1', undefined, 'm2', undefined, 'm1']);
  });

  it('reports no holder, and nothing without observations', () => {
    expect(vipEvents([machine('m1', 9000, -10)])).toEqual([{ kind: 'vip', atMs: 10, owner: undefined }]);
    expect(vipEvents([])).toEqual([]);
  });
});
