import { expect, test } from 'vitest';
import { withAddon, withoutAddon } from './edit-addons.ts';
import { portableClusterFile } from './portable-cluster-file.ts';
import { sampleProblems, sampleResult } from './sample-file.ts';

const withList = (list: string) => ({ spec: `controlPlaneEndpoint: {address: 192.0.2.100}\naddons: ${list}` });

test.each([
  ['[{name: ingress, image: {tag: v3}}]', 'it has no such image'],
  ['[{name: ingress, image: v3.7.24}]', 'is only a tag'],
  ['[metric-server]', 'did you mean metrics-server'],
  ['[local-path, {name: local-path}]', 'listed twice'],
  ['[{name: metrics-server, timeoutSeconds: "600"}]', '600 without quotes'],
  ['[{name: a, chart: "oci://example.org/charts/a"}]', 'needs version'],
  ['[metallb]', 'metallb needs addresses'],
  ['[{name: metallb, addresses: [192.0.2.20-192.0.2.100]}]', 'overlaps w1 (192.0.2.21), the endpoint'],
  ['[{name: metallb, addresses: [192.0.2.240/29, 192.0.2.247]}]', 'overlaps 192.0.2.240/29'],
  ['[{name: metallb, addresses: [10.244.1.0/24]}]', 'overlaps podSubnet'],
  ['[{name: metallb, addresses: [192.0.2.250-192.0.2.240]}]', 'the lower one first'],
  ['[{name: monitoring, receivers: [{email: {too: a}}]}]', 'with to, from, smarthost'],
  ['[{name: local-path, directory: /var/lib/kubelet/v}]', 'lasting data'],
  ['[{name: monitoring, values: {}}]', 'monitoring has no values'],
  ['[{name: a, chart: a, manifests: [a]}]', 'has no manifests'],
  ['[{name: a, chart: a, valuesFile: a}]', 'did you mean valuesFiles'],
  ['[{name: a, chart: a, repository: "oci://example.org"}]', 'needs version'],
  ['[{name: a, manifests: ["https://example.org/a"]}]', 'a URL is not read'],
  ['[]\nnetwork: {cni: {addon: a}}', 'is not in spec.addons'],
  ['[local-path, {name: a, chart: a}]\nnetwork: {cni: {addon: a}}', 'needs a pod network'],
])('addons: %s is refused', (list, message) => {
  expect(sampleProblems(withList(list))).toEqual([expect.stringContaining(message)]);
});

test.each(['', '[]', '[{name: metallb, chart: own}]'])('addons: %s is accepted', (list) => {
  expect(sampleProblems(withList(list))).toEqual([]);
});

test('the copy in the cluster names files instead of values and receivers', () => {
  const result = sampleResult(
    withList('[{name: a, chart: a, values: {b: s3cret}}, {name: monitoring, receivers: [{webhook: "http://a/s3cret"}]}]'),
  );
  const text = result.kind === 'ok' ? portableClusterFile(result.spec) : '';
  expect(text.match(/\S+-values.yaml|s3cret/g)).toEqual(['a-values.yaml', 'monitoring-values.yaml']);
});

test.each([
  'spec:\n  lab: a # mine\n',
  'spec:\n  addons: [a, {name: b, values: {c: 0644}}] # mine\n',
  'spec:\n  addons: []\n',
  'spec:\n  addons: # mine\n  # - old\n  lab: a\n',
  'spec:\n  addons:\n  - # why\n    name: a\n    values: *v\n  lab: a\n',
  'spec:\r\n  addons:\r\n  - a # mine\r\n  lab: a\r\n',
  'spec:\n  addons:\n    - name: a\n      values:\n        b: |\n          text\n  lab: a\n',
])('an add-on is added to %j, and removed without a trace', (text) => {
  const added = withAddon(text, { name: 'no', chart: 'a, b' }) ?? '';
  expect(added).toContain('name: "no"');
  expect(withoutAddon(added, 'no')).toBe(text);
});

test('values merge the maps of other add-ons', () => {
  const list = '[{name: a, chart: a, values: &v {b: no}}, {name: b, chart: a, values: {<<: *v, c: 1}}, {name: c, chart: a, values: *v}]';
  expect(sampleResult(withList(list))).toMatchObject({
    spec: { addons: [{ values: { b: false } }, { values: { b: false, c: 1 } }, { values: { b: false } }] },
  });
});

test.each(['false', 'anchor', '[1]', '~'])('values that merge %s are refused with their place', (merged) => {
  expect(sampleResult(withList(`[{name: a, chart: a, values: {b: {<<: ${merged}}}}]`))).toMatchObject({
    problems: [{ path: 'spec.addons[0].values', message: expect.stringContaining('merge key') }],
  });
});

test('values mean what they mean to Helm', () => {
  expect(sampleResult(withList('[{name: a, chart: a, values: {b: no, c: 0644, d: "no"}}]'))).toMatchObject({
    spec: { addons: [{ values: { b: false, c: 420, d: 'no' } }] },
  });
});

test.each(['{webhok: "http://a/s3cret"}', '"http://a/s3cret"', '{slack: a/s3cret}'])(
  'the error for the receiver %s does not repeat it',
  (receiver) => {
    const result = sampleResult(withList(`[{name: monitoring, receivers: [${receiver}]}]`));
    expect([result.kind === 'ok', JSON.stringify(result).includes('s3cret')]).toEqual([false, false]);
  },
);

test('a chart with an oci:// address is a name in that repository', () => {
  expect(sampleResult(withList('[{name: a, chart: "oci://example.org:5000/charts/shop", version: 1.2.3}]'))).toMatchObject({
    spec: { addons: [{ chart: 'shop', repository: 'oci://example.org:5000/charts' }] },
  });
});
