/** Recognises objects whose work was done. They come back without their status, so their controller would do it again. */

import { fieldsOf, recordsOf } from '../../model/json.ts';
import { type ApiObject, objectName } from './resources.ts';

export function isCustom({ resource: { group } }: ApiObject): boolean {
  return group.includes('.') && !group.endsWith('.k8s.io');
}

/** In any state: its operator would write an old backup over the data. */
export function ordersRestore(object: ApiObject): boolean {
  return isCustom(object) && /Restore|Recovery/.test(object.resource.kind);
}

/** Custom resources have only conventions. A database may be "Failed" too, so that counts only for kinds that are named like a task. */
export function isFinished(object: ApiObject): boolean {
  const status = fieldsOf(object.body.status);
  const isCore = /^(pod|job\.batch)\//.test(objectName(object));
  if (!isCore && !isCustom(object)) return false;
  const isTask = isCore || /(Backup|Job|Run|Workflow|Migration|Request|Task)$/.test(object.resource.kind);
  const conditions = recordsOf(status.conditions).flatMap((one) => (one.status === 'True' ? [one.type] : []));
  const states = [status.phase, status.state, status.status, ...conditions].filter((state) => typeof state === 'string');
  return (
    states.some((state) => /^(succeed(ed)?|completed?|finished|done)$/i.test(state) || (isTask && /failed$|^error$/i.test(state))) ||
    Object.entries(status).some(
      ([key, value]) => /^(complet|finish)/.test(key) && typeof value === 'string' && /^\d{4}-\d\d-\d\dT/.test(value),
    )
  );
}
