import { expect, test } from 'vitest';
import { safeArguments } from './component-arguments.ts';
import type { Note } from './foreign-cluster.ts';

test('safeArguments: leaves out secrets, and names them in a note', () => {
  const notes: Note[] = [];
  const kept = { name: 'event-ttl', value: '2h' };
  const secrets = [
    { name: 'oidc-client-secret', value: 'hunter2' },
    { name: 'oidc-issuer-url', value: 'https://me:hunter2@idp.example.org' },
  ];
  expect(safeArguments('apiServer', [kept, ...secrets], notes)).toEqual([kept]);
  expect(notes).toMatchObject([{ settings: ['apiServer oidc-client-secret', 'apiServer oidc-issuer-url'] }]);
});
