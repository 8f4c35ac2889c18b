/** Kills trivet while hosts join, return or are replaced, at a random call: the same command must continue. TRIVET_SEED repeats a run. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Bundle } from '../../../src/model/bundle.ts';
import type { Cluster } from '../../../src/model/cluster.ts';
import type { Connection } from '../../../src/model/connection.ts';
import type { Host } from '../../../src/model/host.ts';
import { returningHosts } from '../../../src/operations/members/returning-hosts.ts';
import { replace } from '../../../src/operations/members/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { killedAt } from '../../fake-host/crash.ts';
import { fakeBundle } from '../../fake-host/fake-bundle.ts';
import { livingCluster } from '../../fake-host/living-cluster.ts';
import { clusterFile } from '../../fake-host/rehearsal.ts';
import { seededRandom } from '../../parts/seeded-random.ts';

let directory = '';
let bundle: Bundle;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-members-'));
  bundle = await fakeBundle(directory);
});
afterAll(() => rm(directory, { recursive: true }));

type Living = Awaited<ReturnType<typeof livingCluster>>;
type Change = (connection: Connection) => Connection;

interface Story {
  readonly title: string;
  readonly begin: (living: Living) => void;
  /** The command, as the operator repeats it. */
  readonly run: (living: Living, change?: Change) => ReturnType<Living['run']>;
  readonly after: (living: Living) => Cluster;
}

const masterAt = ({ cluster }: Living, number: number): Host => {
  const [host] = cluster.hosts;
  if (host === undefined) throw new Error('no host');
  const address = `192.0.2.${10 + number}`;
  return { ...host, name: `m${number}`, address, internalAddress: address };
};
const replaced = (living: Living): Cluster => ({ ...living.cluster, hosts: [masterAt(living, 4), ...living.cluster.hosts.slice(1)] });
const grown = (living: Living): Cluster => ({
  ...living.cluster,
  hosts: [...living.cluster.hosts, masterAt(living, 4), masterAt(living, 5)],
});

/** As `trivet up` decides it. */
async function runUp(living: Living, cluster: Cluster, change?: Change) {
  const { hosts: leaving } = await returningHosts(cluster, living.read());
  return living.run(leaving.length === 0 ? up : replace, { ...cluster, leaving }, change);
}

const stories: readonly Story[] = [
  {
    title: 'a new host replaces the dead founder',
    begin: (living) => {
      living.powerOff('m1');
      living.machineOf(masterAt(living, 4));
    },
    run: async (living, change) => {
      const { leaving } = await living.plan(['m1'], living.cluster, [masterAt(living, 4)]);
      return living.run(replace, { ...replaced(living), leaving }, change);
    },
    after: replaced,
  },
  {
    title: 'two control-plane nodes join',
    begin: (living) => {
      for (const number of [4, 5]) living.machineOf(masterAt(living, number));
    },
    run: (living, change) => runUp(living, grown(living), change),
    after: grown,
  },
  {
    title: 'the founder was reinstalled',
    begin: (living) => living.reinstall('m1'),
    run: (living, change) => runUp(living, living.cluster, change),
    after: ({ cluster }) => cluster,
  },
];

const stacked = clusterFile({ masters: 3, workers: 0 });
const external = stacked.replace('  hosts:\n', '  etcd: external\n  hosts:\n').replaceAll('[master]', '[master, etcd]');
const seed = Number(process.env.TRIVET_SEED ?? Date.now() % 1_000_000);
/** More than any of them needs: then the run is complete, and the next one has nothing to do. */
const mostCalls = 500;

test.each(
  stories.flatMap((story) => [
    { ...story, text: stacked },
    { ...story, text: external, title: `${story.title}, external etcd` },
  ]),
)(`$title: killed anywhere, the same command completes it (TRIVET_SEED=${seed})`, async ({ title, begin, run, after, text }) => {
  const random = seededRandom(seed + title.length);
  const living = await livingCluster(text, bundle);
  begin(living);
  await run(living, killedAt(1 + Math.floor(random() * mostCalls), random() < 0.5 ? 'before' : 'after'));
  expect((await run(living)).error).toBeUndefined();
  const cluster = after(living);
  const { fake } = living;
  const members = text === external ? [...fake.etcd.values()] : [...fake.members].map(([name, { learner }]) => ({ name, learner }));
  const expected = cluster.hosts.map(({ name }) => ({ name, learner: false }));
  expect(members.toSorted((one, other) => (one.name < other.name ? -1 : 1))).toEqual(
    expected.toSorted((one, other) => (one.name < other.name ? -1 : 1)),
  );
  expect((await living.run(up, cluster)).steps('changed')).toEqual([]);
});
