import { expect, test } from 'vitest';
import { pathText } from '../../components/differences.ts';
import { editsOf } from './edits.ts';
import { keepingReplicas } from './plan-repair.ts';

const object = (spec: object, managers: Record<string, object> = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: {
    name: 'web',
    managedFields: Object.entries(managers).map(([manager, fields]) => ({ manager, fieldsV1: { 'f:spec': fields } })),
  },
  spec,
});
const found = (wanted: object, live: object, managers: Record<string, object>) =>
  editsOf(object(wanted), object(live, managers)).map(({ path, by, added }) => [pathText(path), by, added].join(' ').trim());
const named = (name: string, fields: object = {}) => ({ [`k:{"name":"${name}"}`]: { '.': {}, 'f:name': {}, ...fields } });

test('editsOf: defaults, spellings, dropped zeros and another order are no edits', () => {
  const wanted = { cpu: 0.5, paused: false, rules: [{ port: 80 }], env: [{ name: 'A' }, { name: 'B' }] };
  const live = { cpu: '500m', history: 10, rules: [{ port: 80, protocol: 'TCP' }], env: [{ name: 'B' }, { name: 'A' }] };
  expect(found(wanted, live, { helm: { 'f:cpu': {}, 'f:history': {}, 'f:rules': {}, 'f:env': { ...named('A'), ...named('B') } } })).toEqual(
    [],
  );
});

test('editsOf: replicas are an edit if a person has set them, and stay if an autoscaler has', () => {
  const scaled = (manager: string) => ({ trivet: { 'f:image': {} }, [manager]: { 'f:replicas': {} } });
  const [wanted, live] = [
    { replicas: 2, image: 'a' },
    { replicas: 5, image: 'a' },
  ];
  expect(found(wanted, live, scaled('kubectl'))).toEqual(['spec.replicas hand']);
  expect(found({ image: 'a' }, live, scaled('kubectl'))).toEqual([]);
  expect(found(wanted, live, scaled('kube-controller-manager'))).toEqual(['spec.replicas controller']);
  expect(keepingReplicas(object(wanted), object(live, scaled('kube-controller-manager'))).spec).toEqual({ image: 'a' });
  expect(keepingReplicas(object(wanted), object(live, scaled('kubectl'))).spec).toEqual(wanted);
});

test('editsOf: finds what was removed, and what was added', () => {
  const wanted = { limits: { cpu: 1 }, env: [{ name: 'A' }, { name: 'B' }] };
  const live = { limits: {}, env: [{ name: 'A' }, { name: 'C' }], hostNetwork: true };
  const managers = { trivet: { 'f:limits': {}, 'f:env': named('A') }, 'kubectl-edit': { 'f:env': named('C'), 'f:hostNetwork': {} } };
  expect(found(wanted, live, managers)).toEqual([
    'spec.limits.cpu hand',
    'spec.env[C] hand /spec/env/1',
    'spec.env[B] hand',
    'spec.hostNetwork hand /spec/hostNetwork',
  ]);
});

test('editsOf: the defaults of an object that was created by hand and handed over are no edits', () => {
  const managers = { trivet: { 'f:image': {} }, 'kubectl-create': { 'f:image': {}, 'f:history': {} } };
  expect(found({ image: 'a' }, { image: 'a', history: 10 }, managers)).toEqual([]);
});

test('editsOf: a list with a schema of 60 levels, as in a definition, is compared to its end', () => {
  const deep = (type: string) => ({ versions: [Array.from({ length: 60 }).reduce<object>((properties) => ({ properties }), { type })] });
  const managers = { 'kubectl-edit': { 'f:versions': {} } };
  expect([found(deep('string'), deep('string'), managers), found(deep('string'), deep('integer'), managers).length]).toEqual([[], 1]);
});
