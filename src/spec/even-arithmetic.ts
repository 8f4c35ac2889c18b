/** Why an even number of etcd members is refused. */

import type { Finding, Meaning } from './finding.ts';

/** `with 2 control-plane nodes the cluster stops when either one fails`. */
export function evenArithmetic(count: number, what: string): string {
  if (count === 2) return `with 2 ${what} the cluster stops when either one fails`;
  return `${count} ${what} tolerate the loss of ${count / 2 - 1}, no more than ${count - 1} do`;
}

/** Judges a number of voters. `where`: the place and the code of the finding if it is even. */
export function oddCount(count: number, what: string, where: Required<Pick<Finding, 'path' | 'code'>>, allowEven: boolean): Meaning {
  const many = `${count} ${what}: etcd gets slower with each member, and 7 already tolerate the loss of 3.`;
  if (count % 2 === 1) return { findings: [], warnings: count > 7 ? [many] : [] };
  const message = evenArithmetic(count, what);
  if (allowEven) return { findings: [], warnings: [message] };
  const expected = `${count - 1} or ${count + 1}; --allow-even accepts ${count}`;
  return { findings: [{ ...where, at: 'value', message, expected }], warnings: [] };
}
