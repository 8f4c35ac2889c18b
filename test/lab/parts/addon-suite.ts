/** The user's own add-ons on a cluster that is in use: a chart and manifests, from their refusal to their removal. The bundle must have Helm. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { onHost, outputOf, trivet, trivetOk } from '../on-lab.ts';
import { addonLab, charts } from './addon-lab.ts';

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: notes.example.org }
spec:
  group: example.org
  scope: Namespaced
  names: { kind: Note, plural: notes }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
`;
const note = (name: string) => `{"apiVersion": "example.org/v1", "kind": "Note", "metadata": {"name": "${name}"}}`;
const pod = (container: string) =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: own }, spec: { containers: [{ name: a, ${container} }] } }`;
const webhook = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: own }
webhooks:
  - name: own.example.org
    sideEffects: None
    admissionReviewVersions: [v1]
    clientConfig: { service: { namespace: default, name: own } }
    rules: [{ apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps] }]
`;

export function addonSuite(name: string, step: (what: string, work: () => Promise<void>) => void): void {
  const { file, run, kubectl, write, refusal, set } = addonLab(name);
  const helm = (args: string) => outputOf(name, 'm1', `/opt/trivet/bin/helm --kubeconfig /etc/kubernetes/admin.conf -n greeter ${args}`);

  step('a chart is installed by Helm, and removed only with its volume named', async () => {
    const add = ['addon', 'add', 'greeter', '--chart', join(charts, 'greeter'), '-n', 'greeter'];
    const password = `s3cr3t-${Date.now()} '$(x)" 密码`;
    expect(await refusal(...add)).toMatch(/does not render.*set a password/);
    add.push('--values', write('values.json', JSON.stringify({ password })));
    await kubectl('create namespace greeter');
    await kubectl('-n greeter create secret generic greeter');
    const [, adopt = 'false'] = /let Helm adopt it: (.*)/.exec(await refusal(...add)) ?? [];
    await outputOf(name, 'm1', `export KUBECONFIG=/etc/kubernetes/admin.conf; ${adopt}`);
    await run(...add);
    expect(await kubectl(`-n greeter get secret greeter -o 'jsonpath={.data.password}' | base64 -d`)).toBe(password);
    write('values.json', JSON.stringify({ password, image: 'trivet.dev/hello:v2' }));
    expect(await trivetOk('plan', '-f', file)).toContain('update the add-on greeter (change Deployment greeter)');
    await run('up');
    expect(await run('up')).toContain('nothing to change');
    expect(JSON.parse(await helm('list -o json'))).toMatchObject([{ name: 'greeter', revision: '2', status: 'deployed' }]);
    expect((await onHost(name, 'm1', 'grep -rls s3cr3t /var/log/trivet /var/lib/trivet /run/trivet')).stdout).toBe('');
    expect(await refusal('addon', 'remove', 'greeter')).toContain('PersistentVolumeClaim greeter/greeter');
    const { destroys } = JSON.parse(await run('addon', 'remove', 'greeter', '--delete-data', '-o', 'json'));
    expect(destroys).toContain('PersistentVolumeClaim greeter/greeter, with its data');
    expect([await helm('list -q'), await kubectl('-n greeter get deploy,secret -o name')]).toEqual(['', '']);
  });

  const own = (text: string) => ['addon', 'add', 'own', '--manifest', write('own.yaml', text)];

  step('plan refuses missing images, objects of others, unknown kinds and invalid fields', async () => {
    const objects = [
      pod('image: "example.invalid/a:1", prots: 1'),
      '{ apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop } }',
      note('a'),
    ];
    const text = await refusal(...own(objects.join('\n---\n')), '--dry-run');
    for (const part of ['example.invalid/a:1: not in the bundle', 'Service shop/web exists', 'no kind Note', 'prots'])
      expect(text).toContain(part);
  });

  step('a definition with objects of others survives the removal of its add-on', async () => {
    const before = readFileSync(file, 'utf8');
    await run(...own(`${note('own')}\n---\n${definition}`));
    await kubectl(`apply -f - <<< '${note('other')}'`);
    await run('addon', 'remove', 'own');
    expect([await kubectl('get notes -o name'), readFileSync(file, 'utf8')]).toEqual(['note.example.org/other', before]);
  });

  step('an add-on whose object owns a namespace through another one is removed only with that named', async () => {
    const role = (name: string) => ({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name } });
    const createOwned = async (object: ReturnType<typeof role>, owner: string) => {
      const { apiVersion, kind, metadata } = JSON.parse(await kubectl(`get clusterrole ${owner} -o json`));
      const ownerReferences = [{ apiVersion, kind, name: owner, uid: metadata.uid }];
      await kubectl(`apply -f - <<< '${JSON.stringify({ ...object, metadata: { ...object.metadata, ownerReferences } })}'`);
    };
    await run(...own(JSON.stringify(role('tenant'))));
    await createOwned(role('team'), 'tenant');
    await createOwned({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'owned' } }, 'team');
    const spec = { storageClassName: 'none', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
    await kubectl(
      `-n owned apply -f - <<< '${JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec })}'`,
    );
    expect(await refusal('addon', 'remove', 'own')).toContain('ClusterRole tenant, with Namespace owned, PersistentVolumeClaim owned/data');
    await kubectl(`patch namespace owned --type merge -p '{"metadata":{"ownerReferences":null}}'`);
    await run('addon', 'remove', 'own');
    expect(await kubectl('-n owned delete pvc data -o name')).toBe('persistentvolumeclaim/data');
  });

  step('an add-on that does not become ready fails with its events, and its webhook blocks nobody', async () => {
    const { addons = [] } = parse(readFileSync(file, 'utf8')).spec;
    const manifests = [write('own.yaml', `${pod('image: "trivet.dev/hello:v1", command: [/absent]')}\n---\n${webhook}`)];
    set('addons', [...addons, { name: 'own', manifests, timeoutSeconds: 10 }]);
    expect(await refusal('up')).toMatch(/last events of default\/own:.*Failed.*\/absent/s);
    expect(await trivet(['status', '-f', file])).toMatchObject({ code: 0, stdout: expect.stringContaining('incomplete: own') });
    await kubectl('create configmap accepted --dry-run=server');
    await run('addon', 'remove', 'own');
  });
}
