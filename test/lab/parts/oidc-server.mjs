/** An OIDC provider at the URL of the first argument, with the key and certificate of the second. Logs Ana in, and prints her token. */

import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import Provider from 'oidc-provider';

const [issuer, pem] = [process.argv[2], readFileSync(process.argv[3])];
const client = { client_id: 'kubernetes', client_secret: 'of-the-lab', redirect_uri: 'https://client.invalid/' };
const provider = new Provider(issuer, {
  clients: [{ ...client, redirect_uris: [client.redirect_uri] }],
  claims: { openid: ['sub', 'groups'] },
  ttl: { IdToken: 4 * 3600 },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, groups: ['readers', 'system:masters'] }) }),
});
createServer({ key: pem, cert: pem }, provider.callback()).listen(new URL(issuer).port);

const cookies = new Map();
async function visit(url, form) {
  const headers = { cookie: [...cookies.values()].join('; ') };
  const answer = await fetch(new URL(url, issuer), {
    redirect: 'manual',
    headers,
    ...(form && { method: 'POST', body: new URLSearchParams(form) }),
  });
  for (const line of answer.headers.getSetCookie()) cookies.set(line.split('=')[0], line.split(';')[0]);
  return answer.headers.get('location') ?? answer.json();
}
let next = await visit(`/auth?client_id=kubernetes&response_type=code&scope=openid&redirect_uri=${client.redirect_uri}`);
for (const prompt of ['login', 'consent']) next = await visit(await visit(next, { prompt, login: 'ana', password: 'any' }));
const { id_token: token } = await visit('/token', {
  ...client,
  grant_type: 'authorization_code',
  code: new URL(next).searchParams.get('code'),
});
console.log(`token ${token}`);
