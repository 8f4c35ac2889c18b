/** Objects of a user, for the tests of what commands do to them. */

import { onTestFinished } from 'vitest';
import { outputOf } from '../on-lab.ts';
import { addonLab } from './addon-lab.ts';

export function outcomeLab(name: string) {
  const lab = addonLab(name);
  const send = (verb: string, items: readonly object[]) =>
    lab.kubectl(`${verb} -f - << 'END'\n${JSON.stringify({ apiVersion: 'v1', kind: 'List', items })}\nEND`);
  return {
    ...lab,
    /** Until the test ends. */
    async given(...items: readonly object[]) {
      onTestFinished(async () => void (await send('delete --ignore-not-found --wait=false', items.toReversed())), 60_000);
      await send('apply --server-side', items);
    },
    /** Runs the commands of a remedy as they were printed. */
    follow: (commands = 'false') => outputOf(name, 'm1', `export KUBECONFIG=/etc/kubernetes/admin.conf; ${commands}`),
  };
}

export const object = (apiVersion: string, kind: string, name: string, rest: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});

export const hello = { name: 'hello', image: 'trivet.dev/hello:v1' };

/** It prefers w1, and can run anywhere. */
export function pods(app: string, spec: object = {}) {
  const preference = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['w1'] }] };
  const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } };
  const tolerations = [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }];
  return {
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app } }, spec: { containers: [hello], affinity, tolerations, ...spec } },
  };
}

/** With one attempt. The image has no shell, so it borrows its host's. */
export function job(name: string, script: string, more: object = {}) {
  const folders = ['usr', 'lib', 'lib64'];
  const volumeMounts = folders.map((one) => ({ name: one, mountPath: `/${one}`, readOnly: true }));
  const { template } = pods(name, {
    restartPolicy: 'Never',
    containers: [{ ...hello, command: ['/usr/bin/sh', '-c', script], volumeMounts }],
    volumes: folders.map((one) => ({ name: one, hostPath: { path: `/${one}` } })),
  });
  return object('batch/v1', 'Job', name, { spec: { backoffLimit: 0, template, ...more } });
}

export function definition(kind: string, fields: readonly string[] = []) {
  const plural = `${kind.toLowerCase()}s`;
  const spec = { type: 'object', properties: Object.fromEntries(fields.map((field) => [field, { type: 'string' }])) };
  const properties = { spec, status: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [
    { name: 'v1', served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema: { type: 'object', properties } } },
  ];
  return object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', `${plural}.example.org`, {
    spec: { group: 'example.org', scope: 'Namespaced', names: { kind, plural }, versions },
  });
}

/** Arguments of kubectl that do what an operator would. */
export const report = (what: string, status: string, message = '') =>
  `patch ${what} --subresource=status --type=merge -p '${JSON.stringify({ status: { conditions: [{ type: 'Ready', status, message }] } })}'`;
