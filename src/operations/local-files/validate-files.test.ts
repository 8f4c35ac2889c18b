import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { specOf } from '../../../test/fake-host/rehearsal.ts';
import { validateFiles } from './validate-files.ts';

function validate(more: string, files: Record<string, string> = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'validate-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text, { mode: 0o700 });
  const { PATH } = process.env;
  process.env.PATH = `${directory}:${PATH}`;
  onTestFinished(() => void Object.assign(process.env, { PATH }));
  const text = `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata: { name: prod }
spec:
  hosts: [{ name: m1, address: 192.0.2.11, roles: [master, worker] }]
  ${more.replaceAll('HERE', directory)}
`;
  return validateFiles(specOf(text, 'cluster.yaml'));
}

const findings = (part: string) => ({ findings: [expect.stringContaining(part)] });
const failingHelm = (error: string) => ({
  helm: `#!/bin/sh\n[ "$1" != version ] || exec echo v4.2.0\necho 'Error: ${error}' >&2; exit 1\n`,
  'shop.tgz': '',
});

test('validateFiles names both add-ons of an object that is defined twice', async () => {
  const files = { 'a.yaml': '{ apiVersion: v1, kind: ConfigMap, metadata: { name: same } }' };
  const twice = validate('addons: [{ name: one, manifests: [HERE/a.yaml] }, { name: two, manifests: [HERE/a.yaml] }]', files);
  await expect(twice).rejects.toMatchObject(findings('add-on two: ConfigMap default/same is already defined by one'));
});

test('validateFiles names the key of a Secret that is not base64, without its value', async () => {
  const files = {
    'a.yaml': '{ apiVersion: v1, kind: Secret, metadata: { name: db }, data: { user: "YW5h\\n", none: , password: hunter2! } }',
  };
  await expect(validate('addons: [{ name: db, manifests: [HERE/a.yaml] }]', files)).rejects.toMatchObject({
    findings: ['add-on db: data.password of Secret default/db is not base64\n  Remedy: put plain text under stringData'],
  });
});

test('validateFiles refuses access that cannot be confined', async () => {
  const access = validate('access: [{ name: ana, role: edit, namespace: kube-system }]');
  await expect(access).rejects.toMatchObject(findings('access of ana: the role edit cannot be confined'));
});

test('validateFiles excuses a chart that demands missing values, but no damaged one', async () => {
  const addons = 'addons: [{ name: shop, chart: HERE/shop.tgz, valuesFiles: [HERE/kept-elsewhere.yaml] }]';
  const { unchecked } = await validate(addons, failingHelm('execution error at (shop/templates/a.yaml:1:3): a password is needed'));
  expect(unchecked).toEqual([expect.stringContaining('kept-elsewhere.yaml'), expect.stringContaining('a password is needed')]);
  await expect(validate(addons, failingHelm('unexpected EOF'))).rejects.toMatchObject(findings('unexpected EOF'));
});

test('validateFiles hides the secrets that Helm quotes', async () => {
  const addons = 'addons: [{ name: shop, chart: HERE/shop.tgz, values: { password: "*hunter22: x" } }]';
  await expect(validate(addons, failingHelm('unknown anchor hunter22'))).rejects.toMatchObject(findings('unknown anchor «secret»'));
});
