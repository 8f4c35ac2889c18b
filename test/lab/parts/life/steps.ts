/** What the steps of a random life do on the lab. */

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { compareLabel } from '../../../../src/lab/fill/inventory.ts';
import { openLabCluster } from '../../../../src/lab/fill/lab-cluster.ts';
import { requireHost, requireLab } from '../../../../src/lab/lab-file.ts';
import { powerOff, powerOn } from '../../../../src/lab/power.ts';
import { defaultKubernetesVersion } from '../../../../src/versions/versions.ts';
import { emit, healthyStatus, onHost, outputOf, trivet, trivetOk, until } from '../../on-lab.ts';
import { addonLab } from '../addon-lab.ts';
import { drillFlags, expectDrill } from '../expect-drill.ts';
import { forbidden, type Losses } from '../invariants.ts';
import { archivedNow, archiveOnWorker } from '../past-suite.ts';
import { pauseApiserver } from '../pause-apiserver.ts';
import { reinstall } from '../returning-host.ts';
import { addAddress, secondOf } from '../second-address.ts';

type Arguments = readonly string[];

export interface Doing {
  /** Returns the arguments of a command, after the work that leads to it; or does all of the step. */
  readonly run: (host: string, index: number) => Arguments | Promise<Arguments | undefined>;
  readonly losses?: (host: string) => Losses;
}

const all = ['m1', 'm2', 'm3', 'w1', 'w2'];
const allDead = () => ({ dead: all });
const dead = (host: string) => ({ dead: [host] });

export function lifeSteps(name: string): Readonly<Record<string, Doing>> {
  const { file, set, run, write } = addonLab(name);
  const kubectl = async (args: string, object?: object) =>
    (await openLabCluster(name)).kubectl(args.split(' '), object && { stdin: JSON.stringify(object) });
  const power = (turn: typeof powerOn | typeof powerOff, hosts: Arguments) =>
    Promise.all(hosts.map((machine) => turn({ lab: name, machine, emit })));
  const command = (...args: Arguments): Doing => ({ run: () => args });
  const changing = (change: (index: number) => void): Doing => ({
    run: (_, index) => {
      change(index);
      return ['up'];
    },
  });
  const repaired = (fault: string): Doing => ({
    run: async (host) => {
      await outputOf(name, host, `rm -f /var/lib/trivet/repairs; ${fault}`);
      await until(
        'it is repaired',
        150,
        async () => (await onHost(name, host, 'grep -q \'"done"\' /var/lib/trivet/repairs')).code === 0,
        2000,
      );
      await healthyStatus(file);
    },
    losses: dead,
  });
  const backUp = async () => write('backup-of-life', JSON.parse(await trivetOk('backup', 'now', '-f', file, '-o', 'json')).path);
  const backup = () => readFileSync(join(dirname(file), 'backup-of-life'), 'utf8');
  const forbid = (what: string, works: () => Promise<boolean>) => forbidden.set(name, new Map(forbidden.get(name)).set(what, works));
  const labelled = (index: number) => ({ name: `life-${index}`, namespace: 'shop', labels: { [compareLabel]: 'true' } });
  return {
    up: command('up'),
    'doctor --fix': command('doctor', '--fix'),
    'certs renew': command('certs', 'renew'),
    'etcd defrag': command('etcd', 'defrag'),
    'secrets rotate': command('secrets', 'rotate'),
    'certs rotate': command('certs', 'rotate', '--restart-pods'),
    'certs rotate --rollback': command('certs', 'rotate', '--rollback'),
    'doctor --production': { run: async () => void expect((await trivet(['doctor', '--production', '-f', file])).code).toBe(4) },
    'backup now': { run: async () => void (await backUp()) },
    'another backup': { run: async () => void (await trivet(['backup', 'now', '-f', file])) },
    'change the apiserver': changing((index) =>
      set('kubernetes.kubeadm.clusterConfiguration.apiServer.extraArgs', [{ name: 'event-ttl', value: `${100 + index}m` }]),
    ),
    'change the kubelet': changing((index) => set('kubernetes.kubeadm.kubeletConfiguration.maxPods', 111 + index)),
    'change an add-on': changing((index) => {
      write(
        'life.yaml',
        JSON.stringify({
          apiVersion: 'v1',
          kind: 'ConfigMap',
          metadata: { name: 'life', namespace: 'default' },
          data: { step: `${index}` },
        }),
      );
      set('addons', [{ name: 'life', manifests: ['life.yaml'] }]);
    }),
    'addon remove': command('addon', 'remove', 'life'),
    reboot: { run: (host) => ['reboot', host] },
    'maintenance start': { run: (host) => ['maintenance', 'start', host] },
    'maintenance end': { run: (host) => ['maintenance', 'end', host] },
    'stop and start': {
      run: async () => {
        await run('stop');
        await run('start');
      },
    },
    join: command('join', 'w2=192.0.2.22'),
    remove: { ...command('remove', 'w2', '--discard-volumes'), losses: () => ({ removed: ['w2'] }) },
    replace: {
      run: async (host) => {
        await reinstall(await requireLab(name), host);
        return ['replace', host];
      },
      losses: (host) => ({ dead: [host], reinstalled: [host] }),
    },
    'clean and join': { run: (host) => ['replace', host] },
    // A host of a lab boots with its first address only.
    'renumber and back': {
      run: async (host) => {
        const { address } = requireHost(await requireLab(name), host);
        await addAddress(name, host, secondOf(address));
        await run('renumber', host, secondOf(address));
        return ['renumber', host, address];
      },
    },
    'move to a VIP': command('endpoint', 'move', '--to', 'vip-on-masters', '--vip', '192.0.2.100', '--unused-for', '10'),
    'move to local-care': command('endpoint', 'move', '--to', 'local-care', '--unused-for', '10'),
    'endpoint rollback': command('endpoint', 'rollback', '--unused-for', '10'),
    'upgrade --rollback': command('upgrade', '--rollback', '--no-clients'),
    'restore --abandon': command('restore', '--abandon'),
    upgrade: command('upgrade', defaultKubernetesVersion, '--no-clients'),
    // It takes back the pods that were made since.
    restore: { run: () => ['restore', backup(), '--discard-changes'], losses: () => ({ discarded: true }) },
    'reset and restore': {
      run: async () => {
        await backUp();
        await run('reset');
        await run('restore', backup());
      },
      losses: allDead,
    },
    'power off': { run: async (host) => void (await power(powerOff, [host])), losses: dead },
    'power on': {
      run: async (host) => {
        await power(powerOn, [host]);
        await healthyStatus(file);
      },
      losses: dead,
    },
    'fence and power on': {
      run: async (host) => {
        await run('fence', host);
        await power(powerOn, [host]);
        await healthyStatus(file);
      },
      losses: dead,
    },
    drill: {
      run: async (host) => {
        const args = ['drill', 'run', 'machine-power-off', '--victim', host, '-f', file, ...drillFlags];
        await expectDrill(async () => (await trivet(args)).stdout);
      },
      losses: dead,
    },
    'power cut': {
      run: async () => {
        await power(powerOff, all);
        await power(powerOn, all);
        await healthyStatus(file);
      },
      losses: allDead,
    },
    'pause an apiserver': { run: async (host, index) => void (await pauseApiserver(name, host, 1 + (index % 4))) },
    'reload a firewall': {
      run: async (host) => {
        await outputOf(name, host, 'nft flush ruleset');
        await healthyStatus(file);
      },
    },
    'lose the data of etcd': repaired('systemctl stop kubelet; pkill -KILL -x etcd; rm -r /var/lib/etcd/member; systemctl start kubelet'),
    'hang a kubelet': repaired('pkill -STOP -x kubelet'),
    'shut down and boot': {
      run: async (machine) => {
        await onHost(name, machine, 'systemctl --no-block poweroff');
        await until('it is off', 300, () => powerOn({ lab: name, machine, emit }), 2000);
        await healthyStatus(file);
      },
      losses: dead,
    },
    'create objects': {
      run: async (_, index) => {
        const items = ['Secret', 'ConfigMap'].map((kind) => ({
          apiVersion: 'v1',
          kind,
          metadata: labelled(index),
          data: { step: btoa(`${index}`) },
        }));
        await kubectl('apply -f -', { apiVersion: 'v1', kind: 'List', items });
      },
    },
    // The first one begins the archive, which the rest of the life keeps.
    'delete and bring back': {
      run: async (_, index) => {
        await archiveOnWorker(name);
        await run('up');
        const secret = `past-${index}-${Date.now()}`;
        await kubectl(`-n shop create secret generic ${secret} --from-literal=step=${index}`);
        const at = await archivedNow(file);
        await kubectl(`-n shop delete secret ${secret}`);
        await run('past', 'restore', '-n', 'shop', `secret/${secret}`, '--at', at);
        expect(await kubectl(`-n shop get secret ${secret} -o jsonpath={.data.step}`)).toBe(btoa(`${index}`));
      },
    },
    'grant and revoke': {
      run: async (_, index) => {
        const [person, kubeconfig] = [`person-${index}`, join(dirname(file), `person-${index}-${Date.now()}.kubeconfig`)];
        await trivetOk('access', 'add', person, '--role', 'view', '--to', kubeconfig, '-f', file);
        const text = readFileSync(kubeconfig, 'utf8');
        const works = async () => {
          const cluster = await openLabCluster(name);
          const script = `kubectl --kubeconfig /dev/stdin --server https://${cluster.master.address}:6443 get pods > /dev/null 2>&1; echo $?`;
          return (await cluster.run(cluster.master, ['sh', '-c', script], { stdin: text })).trim() === '0';
        };
        expect(await works()).toBe(true);
        await run('access', 'revoke', person);
        forbid(`the kubeconfig of ${person}`, works);
      },
    },
    'deny traffic': {
      run: async (_, index) => {
        const spec = { podSelector: { matchLabels: { app: 'front' } }, policyTypes: ['Ingress'] };
        await kubectl('apply -f -', { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: labelled(index), spec });
        // A node always reaches its own pods.
        const works = async () => {
          const cluster = await openLabCluster(name);
          const rows = await kubectl('-n shop get pods -l app=front -o jsonpath={range.items[*]}{.spec.nodeName},{.status.podIP};{end}');
          const others = [...rows.matchAll(/(\w+),([\d.]+);/g)].flatMap(([, node, address]) =>
            node === cluster.master.name ? [] : [address],
          );
          const script = 'for address; do curl -s -o /dev/null --max-time 2 "http://$address:8080/" && echo reached; done; true';
          return (await cluster.run(cluster.master, ['sh', '-c', script, 'probe', ...(others as string[])])) !== '';
        };
        await until('the policy is enforced', 10, async () => !(await works()));
        forbid('a connection to shop/front', works);
      },
    },
  };
}
