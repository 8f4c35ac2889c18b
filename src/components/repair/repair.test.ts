/** Runs repair.sh for a hosted member, with a fake etcdctl that keeps the member list. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { shellProgram } from '../shell-program.ts';
import { storedRepairs } from './repair-record.ts';

const line = (id: string, n: number, learner = false) =>
  `${id}, started, e${n}, https://192.0.2.3${n}:2380, https://192.0.2.3${n}:2379, ${learner}`;
const three = [line('a1', 1), line('a2', 2), line('a3', 3)];

function look({
  words = 'panic: "page" 7 \\ is zero',
  members = three,
  silent = '',
  freeMb = 9000,
  earlier = 0,
  record = '',
  frozen = '',
  owner = '',
  cause = '',
}) {
  const root = mkdtempSync(join(tmpdir(), 'trivet-repair-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const path = (name: string) => join(root, name);
  mkdirSync(path('data/member'), { recursive: true });
  const scope = 'freezer/kubepods.slice/burstable.slice/pod.slice/container.scope';
  for (const directory of [scope, 'drills/d1', 'run/trivet', 'proc/7', 'proc/sys/kernel/random'])
    mkdirSync(path(directory), { recursive: true });
  const done = { formatVersion: 1, at: Math.floor(Date.now() / 1000), kind: 'etcd', state: 'done', cause, detail: '' };
  const files = {
    members: `${members.join('\n')}\n`,
    words,
    config: '',
    'data/member/old': '',
    [`${scope}/freezer.state`]: 'FROZEN\n',
    [`${scope}/cgroup.procs`]: '7\n',
    'proc/7/stat': `7 ${frozen} 7 7 0\n`,
    'proc/sys/kernel/random/boot_id': 'boot\n',
    history: `${JSON.stringify(done)}\n`.repeat(earlier),
  };
  const drill = { 'drills/d1/repair': 'etcd\n', 'drills/d1/owner': 'the drill', 'run/trivet/operator.owner': owner };
  for (const [name, text] of Object.entries({ ...files, ...(record && { record }), ...(owner && drill) })) writeFileSync(path(name), text);
  const program = shellProgram('components/repair/repair.sh', {
    ...Object.fromEntries(
      ['run', 'data', 'history', 'obstacle', 'pid_file', 'config', 'joining', 'proc', 'freezer', 'drills'].map((name) => [
        name,
        path(name),
      ]),
    ),
    ...{ host: 'e3', name: 'e3', address: '192.0.2.33', endpoints: 'others', ca: 'c', cert: 'c', key: 'k', unit: 'trivet-etcd.service' },
    ...{ records: path('record'), per_day: 3, is_node: '', topology: 'hosted', quota: 1e9, apiservers: '', maintenance: 'false' },
  });
  const { calls } = runProgram(program, ['look'], {
    systemctl: 'case $* in *NRestarts*) echo 9 ;; esac',
    journalctl: `cat ${path('words')}`,
    df: `echo ${freeMb}`,
    sleep: '',
    flock: owner ? '[ $3 != 8 ]' : '',
    etcdctl: `list=${path('members')}
case $* in
  *'member list') cat $list ;;
  *'member remove a3') sed -i /^a3/d $list ;;
  *'member add'*) echo '${line('b3', 3, true)}' >> $list ;;
  *'member promote b3') sed -i s/true/false/ $list ;;
  *192.0.2.33*'get health' | *'${silent || 'none'}'*'get health') exit 1 ;;
esac`,
  });
  const last = (name: string) =>
    readdirSync(root).includes(name) ? readFileSync(path(name), 'utf8').trim().split('\n').at(-1) || undefined : undefined;
  const text = last('obstacle-etcd') ?? last('history');
  return {
    freezer: readFileSync(path(`${scope}/freezer.state`), 'utf8').trim(),
    changes: calls.flatMap((call) => /member (remove|add|promote)|systemctl stop/.exec(call)?.[0] ?? []),
    data: readdirSync(path('data'), { recursive: true }).map((name) => String(name).replace(/\d{8}T\d{6}Z/, 'TIME')),
    repair: text === undefined ? undefined : storedRepairs.schema.safeParse(JSON.parse(text)).data,
  };
}

test('a member that crashes on its data leaves, keeps them aside, and joins as a learner', () => {
  expect(look({})).toMatchObject({
    changes: ['systemctl stop', 'member remove', 'member add', 'member promote'],
    data: ['trivet-damaged-TIME', 'trivet-damaged-TIME/old'],
    repair: { state: 'done', cause: 'panic: "page" 7 \\ is zero' },
  });
});

test("a drill's repair works under its lock, and does not count against the limit", () => {
  expect(look({ owner: 'the drill', earlier: 3, cause: 'a drill: panic' }).repair).toMatchObject({
    state: 'done',
    cause: expect.stringMatching(/^a drill: panic: "page"/),
  });
});

test.each([
  [{ silent: '192.0.2.32' }, 'the member at https://192.0.2.32:2379 does not answer'],
  [{ members: [...three, line('a4', 4, true)] }, 'another member is joining'],
  [{ members: three.slice(0, 2) }, 'the others do not list this member'],
  [{ members: three.slice(1) }, 'that needs two other members'],
  [{ members: [] }, 'the other members have no quorum'],
  [{ freeMb: 150 }, 'its disk lacks 50 MB'],
  [{ earlier: 3 }, 'that was needed 3 times within a day'],
  [{ owner: 'another command' }, 'a command of trivet is running'],
  [{ record: '{"kind":"removal"}' }, undefined],
  [{ words: 'panic: write /var/lib/etcd/member/wal/0.tmp: no space left on device' }, undefined],
  [{ words: '{"level":"fatal","msg":"discovery failed","error":"open /pki/peer.crt: no such file"}' }, undefined],
  [{ words: '{"level":"warn","msg":"slow fdatasync"}' }, undefined],
])('nothing is touched with %j', (given, why) => {
  const { changes, data, repair } = look(given);
  expect([changes, data]).toEqual([[], ['member', 'member/old']]);
  expect(repair?.detail).toEqual(why && expect.stringContaining(why));
});

test.each([
  ['(runc:[2:INIT]) D 1', 'THAWED'],
  ['(runc:[2:INIT]) D 812', 'FROZEN'],
  ['(postgres) D 1', 'FROZEN'],
])('a frozen container with the process %s is then %s', (frozen, freezer) => {
  expect(look({ frozen, words: '' }).freezer).toBe(freezer);
});
