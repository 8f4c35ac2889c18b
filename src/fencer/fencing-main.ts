/** The daemon of trivet-fencing.service, on every node of a cluster with spec.fencing. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { type AgentSettings, agentDirectory, agentPort, type Objection, runDirectory } from '../components/node-fencing/agent-files.ts';
import { kubernetesClient } from '../kubernetes/client.ts';
import { type KubernetesAccess, readKubeconfig } from '../kubernetes/kubeconfig.ts';
import { messageOf } from '../model/failure.ts';
import { Secret } from '../model/secret.ts';
import { storedValue } from '../model/stored-format.ts';
import type { Agent, WithApi } from './agent.ts';
import { closeConnections } from './dead-connections.ts';
import { openPeers } from './peers.ts';
import { leaseMs } from './pledge.ts';
import { runAgent } from './run-agent.ts';
import { openWatchdog } from './watchdog.ts';
import { kernelAnswers, witness } from './witness.ts';

const read = (path: string) => readFileSync(path, 'utf8');
const log = (line: string) => void process.stderr.write(`${line}\n`);

export async function fencingMain(): Promise<never> {
  const agent = await openAgent();
  const stop = new AbortController();
  process.once('SIGTERM', () => stop.abort());
  writeFileSync(`${runDirectory}/pid`, String(process.pid));
  await runAgent(agent, openWatchdog(runDirectory), stop.signal);
  process.exit(0);
}

async function openAgent(): Promise<Agent> {
  const settings: AgentSettings = Object(storedValue('settings.json', read(`${agentDirectory}/settings.json`)));
  const { node, addresses, masters } = settings;
  const now = () => performance.now();
  const { serve, silentMs } = witness(now, kernelAnswers);
  // Certificates are renewed, so each use reads them again. The nearest apiserver that lives comes first.
  const using =
    (credentials: () => Pick<KubernetesAccess, 'cert' | 'key'>): WithApi =>
    async (work) => {
      const rank = (name: string) => (name === node ? 0 : 1 + Number(silentMs(name) >= leaseMs));
      const servers = masters.toSorted((one, other) => rank(one) - rank(other)).map((name) => `https://${addresses[name]}:6443`);
      const client = kubernetesClient({ ...credentials(), servers, serverName: 'kubernetes', ca: read('/etc/kubernetes/pki/ca.crt') });
      return work(client).finally(client.close);
    };
  const objections = new Map<string, Objection>();
  const report = () => {
    writeFileSync(`${runDirectory}/status.new`, JSON.stringify(Object.fromEntries(objections)));
    renameSync(`${runDirectory}/status.new`, `${runDirectory}/status.json`);
  };
  report();
  return {
    ...{ settings, now, silentMs, powerOff, log, sleep: delay },
    boot: read('/proc/sys/kernel/random/boot_id').trim(),
    call: await openPeers(addresses[node] ?? '', agentPort, read(`${agentDirectory}/key`), async (request) => {
      const report = await serve(request);
      // The notice may be an old one that is played again.
      if (request.kind === 'fenced' && !report.answers) await closeConnections(request, log).catch((error) => log(messageOf(error)));
      return report;
    }),
    ownApi: using(() => {
      const pem = read('/var/lib/kubelet/pki/kubelet-client-current.pem');
      return { cert: pem, key: new Secret(pem) };
    }),
    adminApi: using(() => readKubeconfig(read('/etc/kubernetes/admin.conf'))),
    object: (name, why) => {
      if (objections.get(name)?.message === why?.message) return;
      if (why === undefined) objections.delete(name);
      else objections.set(name, why);
      log(`${name}: ${why?.message ?? 'no objection is left'}`);
      report();
    },
  };
}

/** Its output may have a password, so it goes to a file for root alone. `timeout` also ends the programs that it has started. */
async function powerOff(name: string): Promise<string | undefined> {
  const path = `${runDirectory}/power-off-${name}.log`;
  const output = openSync(path, 'w', 0o600);
  log(`switching ${name} off`);
  const child = spawn('timeout', ['--kill-after=2', '60', `${agentDirectory}/power-off`, name], { stdio: ['ignore', output, output] });
  const [code] = await once(child, 'exit').finally(() => closeSync(output));
  if (code === 0) return undefined;
  return `${code === 124 || code === null ? 'has not ended within 60 s' : `has failed with exit status ${code}`}; ${path} on a control-plane node has its output`;
}
