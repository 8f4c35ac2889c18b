/** For trivet past restore: no binding gives a revoked certificate its rights back. Pure. */

import type { Return, ReturnPlan } from '../../archive/past/plan-return.ts';
import { objectName } from '../../archive/past/resources.ts';
import { isRevoked } from '../../components/access/bindings.ts';
import type { Subject } from '../../model/api-objects.ts';

export function withoutRevoked(plan: ReturnPlan, ids: readonly string[]): ReturnPlan {
  const subjectsOf = ({ past, body }: Return): readonly Subject[] => (past.resource.kind === 'RoleBinding' && Object(body).subjects) || [];
  const others = (one: Return): readonly Subject[] => subjectsOf(one).filter((subject) => !isRevoked(subject, ids));
  const named = plan.create.filter((one) => others(one).length < subjectsOf(one).length);
  const dropped = named.filter((one) => others(one).length === 0);
  const reduced = (one: Return): Return => ({
    ...one,
    body: { ...one.body, subjects: Object(others(one)) },
    note: 'without revoked users',
  });
  return {
    ...plan,
    create: plan.create.flatMap((one) => (dropped.includes(one) ? [] : named.includes(one) ? reduced(one) : one)),
    leftOut: [...plan.leftOut, ...dropped.map(({ past }) => ({ object: objectName(past), reason: 'access that was revoked' }))],
    awaited: plan.awaited.filter((one) => !dropped.some(({ past }) => past === one)),
  };
}
