import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { clusterFile, specOf } from '../../../../test/fake-host/rehearsal.ts';
import { authenticationText } from './oidc.ts';

const spec = specOf(clusterFile({ masters: 1, workers: 0 }));
const oidc = { issuer: 'https://id.example.org', clientId: '1' };

test("authenticationText keeps the user's anonymous rules and issuers, and refuses another file", () => {
  const own = {
    kind: 'AuthenticationConfiguration',
    anonymous: { enabled: true },
    jwt: [{ issuer: { url: 'https://other.example.org' } }],
  };
  const added = { issuer: { audiences: ['1'] }, claimMappings: { groups: { prefix: 'oidc:' } } };
  expect(parse(authenticationText(spec, oidc, JSON.stringify(own)))).toMatchObject({ ...own, jwt: [...own.jwt, added] });
  for (const bad of ['kind: Policy', 'a: *b', `kind: ${own.kind}\nanonymous:\n\tenabled: false`])
    expect(() => authenticationText(spec, oidc, bad)).toThrow('no valid AuthenticationConfiguration');
});
