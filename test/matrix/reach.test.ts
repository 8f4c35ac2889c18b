/** From a stand-in for a Mac with only the release: a cluster behind a proxy, its Ingress, hooks, and the loss of m1. About 30 minutes. */

import { hash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { reachSchema } from '../../bench/parts/reach-result.ts';
import { saveResult } from '../../bench/parts/results.ts';
import { surroundings } from '../../bench/parts/surroundings.ts';
import { powerOff, powerOn } from '../../src/lab/power.ts';
import { runTool } from '../../src/lab/run-tool.ts';
import { emit, outputOf } from '../lab/on-lab.ts';
import { fill } from '../lab/parts/in-use.ts';
import { drillAnnouncer, onMasters } from '../lab/parts/load-balancer.ts';
import { password, proxy, reachLab } from '../lab/parts/reach-lab.ts';

const name = 'reach';
const { mac, set, write, proxyLog, useInLab } = reachLab(name);
const trivet = (words: string) => mac.run('trivet', ...words.split(' '));
const kubectl = (words: string) => mac.run('kubectl', ...words.split(' '));
const on = (host: string, command: string) => outputOf(name, host, command);
const page = async (...args: string[]) => (await mac.ask('curl', '-skf', '-m', '2', ...args)).stdout;
const soon = { timeout: 240_000, interval: 2000 };
const healthy = () => expect.poll(async () => (await mac.ask('trivet', 'status')).code, soon).toBe(0);

async function refusal(words: string) {
  const { code, stderr } = await mac.ask('trivet', ...words.split(' '));
  expect(code, stderr).not.toBe(0);
  return stderr.replaceAll(/\s+/g, ' ');
}

/** MetalLB lets the node with the lowest of these hashes announce an address. */
const [edge = '', plain = ''] = Array.from({ length: 20 }, (_, index) => `192.0.2.${220 + index}`).filter(
  (address) => hash('sha256', `m1#${address}`) < hash('sha256', `w1#${address}`),
);
const nodeSelector = { edge: 'yes' };
const logged = (event: string) => ({ run: `echo ${event} $TRIVET_HOST >> /root/hooks.log` });

test('the lab, compiling and the past say that they need Linux', async () => {
  for (const words of ['lab status', 'bundle create --from source', 'past log -n a secret/b'])
    expect(await refusal(words)).toMatch(/needs.* Linux/);
});

test('a proxy that refuses is named before the first change, and a hook that fails stops at its host', async () => {
  write('password', 'wrong');
  set('proxy', { ...proxy, url: `${proxy.url}0` });
  expect(await refusal('up -y')).toContain('cannot be used: Connection refused');
  set('proxy', proxy);
  expect(await refusal('up -y')).toContain('refuses the login');
  await on('m1', 'test ! -e /var/lib/trivet && echo theirs > /etc/company.bin');
  write('password', `\ufeff${password}\r\n`);
  write('company.bin', Buffer.from([0, 255, 13, 10]));
  set('files', [{ path: '/etc/systemd', source: 'company.bin' }]);
  expect(await refusal('up -y')).toContain('/etc/systemd is a directory');
  set('files', [{ path: '/etc/company.bin', source: 'company.bin' }]);
  set('hooks', { beforeJoin: [{ run: 'echo no disk; false | cat' }] });
  expect(await refusal('up -y')).toMatch(/no disk.*spec.hooks.beforeJoin/);
  for (const host of ['m2', 'w1']) await on(host, 'test ! -e /etc/company.bin -a ! -e /opt/trivet');
});

test('a cluster is created from a bundle for both architectures, and only containerd has the proxy', async () => {
  const bundle = (await trivet('bundle create --arch arm64,amd64')).trim();
  const script = `cd "$(mktemp -d -p ${mac.home})" && tar -xf ${bundle}/arm64/binaries/tools-*/tools.tar.gz && qemu-aarch64-static lib/ld-linux-aarch64.so.1 --library-path lib bin/haproxy -v`;
  expect(JSON.stringify(await runTool(['sh', '-c', script]))).toContain('aarch64');
  set('bundle', bundle);
  set('hooks', Object.fromEntries(['beforeJoin', 'beforeDrain', 'afterUncordon'].map((event) => [event, [logged(event)]])));
  set('network', { tunnel: 'always' });
  expect(await trivet('plan')).toMatch(/copy your file \/etc\/company.bin.*run beforeJoin: echo.*pull through/s);
  await trivet('up -y');
  await trivet('plan --exit-code');
  expect(await on('w1', 'cat /root/hooks.log; base64 /etc/company.bin')).toBe('beforeJoin w1\nAP8NCg==');
  const holders = await on('m1', `for file in $(grep -ls ${password} /proc/[0-9]*/environ); do cat \${file%/*}/comm; done | sort -u`);
  expect(holders).toBe('containerd\ncontainerd-shim');
  expect(
    await on(
      'm1',
      `systemctl show containerd; find /etc /var/lib/trivet /var/log/trivet -type f -perm -4 -exec grep -h ${password} {} +; true`,
    ),
  ).not.toContain(password);
  for (const log of globSync(`${mac.home}/.local/state/trivet/logs/*`)) expect(readFileSync(log, 'utf8')).not.toContain(password);
});

test('the tunnel of the running cluster gets another port', async () => {
  await fill(name);
  set('network.tunnelPort', 8475);
  await trivet('up -y');
  expect(await on('w1', 'ip -d link show vxlan.trivet')).toContain('dstport 8475');
});

/** What a bundle from source has pushed to the registry. */
const image = 'traefik:v3.7.1';

test('ingress names ports in use, and definitions of another owner', async () => {
  await on('w1', 'systemd-run --collect --unit=web -p RuntimeMaxSec=300 socat TCP-LISTEN:443,fork STDOUT');
  const all = JSON.parse(readFileSync(join(mac.own, 'src/addons/ingress/gateway-api.yaml'), 'utf8').replace(/.*/, ''));
  write('theirs.json', JSON.stringify(all.find((one: { spec: { names: { kind: string } } }) => one.spec.names.kind === 'Gateway')));
  await kubectl('create -f theirs.json');
  const refused = await refusal('addon add ingress -y');
  for (const text of ['where socat listens', 'gatewayApi: existing']) expect(refused).toContain(text);
  set('addons', [{ name: 'ingress', image, gatewayApi: 'existing' }]);
  expect(await refusal('up -y')).toContain('the cluster lacks GatewayClass, HTTPRoute');
  await on('w1', 'systemctl stop web');
  await kubectl('delete -f theirs.json');
});

test('an application answers through an Ingress and an HTTPRoute, on host ports and then on an address', async () => {
  await kubectl('label --overwrite node m1 w1 edge=yes');
  set('addons', [{ name: 'ingress', image, nodeSelector }]);
  await trivet('up -y');
  expect(proxyLog()).toContain('registry.example:5000/v2/addons/library/traefik/blobs');
  write(
    'shop.yaml',
    `apiVersion: apps/v1
kind: DaemonSet
metadata: { name: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template: { metadata: { labels: { app: shop } }, spec: { nodeSelector: { edge: "yes" }, ${onMasters}, containers: [{ name: a, image: "trivet.dev/hello:v1" }] } }
---
apiVersion: v1
kind: Service
metadata: { name: shop, annotations: { metallb.io/loadBalancerIPs: ${plain} } }
spec: { type: LoadBalancer, externalTrafficPolicy: Local, selector: { app: shop }, ports: [{ port: 80, targetPort: 8080 }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: shop }
spec: { rules: [{ http: { paths: [{ path: /, pathType: Exact, backend: { service: { name: shop, port: { number: 80 } } } }] } }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec: { parentRefs: [{ name: traefik, namespace: trivet-ingress }], hostnames: [shop.example], rules: [{ backendRefs: [{ name: shop, port: 80 }] }] }
`,
  );
  await kubectl('apply -f shop.yaml');
  const expectServed = async (address: string) => {
    for (const args of [[`http://${address}`], [`https://${address}`], ['-H', 'Host: shop.example', `http://${address}/healthz`]])
      await expect.poll(() => page(...args), { ...soon, timeout: 90_000, message: args.join(' ') }).toMatch(/^(hello v1|ok)/);
    expect(await page(`http://${address}/healthz`)).toBe('');
  };
  for (const address of ['192.0.2.11', '192.0.2.21']) await expectServed(address);
  set('addons', [
    { name: 'metallb', addresses: ['192.0.2.220-192.0.2.239'] },
    { name: 'ingress', image, nodeSelector, address: edge },
  ]);
  await trivet('up -y');
  await expectServed(edge);
  await expect.poll(() => kubectl('get ingress shop'), soon).toContain(edge);
});

test('m1 loses power, and kubectl and the application go on', async () => {
  const timed = async (context: string) => {
    const start = performance.now();
    await kubectl(`--context ${context} get --raw /version`);
    return performance.now() - start;
  };
  const endForwarder = () =>
    process.kill(Number(readFileSync(globSync(`${mac.home}/.local/state/trivet/forwarders/*/pid`)[0] ?? '', 'utf8')), 'SIGKILL');
  await healthy();
  await timed(name);
  const pairs: number[][] = [];
  for (let round = 0; round < 21; round += 1) pairs.push([await timed(name), await timed(`${name}@m1`)]);
  const [forwarded, direct] = [0, 1].map((side) => pairs.map((pair) => pair[side] ?? 0).sort((a, b) => a - b)[10]);
  for (const address of [edge, plain]) expect(await page(address)).toContain('hello v1');
  const acted = Promise.withResolvers<number>();
  const off = powerOff({ lab: name, machine: 'm1', emit, onActed: () => acted.resolve(performance.now()) });
  const start = await acted.promise;
  const since = () => (performance.now() - start) / 1000;
  const answered = kubectl('get nodes').then(since);
  const failures: Record<'ingress' | 'plain', number[]> = { ingress: [], plain: [] };
  const asked: Promise<void>[] = [];
  for (let at = 0; at < 60; at = await delay(250).then(since))
    for (const [key, address] of [
      ['ingress', edge],
      ['plain', plain],
    ] as const)
      asked.push(
        page(address).then((text) => {
          if (text === '') failures[key].push(at);
        }),
      );
  await Promise.all([off, ...asked]);
  const failed = { ingress: Math.max(0, ...failures.ingress), plain: Math.max(0, ...failures.plain) };
  expect(await page(edge)).toContain('hello v1');
  expect(failed.plain, 'm1 has announced the addresses').toBeGreaterThan(0);
  await expect(kubectl(`--context ${name}@m1 --request-timeout 3s get --raw /version`)).rejects.toThrow('192.0.2.11');
  // As after a restart of the operator's computer.
  endForwarder();
  const figures = { kubectlMs: { forwarded, direct, cold: await timed(name) }, powerOff: { ...failed, kubectl: await answered } };
  console.log(JSON.stringify(figures));
  await kubectl('annotate --overwrite service shop written=yes');
  const { stdout: status } = await mac.ask('trivet', 'status');
  expect(status.replaceAll(/\s+/g, ' ')).toContain('make m1 reachable first, where its pods may be');
  expect(status).not.toContain('--again');
  await saveResult(name, reachSchema.parse({ ...figures, failures, on: await surroundings() }));
  await powerOn({ lab: name, machine: 'm1', emit });
  await healthy();
});

test('a drill measures a power-off through the Ingress', async () => {
  useInLab();
  await drillAnnouncer(name, 'm2', (gap) => expect(gap).toBeGreaterThan(0), `http://${edge}/`);
});

test('hooks run around a reboot; one that fails leaves the node in service', async () => {
  await healthy();
  set('hooks.beforeDrain', [{ run: 'sleep 20', timeoutSeconds: 1 }]);
  expect(await refusal('reboot w1 -y')).toContain('did not finish within its timeoutSeconds');
  expect(await kubectl('get node w1')).not.toContain('SchedulingDisabled');
  set('hooks.beforeDrain', [logged('beforeDrain')]);
  expect(await trivet('reboot w1 --dry-run')).toMatch(/run beforeDrain.*cordon w1.*run afterUncordon/s);
  await trivet('reboot w1 -y');
  expect(await on('w1', 'cat /root/hooks.log')).toBe('beforeJoin w1\nbeforeDrain w1\nafterUncordon w1');
});

test("removing ingress keeps the user's routes, and reset puts the former file back", async () => {
  await trivet('addon remove ingress -y');
  expect(await kubectl('get httproute,ingress -o name')).toMatch(/shop\n.*shop/);
  await trivet('reset -y');
  expect(await on('m1', 'test ! -e /etc/containerd/trivet-proxy/environment && cat /etc/company.bin')).toBe('theirs');
  expect([globSync(`${mac.home}/.local/state/trivet/forwarders/*`), await kubectl('config get-contexts -o name')]).toEqual([[], '']);
});
