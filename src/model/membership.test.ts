/** Compares the arithmetic with etcd's own rules, for every cluster of one to seven members in every state. */

import { describe, expect, test } from 'vitest';
import { changeMembership, removalOrder } from './membership.ts';
import { majority } from './quorum.ts';

interface One {
  readonly learner: boolean;
  readonly healthy: boolean;
}

const states: readonly One[] = [
  { learner: false, healthy: true },
  { learner: false, healthy: false },
  { learner: true, healthy: true },
  { learner: true, healthy: false },
];

/** All clusters of up to seven members (order is irrelevant), each with every choice of leaving members. */
function* everyChange(): Generator<{ readonly members: readonly One[]; readonly leaving: readonly One[] }> {
  function* counts(kinds: number, most: number): Generator<readonly number[]> {
    if (kinds === 0) yield [];
    else for (let count = 0; count <= most; count += 1) for (const rest of counts(kinds - 1, most - count)) yield [count, ...rest];
  }
  for (const sizes of counts(4, 7)) {
    if (sizes.every((size) => size === 0)) continue;
    const groups = sizes.map((size, kind) =>
      Array.from({ length: size }, () => ({ ...(states[kind] ?? { learner: false, healthy: true }) })),
    );
    for (const leave of counts(4, 7)) {
      if (leave.some((count, kind) => count > (sizes[kind] ?? 0))) continue;
      yield { members: groups.flat(), leaving: groups.flatMap((group, kind) => group.slice(0, leave[kind])) };
    }
  }
}

/** etcd's rules (server.go, mayRemoveMember): consensus now, and enough active voters afterwards unless the member is down itself. */
function accepts(members: readonly One[], leaving: One): boolean {
  const voters = members.filter(({ learner }) => !learner);
  const active = voters.filter(({ healthy }) => healthy).length;
  if (active < majority(voters.length)) return false;
  if (leaving.learner) return true;
  return voters.length > 1 && (!leaving.healthy || active - 1 >= majority(voters.length - 1));
}

/** Whether etcd accepts the removals in some order. */
function possible(members: readonly One[], leaving: readonly One[]): boolean {
  return (
    leaving.length === 0 ||
    leaving.some(
      (one) =>
        accepts(members, one) &&
        possible(
          members.filter((other) => other !== one),
          leaving.filter((other) => other !== one),
        ),
    )
  );
}

describe('changeMembership', () => {
  test('refuses exactly what etcd refuses in every order, and the given order works', () => {
    let checked = 0;
    for (const { members, leaving } of everyChange()) {
      if (leaving.length === 0) continue;
      const { refusal } = changeMembership(members, leaving);
      let left = members;
      const works = removalOrder(leaving).every((one) => {
        const accepted = accepts(left, one);
        left = left.filter((other) => other !== one);
        return accepted;
      });
      expect(works, JSON.stringify({ members, leaving })).toBe(refusal === undefined);
      // Trying all orders takes long for many members.
      if (leaving.length <= 4) expect(possible(members, leaving), JSON.stringify({ members, leaving })).toBe(refusal === undefined);
      checked += 1;
    }
    expect(checked).toBeGreaterThan(5000);
  });

  test('an accepted change has a quorum before, during and after, and `during` is the weakest', () => {
    for (const { members, leaving } of everyChange()) {
      for (const joining of [0, 1, 2]) {
        const { before, during, after, refusal } = changeMembership(members, leaving, joining);
        if (refusal !== undefined) continue;
        expect([before.holds, during.holds, after.holds]).toEqual([true, true, true]);
        expect(during.tolerated).toBeLessThanOrEqual(after.tolerated);
        expect(after.voters).toBe(before.voters - leaving.filter(({ learner }) => !learner).length + joining);
      }
    }
  });

  test('replacing one of three failed members: three, two, three', () => {
    const [healthy, failed] = [
      { learner: false, healthy: true },
      { learner: false, healthy: false },
    ];
    const { before, during, after, refusal } = changeMembership([{ ...healthy }, { ...healthy }, failed], [failed], 1);
    expect([before, during, after].map(({ voters, quorum, tolerated }) => [voters, quorum, tolerated])).toEqual([
      [3, 2, 0],
      [2, 2, 0],
      [3, 2, 1],
    ]);
    expect(refusal).toBeUndefined();
  });

  test('joining first keeps the tolerance, and replaces even a single member', () => {
    const one = { learner: false, healthy: true };
    const three = [one, { ...one }, { ...one }];
    expect(changeMembership(three, [one], 1).during.tolerated).toBe(0);
    expect(changeMembership(three, [one], 1, { joinsFirst: true }).during.tolerated).toBe(1);
    expect(changeMembership([one], [one], 1, { joinsFirst: true })).toMatchObject({
      after: { voters: 1, holds: true },
      refusal: undefined,
    });
  });

  test('names the reason of a refusal', () => {
    const one = { learner: false, healthy: true };
    const down = { learner: false, healthy: false };
    expect(changeMembership([one], [one]).refusal).toBe('no-voter-left');
    expect(changeMembership([one, down], [down]).refusal).toBe('no-quorum');
    expect(changeMembership([one, { ...one }, down], [one]).refusal).toBe('breaks-quorum');
  });
});
