/** The conditions, selectors and quantities of Kubernetes objects. */

import type { KubeNode, NodeSelector, PodObject, Selector, Volume } from '../../model/api-objects.ts';

type Strings = Readonly<Record<string, string>>;

export function hasCondition(object: Pick<KubeNode | PodObject, 'status'> | undefined, type: string): boolean {
  return object?.status?.conditions?.some((one) => one.type === type && one.status === 'True') === true;
}

/** NAMESPACE/NAME of the claim; empty for a volume without one. */
export function claimOf({ spec: { claimRef } }: Volume): string {
  return claimRef === undefined ? '' : `${claimRef.namespace}/${claimRef.name}`;
}

/** Whether one of these nodes can use the volume, and no other one. */
export function isConfined({ spec: { nodeAffinity } }: Volume, names: ReadonlySet<string>, known: readonly KubeNode[]): boolean {
  const users = nodeAffinity === undefined ? [] : known.filter((node) => selectsNode(nodeAffinity.required, node));
  return users.length > 0 && users.every(({ metadata }) => names.has(metadata.name));
}

/** An empty selector matches everything. */
export function selects({ matchLabels = {}, matchExpressions = [] }: Selector, labels: Strings = {}): boolean {
  return Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every((one) => holds(one, labels));
}

/** True without a selector. */
export function selectsNode(selector: NodeSelector | undefined, { metadata: { name, labels = {} } }: KubeNode): boolean {
  return (
    selector?.nodeSelectorTerms.some(
      ({ matchExpressions = [], matchFields = [] }) =>
        matchExpressions.every((one) => holds(one, labels)) && matchFields.every((one) => holds(one, { 'metadata.name': name })),
    ) ?? true
  );
}

function holds({ key, operator, values = [] }: NonNullable<Selector['matchExpressions']>[number], labels: Strings): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  if (value === undefined) return operator === 'NotIn' || operator === 'DoesNotExist';
  if (operator === 'In' || operator === 'NotIn') return values.includes(value) === (operator === 'In');
  if (operator === 'Gt') return Number(value) > Number(values[0]);
  return operator === 'Lt' ? Number(value) < Number(values[0]) : operator === 'Exists';
}

/** In thousandths, rounded up, as Kubernetes counts CPU: 100m is 100, and 1Ki is 1,024,000. 0 for anything that is not a quantity. */
export function milli(quantity: unknown): number {
  const [, number = '0', prefix = '', binary] = /^\+?([\d.]+(?:[eE][+-]?\d+)?)([numkKMGTPE]?)(i)?$/.exec(String(quantity)) ?? [];
  const power = prefix === '' ? 0 : 'num_KMGTPE'.indexOf(prefix === 'k' ? 'K' : prefix) - 3;
  return Math.ceil(Number((Number(number) * (binary ? 1024 : 1000) ** power * 1000).toPrecision(15))) || 0;
}
