/** Tests trivet care as it runs on a node, with failures of its backends and of the daemon itself. */

import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type CareBackend, startBackend } from '../../bench/parts/care-backend.ts';
import { addressOf, allUp, type CareDaemon, careFlags, type DaemonInput, startDaemon, summary } from '../../bench/parts/care-daemon.ts';
import { type HeldConnections, holdConnections } from '../../bench/parts/care-held.ts';
import { type CareLab, careMasters, careNode, careVip, httpsPort, openCareLab } from '../../bench/parts/care-lab.ts';
import { probeVip } from '../../bench/parts/care-probes.ts';
import { onMachine } from '../../bench/parts/on-machine.ts';
import type { CareStatus } from '../../src/care/status.ts';
import { monotonicMs } from '../../src/drill/probes/monotonic.ts';
import { quote } from '../../src/model/quote.ts';
import { emit, onHost as tryOnHost } from './on-lab.ts';
import { endsOf, hostState, sendRequests } from './parts/care-clients.ts';
import { refusalOf } from './parts/tcp-on-host.ts';

/** Generous, because the computer may be busy: these tests check the behaviour, and bench/care.ts measures the times. */
const deadlineSeconds = 160;
const name = process.env.TRIVET_TEST_CARE_LAB ?? 'caretest';
const [m1, m2, m3] = careMasters;

let care: CareLab;
let before: string;

beforeAll(async () => {
  // The same packages as in the other tests of trivet care, so that they share an image.
  care = await openCareLab({ name, packages: ['ipvsadm', 'kmod'], idle: process.env.TRIVET_TEST_IDLE !== undefined, emit });
  before = await hostState(care);
});

afterAll(async () => {
  await care?.close();
});

describe.each(['nft', 'proxy'] as const)('trivet care --backend %s', (dataplane) => {
  let daemon: CareDaemon;
  let held: HeldConnections;

  beforeAll(async () => {
    daemon = await startDaemon(care, { dataplane });
  });

  afterAll(async () => {
    await held?.close();
    await daemon?.stop();
  });

  test('all backends are UP, and get new connections in turn', async () => {
    const status = await daemon.until('all UP', deadlineSeconds, allUp);
    expect(status).toMatchObject({ table: 'serve', dataplane: { kind: dataplane }, discovery: { kind: 'off' } });
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set(careMasters));
    held = holdConnections(name, careNode, heldPlan());
    await allHeld();
  });

  test('a killed backend is DOWN, and the others take over its clients; it returns after a restart', async () => {
    const killedMs = care.backend(m2).signal('SIGKILL');
    await stateOf(m2, 'DOWN');
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set([m1, m3]));
    await allHeld(m1, m3);
    expect(endsOf(held, m2, killedMs)).not.toEqual([]);
    await care.restart(m2);
    await daemon.until('all UP again', deadlineSeconds, allUp);
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set(careMasters));
  });

  test('a backend that pauses for 3 s gets no new connections, and keeps its own', { meta: { safety: true } }, async () => {
    await rehold();
    const pausedMs = care.backend(m1).signal('SIGSTOP');
    await delay(3000);
    care.backend(m1).signal('SIGCONT');
    const { changes } = await daemon.until('all UP again', deadlineSeconds, allUp);
    expect(changes.map(({ what }) => what)).toContain('UP → SUSPECT');
    expect(endsOf(held, m1, pausedMs)).toEqual([]);
  });

  test('a frozen backend, which still accepts connections, is DOWN and its clients are cut; it returns', async () => {
    await rehold();
    const frozenMs = care.backend(m1).signal('SIGSTOP');
    await stateOf(m1, 'DOWN');
    await allHeld(m2, m3);
    expect(new Set(endsOf(held, m1, frozenMs))).toEqual(new Set([dataplane === 'nft' ? 'ECONNABORTED' : 'ECONNRESET']));
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set([m2, m3]));
    care.backend(m1).signal('SIGCONT');
    await daemon.until('all UP again', deadlineSeconds, allUp);
  });

  test('the same for an isolated backend', async () => {
    await rehold();
    const sinceMs = monotonicMs();
    await care.cutOff(m3);
    await stateOf(m3, 'DOWN');
    await allHeld(m1, m2);
    expect(new Set(endsOf(held, m3, sinceMs))).toEqual(new Set([dataplane === 'nft' ? 'ECONNABORTED' : 'ECONNRESET']));
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set([m1, m2]));
    await care.plugIn(m3);
    await daemon.until('all UP again', deadlineSeconds, allUp);
  });

  test.each([401, 403])('a backend that answers %i stays UP', async (readyz) => {
    await behave(m2, readyz);
    await checkedAgain(m2, 3);
    expect(await stateNow(m2)).toMatchObject({ state: 'UP', weight: 1 });
    await behave(m2, 200);
  });

  test('a backend that answers 500 is DRAIN: no new connections, established ones stay', async () => {
    await rehold();
    const sinceMs = monotonicMs();
    await behave(m2, 500);
    expect(await stateOf(m2, 'DRAIN')).toMatchObject({ weight: 0 });
    expect(await sendRequests(care, 12)).not.toContain(m2);
    await delay(2000);
    expect(await stateNow(m2)).toMatchObject({ state: 'DRAIN', weight: 0 });
    expect(endsOf(held, m2, sinceMs)).toEqual([]);
    expect([...held.open().values()]).toContain(m2);
    await behave(m2, 200);
    await daemon.until('all UP again', deadlineSeconds, allUp);
  });

  test('a slow backend stays UP; after a timeout it gets no new connections, and keeps its own', async () => {
    const sinceMs = monotonicMs();
    await behave(m1, 200, 300);
    await checkedAgain(m1, 3);
    expect(await stateNow(m1)).toMatchObject({ state: 'UP', weight: 1 });
    await behave(m1, 200, 5000);
    expect(await stateOf(m1, 'SUSPECT')).toMatchObject({ weight: 0 });
    expect(await sendRequests(care, 6)).not.toContain(m1);
    expect(endsOf(held, m1, sinceMs)).toEqual([]);
    await behave(m1, 200);
    await daemon.until('all UP again', deadlineSeconds, allUp);
  });

  test('no request is lost while a backend shuts down like an apiserver', { meta: { safety: true } }, async () => {
    const probes = probeVip(care, 3000);
    await delay(1000);
    await care.backend(m3).tell({ do: 'shutdown', afterMs: 4000 });
    await stateOf(m3, 'DRAIN');
    await care.backend(m3).ended;
    await stateOf(m3, 'DOWN');
    await delay(500);
    const events = (await probes.stop()).filter(({ probe }) => probe === 'new connections');
    expect(events.length).toBeGreaterThan(50);
    expect(events.filter(({ ok }) => !ok)).toEqual([]);
    await care.restart(m3);
    await daemon.until('all UP again', deadlineSeconds, allUp);
  });

  test('1% packet loss and a daemon that is stopped for 2 s: no backend is DOWN', async () => {
    const sinceMs = monotonicMs();
    const loss = (hook: string) =>
      `add chain inet loss ${hook} { type filter hook ${hook} priority -400; }; add rule inet loss ${hook} numgen random mod 1000 < 10 drop`;
    await onMachine(care.lab, careNode, `nft 'add table inet loss; ${loss('input')}; ${loss('output')}'`);
    await delay(5000);
    const pid = await daemon.pid();
    process.kill(pid, 'SIGSTOP');
    if (dataplane === 'nft') expect(new Set(await sendRequests(care, 3))).toEqual(new Set(careMasters));
    await delay(2000);
    process.kill(pid, 'SIGCONT');
    await delay(3000);
    await onMachine(care.lab, careNode, 'nft delete table inet loss');
    expect((await daemon.log(sinceMs)).filter(({ to }) => to === 'DOWN')).toEqual([]);
    await daemon.until('all UP', deadlineSeconds, allUp);
  });

  test('after kill -9 of the daemon the rules stay active, and the next one keeps them', async () => {
    const earlier = await daemon.status();
    process.kill(await daemon.pid(), 'SIGKILL');
    // The proxy forwards connections itself, so it must be running again first.
    if (dataplane === 'nft') expect(new Set(await sendRequests(care, 3))).toEqual(new Set(careMasters));
    const later = await daemon.until('another daemon', deadlineSeconds, (status) => status.pid !== earlier.pid && allUp(status));
    expect(later.table).toBe('serve');
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set(careMasters));
  });

  test('without backends connections are refused at once; they work again once backends return', async () => {
    for (const machine of careMasters) care.backend(machine).signal('SIGKILL');
    await daemon.until('reject', deadlineSeconds, (status) => status.table === 'reject');
    expect(await onMachine(care.lab, careNode, refusalOf(`https://${careVip}:${httpsPort}/`))).toMatch(/^curl (7|35|56), 0 repeats/);
    for (const machine of careMasters) await care.restart(machine);
    await daemon.until('all UP again', deadlineSeconds, allUp);
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set(careMasters));
  });

  // Slow, and independent of the data plane.
  const once = dataplane === 'nft' ? test : () => undefined;
  once('a flapping backend is held down although it answers', async () => {
    for (let times = 0; times < 3; times++) {
      care.backend(m1).signal('SIGKILL');
      await stateOf(m1, 'DOWN');
      await care.restart(m1);
      if (times < 2) await daemon.until('UP between', deadlineSeconds, (status) => backendIn(status, m1).state !== 'DOWN');
    }
    const heldDown = await daemon.until('held down', deadlineSeconds, (status) => /held down/.test(backendIn(status, m1).why));
    expect(backendIn(heldDown, m1)).toMatchObject({ state: 'SUSPECT', weight: 0 });
    await daemon.until('all UP in the end', deadlineSeconds, allUp);
  });

  test('stopping and --clean restore the host', async () => {
    await held.close();
    await daemon.stop();
    if (dataplane === 'nft') expect(await sendRequests(care, 1)).not.toEqual(['curl 7']);
    await onMachine(care.lab, careNode, `trivet care --clean --vs ${careVip}:${httpsPort}`);
    expect(await hostState(care)).toBe(before);
    await onMachine(care.lab, careNode, `trivet care --clean --vs ${careVip}:${httpsPort}`);
    expect(await hostState(care)).toBe(before);
  });

  const stateOf = async (machine: string, state: string) =>
    backendIn(await daemon.until(`${machine} ${state}`, deadlineSeconds, (status) => isSettled(status, machine, state)), machine);
  const stateNow = async (machine: string) => backendIn(await daemon.status(), machine);
  const heldPlan = () => ({ host: careVip, port: httpsPort, count: 9, ca: care.certificates.ca, idle: true });
  const allHeld = (...machines: readonly string[]) =>
    waitUntil(`nine connections held ${machines.join(' ')}`, () => {
      const backends = [...held.open().values()];
      return backends.length === 9 && (machines.length === 0 || backends.every((backend) => machines.includes(backend)));
    });
  /** Opens new held connections, spread over all backends. */
  const rehold = async () => {
    await held.close();
    held = holdConnections(name, careNode, heldPlan());
    await allHeld();
    expect(new Set(held.open().values())).toEqual(new Set(careMasters));
  };
});

describe('trivet care without the daemon', () => {
  test('--run-once applies the rules and exits; --clean removes them', async () => {
    await onMachine(care.lab, careNode, quote(['trivet', 'care', ...careFlags(care, { dataplane: 'nft' }), '--run-once']));
    expect(new Set(await sendRequests(care, 6))).toEqual(new Set(careMasters));
    await onMachine(care.lab, careNode, `trivet care -C --vs ${careVip}:${httpsPort}`);
    expect(await hostState(care)).toBe(before);
  });

  test('--run-once fails if no backend is ready', async () => {
    const flags = careFlags(care, { dataplane: 'nft', flags: { rs: '192.0.2.99:6443' } });
    const { code, stderr } = await tryOnHost(name, careNode, quote(['trivet', 'care', ...flags, '--run-once']));
    expect({ code: code > 0, stderr }).toEqual({ code: true, stderr: expect.stringContaining('no backend of 10.103.97.2:6443 is ready') });
    await onMachine(care.lab, careNode, `trivet care -C --vs ${careVip}:${httpsPort}`);
  });

  test('200 backends need less than 0.8 cores and 200 MB', async () => {
    const ports = Array.from({ length: 200 }, (_, index) => 20_000 + index);
    const { key, cert } = care.certificates;
    const ip = addressOf(care, m1);
    const many = await startBackend(name, m1, { name: 'many', ip, ports, plainPorts: [], key, cert, idle: true });
    await withDaemon({ dataplane: 'nft', flags: { rs: ports.map((port) => `${ip}:${port}`).join(',') } }, async (daemon) => {
      await daemon.until('200 UP', deadlineSeconds, allUp);
      expect(await sendRequests(care, 2)).toEqual(['many', 'many']);
      const pid = await daemon.pid();
      const cores = async () => {
        const from = await cpuSeconds(pid);
        await delay(5000);
        return ((await cpuSeconds(pid)) - from) / 5;
      };
      expect(await cores()).toBeLessThan(0.8);
      const rss = Number(/^VmRSS:\s*(\d+)/m.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
      expect(rss).toBeLessThan(200);
    });
    await many.close();
    await onMachine(care.lab, careNode, `trivet care -C --vs ${careVip}:${httpsPort}`);
  });
});

describe('trivet care with invalid input', () => {
  const runs = async (flags: Readonly<Record<string, string | readonly string[]>>, enter = '') => {
    const command = `${enter} timeout 20 ${quote(['trivet', 'care', ...careFlags(care, { dataplane: 'nft', flags })])}`;
    const { code, stderr } = await tryOnHost(name, careNode, command);
    return { code, stderr };
  };

  test('without the permission to change the network', async () => {
    const flags = { socket: '/tmp/nobody-care.sock', 'state-directory': '/tmp/nobody-care' };
    expect(await runs(flags, 'runuser -u nobody --')).toEqual({ code: 1, stderr: expect.stringContaining('NET_ADMIN') });
  });

  test('refuses a virtual server at the host’s own address', async () => {
    expect(await runs({ vs: `${addressOf(care, careNode)}:6443` })).toEqual({
      code: 1,
      stderr: expect.stringMatching(/CARE_DATAPLANE.*already assigned to this host's eth0/s),
    });
  });

  test('reports all invalid addresses at once', async () => {
    const { code, stderr } = await runs({ vs: '10.103.97:6443', rs: ['192.0.2.11', 'master:6443'] });
    expect(code).toBe(2);
    for (const word of ['10.103.97:6443', '192.0.2.11', 'master:6443']) expect(stderr).toContain(word);
  });

  test('the refused runs changed nothing on the host', async () => {
    expect(await hostState(care)).toBe(before);
  });

  test('proxy: reports a port in use, and uses it once it is free', async () => {
    const own = addressOf(care, careNode);
    const { key, cert } = care.certificates;
    const other: CareBackend = await startBackend(name, careNode, {
      name: 'w1',
      ip: own,
      ports: [httpsPort],
      plainPorts: [],
      key,
      cert,
      idle: true,
    });
    await withDaemon({ dataplane: 'proxy', flags: { vs: `${own}:${httpsPort}` } }, async (daemon) => {
      const status = await daemon.until('trouble', deadlineSeconds, ({ applies }) => applies.trouble !== null);
      expect(status.applies.trouble).toContain('in use');
      await other.close();
      await daemon.until('no trouble', deadlineSeconds, (now) => now.applies.trouble === null && allUp(now));
      expect(new Set(await sendRequests(care, 3, { vip: own }))).toEqual(new Set(careMasters));
    });
  });

  test('with a wrong CA all backends are reported as untrusted, and still get connections', async () => {
    await withDaemon({ dataplane: 'nft', flags: { 'ca-file': '/etc/care-lab/other-ca.pem' } }, async (daemon) => {
      const status = await daemon.until(
        'untrusted',
        deadlineSeconds,
        ({ table, backends }) => table === 'serve' && backends.every(({ trouble }) => trouble === 'untrusted'),
      );
      expect(status.backends.map(({ state }) => state)).toEqual(['SUSPECT', 'SUSPECT', 'SUSPECT']);
      expect(status.backends[0]?.why).toContain('signed by another CA');
      expect(new Set(await sendRequests(care, 6))).toEqual(new Set(careMasters));
    });
  });

  test('a backend that does not speak TLS never gets a connection', async () => {
    await onMachine(care.lab, m2, 'ss -Hltn sport = 22 | grep -q .');
    await withDaemon(
      {
        dataplane: 'nft',
        flags: { rs: [`${addressOf(care, m1)}:6443`, `${addressOf(care, m2)}:22`] },
      },
      async (daemon) => {
        await daemon.until('one UP', deadlineSeconds, ({ backends }) => backends[0]?.state === 'UP' && backends[0].weight === 1);
        await delay(2000);
        const status = await daemon.status();
        expect({ state: status.backends[1]?.state, weight: status.backends[1]?.weight ?? 0 }, summary(status)).not.toMatchObject({
          state: 'UP',
        });
        expect(await sendRequests(care, 4)).toEqual([m1, m1, m1, m1]);
      },
    );
  });

  const stateFile = `/var/lib/trivet-care/members-${careVip}-${httpsPort}.json`;
  const discovering = { rs: '192.0.2.11:6443', kubeconfig: '/etc/care-lab/kubeconfig' };

  test('saved members are used, and one that no longer exists is DOWN', async () => {
    const members = ['192.0.2.12:6443', '192.0.2.99:6443'];
    const text = JSON.stringify({
      kind: 'trivet-care-members',
      version: 1,
      service: `${careVip}:6443`,
      savedAt: '2020-01-01T00:00:00.000Z',
      members,
    });
    await onMachine(care.lab, careNode, `mkdir -p /var/lib/trivet-care; cat > ${stateFile}`, text);
    await withDaemon({ dataplane: 'nft', flags: discovering }, async (daemon) => {
      const status = await daemon.until('two UP', deadlineSeconds, ({ backends }) => states(backends) === 'UP UP DOWN');
      expect(status.discovery).toMatchObject({ kind: 'waiting' });
      expect(new Set(await sendRequests(care, 4))).toEqual(new Set([m1, m2]));
    });
  });

  test.each([
    ['invalid', `head -c 4096 /dev/urandom > ${stateFile}`],
    ['a directory', `rm -f ${stateFile}; mkdir ${stateFile}`],
  ])('a state file that is %s is moved aside, and --rs is used', async (_, make) => {
    await onMachine(care.lab, careNode, `mkdir -p /var/lib/trivet-care; ${make}`);
    await withDaemon({ dataplane: 'nft', flags: discovering }, async (daemon) => {
      await daemon.until('UP', deadlineSeconds, allUp);
      expect(await sendRequests(care, 2)).toEqual([m1, m1]);
      expect((await daemon.log()).map(({ message }) => message).join()).toContain('ignoring the saved members');
    });
    await onMachine(care.lab, careNode, 'ls -d /var/lib/trivet-care/*.unreadable-*; rm -rf /var/lib/trivet-care/*');
  });

  test('reports an invalid answer of the API to discovery, and keeps --rs', async () => {
    const { ca } = care.certificates;
    const kubeconfig = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [
        { name: 'c', cluster: { server: 'https://192.0.2.11:6443', 'certificate-authority-data': Buffer.from(ca).toString('base64') } },
      ],
      users: [{ name: 'u', user: { token: 'none' } }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      'current-context': 'x',
    };
    await onMachine(care.lab, careNode, 'cat > /etc/care-lab/kubeconfig', JSON.stringify(kubeconfig, null, 2));
    await withDaemon({ dataplane: 'nft', flags: discovering }, async (daemon) => {
      const status = await daemon.until('failing', deadlineSeconds, (now) => now.discovery.kind === 'failing' && allUp(now));
      process.stderr.write(`${JSON.stringify(status.discovery)}\n`);
      expect(status.backends.map(({ address }) => address)).toEqual(['192.0.2.11:6443']);
      expect(await sendRequests(care, 2)).toEqual([m1, m1]);
    });
  });

  test('--clean restores the host', async () => {
    for (const vip of [careVip, addressOf(care, careNode)])
      await onMachine(care.lab, careNode, `trivet care --clean --vs ${vip}:${httpsPort}`);
    expect(await hostState(care)).toBe(before);
  });
});

/** Runs `work` with a daemon, and stops it afterwards even if `work` fails. */
async function withDaemon(input: DaemonInput, work: (daemon: CareDaemon) => Promise<void>): Promise<void> {
  const daemon = await startDaemon(care, input);
  try {
    await work(daemon);
  } finally {
    await daemon.stop();
  }
}

function backendIn({ backends }: CareStatus, machine: string): CareStatus['backends'][number] {
  const found = backends.find(({ address }) => address === `${addressOf(care, machine)}:${httpsPort}`);
  if (found === undefined) throw new Error(`${machine} is not among the backends`);
  return found;
}

/** True if the backend is in that state, and the data plane has been updated. */
function isSettled(status: CareStatus, machine: string, state: string): boolean {
  const backend = backendIn(status, machine);
  return backend.state === state && (state === 'UP' ? backend.weight === 1 : (backend.weight ?? 0) === 0);
}

function states(backends: CareStatus['backends']): string {
  return backends.map(({ state }) => state).join(' ');
}

async function behave(machine: string, readyz: number, delayMs = 0): Promise<void> {
  await care.backend(machine).tell({ do: 'behave', readyz, delayMs });
}

/** Waits for that many further health checks. */
async function checkedAgain(machine: string, times: number): Promise<void> {
  const checks = async () => Number(JSON.stringify(await care.backend(machine).tell({ do: 'counts' })).match(/"readyz":(\d+)/)?.[1]);
  const first = await checks();
  await waitUntil(`${machine} checked ${times} times`, async () => (await checks()) >= first + times);
}

async function waitUntil(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const deadlineMs = performance.now() + deadlineSeconds * 1000; performance.now() < deadlineMs; ) {
    if (await holds()) return;
    await delay(50);
  }
  throw new Error(`${what}: not within ${deadlineSeconds} s`);
}

async function cpuSeconds(pid: number): Promise<number> {
  const fields = (await readFile(`/proc/${pid}/stat`, 'utf8')).replace(/^.*\) /, '').split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}
