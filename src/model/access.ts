/** Personal access: the rules that hold for `trivet access add` and for spec.access. */

export const accessRoles: readonly string[] = ['view', 'edit', 'admin'];
export const personPattern = /^(?!\s)[^\p{C}]{1,64}(?<!\s)$/u;
export const whyEditNeedsNamespace = 'with pods in every namespace, its owner could take over the cluster';

/** An entry of spec.access. */
export interface ListedAccess {
  readonly name: string;
  readonly role: string;
  readonly namespace?: string | undefined;
  /** As for validSeconds(). */
  readonly for: string;
}

/** Of `8h` or `30d`. undefined unless it is 10m to 365d. */
export function validSeconds(duration: string): number | undefined {
  const [, count, unit = ''] = /^(\d+)([mhd])$/.exec(duration) ?? [];
  const seconds = Number(count) * ({ m: 60, h: 3600 }[unit] ?? 86_400);
  return seconds >= 600 && seconds <= 365 * 86_400 ? seconds : undefined;
}

export interface Grant {
  readonly id: string;
  readonly name: string;
  readonly role: string;
  /** Absent: the whole cluster. */
  readonly namespace?: string | undefined;
  /** ISO 8601. */
  readonly until: string;
}
