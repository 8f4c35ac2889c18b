import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLocal } from '../../local/run-local.ts';
import { lostObjects } from './lost-objects.ts';

const root = mkdtempSync(join(tmpdir(), 'trivet-lost-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Answers ranges as `etcdctl get -w fields` does. */
writeFileSync(
  join(root, 'etcdctl'),
  `for word; do case $word in --limit=*) limit=\${word#*=} ;; --sort*) exit 64 ;; esac; from=$to to=$word; done
case $from in *$(cat ${root}/fails)*) echo 'Error: context deadline exceeded' >&2; exit 1 ;; esac
LC_ALL=C awk -v from="$from" -v to="$to" -v limit="$limit" '$1 >= from && $1 < to && ++count <= limit {
  print $1 >> "${root}/read"; printf "\\"Key\\" : \\"%s\\"\\n\\"CreateRevision\\" : %s\\n\\"ModRevision\\" : %s\\n", $1, $2, $3 }
  END { print "\\"More\\" : " (count > limit ? "true" : "false") }' ${root}/keys`,
);

/** Revisions after a restore have 13 digits. */
const base = 1_798_000_000_000;

async function lost(keys: readonly (readonly [key: string, created: number, changed: number])[], page: number, fails = 'nothing') {
  const lines = keys.map(([key, created, changed]) => `/registry/${key} ${base + created} ${base + changed}\n`);
  for (const [name, text] of Object.entries({ keys: lines.toSorted().join(''), fails, read: '' })) writeFileSync(join(root, name), text);
  const fact = lostObjects(`sh ${root}/etcdctl`, base + 5, page);
  return fact.parse(await runLocal(fact.argv));
}

const objects = [
  ['cert-manager.io/certificates/shop/tls', 10, 10],
  ['configmaps/default/new', 8, 8],
  ['configmaps/default/old', 2, 2],
  ['deployments/shop/web', 3, 6],
  ['minions/w1', 2, 12],
  ['minions/w2', 11, 13],
  ['namespaces/shop', 5, 5],
  ['podsecuritypolicies/open', 7, 7],
  ['services/specs/shop/web', 9, 9],
] as const;
const created = ['certificates.cert-manager.io shop/tls', 'services shop/web', 'configmaps default/new', 'podsecuritypolicies open'];

test('lostObjects: names what was created or changed after the backup, and never reads what controllers write', async () => {
  const noise = Array.from({ length: 6000 }, (_, n) => [`${n % 2 ? 'events' : 'pods'}/shop/${n}`, 100 + n, 100 + n] as const);
  expect(await lost([...objects, ...noise], 2)).toEqual({ created, changed: ['deployments shop/web'], nodes: ['w2'] });
  expect(readFileSync(join(root, 'read'), 'utf8')).not.toMatch(/\/(events|pods)\//);
});

test('lostObjects: reports a list that is incomplete', async () => {
  const broken = await lost(objects, 500, 'pods0');
  expect(broken).toMatchObject({ changed: ['deployments shop/web'], incomplete: 'Error: context deadline exceeded' });
  const stdout = `${Array.from({ length: 5001 }, (_, n) => `${n + 6} ${n + 6} "/registry/secrets/shop/${n}"\n`).join('')}complete\n`;
  const many = lostObjects('etcdctl', 5).parse({ code: 0, stdout, stderr: '' });
  expect([many.created[0], many.incomplete]).toEqual(['secrets shop/5000', 'these are the newest 5000 of 5001 objects']);
});
