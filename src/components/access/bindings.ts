/** The bindings that name personal certificates, whoever has made them. */

import type { Binding, Subject } from '../../model/api-objects.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { quote } from '../../model/quote.ts';
import type { Step } from '../../model/step.ts';
import { type ApiList, apiList } from '../kubeadm/api-list.ts';
import { kubectlAt } from '../kubeadm/kubectl.ts';

export const rbacApi = '/apis/rbac.authorization.k8s.io/v1';

/** Of the objects that trivet makes for a certificate. */
export const accessName = (id: string): string => `trivet-access-${id}`;

export function bindingLists({ internalAddress }: Host, query = ''): readonly Fact<ApiList<Binding>>[] {
  return ['clusterrolebindings', 'rolebindings'].map((kind) => apiList(`${rbacApi}/${kind}${query}`, internalAddress));
}

/** undefined unless the subject is the user of a personal certificate. */
export function holderOf({ kind, name: user }: Subject): { readonly name: string; readonly id: string } | undefined {
  const [, name, id] = /^trivet:(.+):([0-9a-f]{12})$/s.exec(user) ?? [];
  return kind === 'User' && name !== undefined && id !== undefined ? { name, id } : undefined;
}

export function isRevoked(subject: Subject, ids: readonly string[]): boolean {
  return ids.includes(holderOf(subject)?.id ?? '');
}

export function bindingName({ metadata: { name, namespace } }: Binding): string {
  return namespace === undefined ? `the ClusterRoleBinding ${name}` : `the RoleBinding ${namespace}/${name}`;
}

/** None if the binding gives these ids nothing. One that also names others stays for them, unless trivet has made it. */
export function unbindStep(host: Host, phase: string, binding: Binding, ids: readonly string[]): readonly Step[] {
  const { name, namespace, uid } = binding.metadata;
  const { subjects = [] } = binding;
  const isOurs = ids.some((id) => name === accessName(id));
  const changes = subjects.flatMap((subject, index) =>
    isRevoked(subject, ids)
      ? [
          [
            { op: 'test', path: `/subjects/${index}/name`, value: subject.name },
            { op: 'remove', path: `/subjects/${index}` },
          ],
        ]
      : [],
  );
  if (changes.length === 0 && !isOurs) return [];
  const deletes = isOurs || changes.length === subjects.length;
  const target = [
    ...(namespace === undefined ? [] : ['-n', namespace]),
    '--',
    `${namespace === undefined ? 'cluster' : ''}rolebinding/${name}`,
  ];
  const kubectl = (...args: readonly string[]): string => `${kubectlAt(host)} ${quote([...args, ...target])}`;
  // First, as a finalizer keeps a deleted binding in force.
  const patch = kubectl('patch', '--type=json', `--patch=${JSON.stringify(changes.toReversed().flat())}`);
  const script = deletes ? `${patch}; ${kubectl('delete', '--ignore-not-found', '--wait=false')}` : patch;
  const left = kubectl('get', '--ignore-not-found', '--output=jsonpath={.metadata.name} {.subjects[*].name}');
  const own = isOurs ? [name] : subjects.flatMap((subject) => (isRevoked(subject, ids) ? `:${holderOf(subject)?.id}` : []));
  const check = `left=$(${left}) && case $left in *${own.join('*|*')}*) exit 1 ;; esac`;
  const hint = `THEY MAY STILL HAVE ACCESS. Remove the webhook or finalizer that keeps ${bindingName(binding)}, and run the same command again`;
  return [
    {
      id: `${phase}/unbind-${uid}`,
      host: host.name,
      title: `${deletes ? 'delete' : 'remove revoked users from'} ${bindingName(binding)}`,
      action: {
        kind: 'command',
        argv: ['sh', '-c', script, 'unbind'],
        check: ['sh', '-c', check, 'is-unbound'],
        timeoutSeconds: 120,
        hint,
      },
    },
  ];
}
