import { expect, test } from 'vitest';
import { outdatedDefinitions, revokedKeys } from './left-behind.ts';

test('only keys that the add-on has given as stringData are revoked', () => {
  const secret = (rest: object, more = {}) => [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a', ...more }, ...rest }];
  const managedFields = [{ manager: 'trivet', fieldsV1: { 'f:stringData': { 'f:applied': {}, 'f:moved': {} } } }];
  const live = secret({ data: { applied: '', released: '', moved: '', foreign: '' } }, { managedFields });
  const found = revokedKeys(secret({ data: { moved: '' } }), secret({ stringData: { released: '' } }), live);
  expect(found).toMatchObject([{ keys: ['applied', 'released'] }]);
});

test('a definition is extended only if it loses nothing, and nobody else has written it', () => {
  const definition = (properties: object, manager = 'helm') => {
    const spec = { versions: [{ name: 'v1', schema: { openAPIV3Schema: { properties } } }] };
    return [{ apiVersion: 'v1', kind: 'CustomResourceDefinition', metadata: { name: 'a', managedFields: [{ manager }] }, spec }];
  };
  const wanted = definition({ a: {}, b: {} });
  const lives = [wanted, definition({ a: {} }), definition({ a: {}, c: {} }), definition({ a: {} }, 'argocd')];
  expect(lives.map((live) => outdatedDefinitions(wanted, live)[0]?.isSafe)).toEqual([undefined, true, false, false]);
});
