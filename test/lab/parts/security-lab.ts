/** For the story of security: an earlier release, an OIDC provider, and requests with other credentials. */

import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, expect } from 'vitest';
import { verifyBundle } from '../../../src/bundle/verify-bundle.ts';
import { requireLab } from '../../../src/lab/lab-file.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { runLocal } from '../../../src/local/run-local.ts';
import { outputOf, trivet } from '../on-lab.ts';
import { outcomeLab } from './outcome-lab.ts';
import { type SteadyClients, startSteadyClients } from './steady-clients.ts';

export const issuer = 'https://192.0.2.1:9443';

export function securityLab(name: string) {
  const lab = outcomeLab(name);
  const directory = dirname(lab.file);
  const stop = new AbortController();
  afterAll(() => stop.abort());
  const shell = async (script: string, ...args: string[]) => {
    const { code, stdout, stderr } = await runLocal(['sh', '-ec', script, packageRoot(), ...args], {
      cwd: directory,
      timeoutSeconds: 1800,
    });
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const release = async (commit: string, ...args: string[]) => {
    await shell('[ -e "$1" ] || { mkdir "$1"; git -C "$0" archive "$1" | tar -xC "$1"; ln -s "$0/node_modules" "$1"; }', commit);
    return shell('"$@"', process.execPath, `${commit}/src/cli/main.ts`, ...args);
  };
  return {
    ...lab,
    directory,
    onAll: (script: string, hosts = ['m1', 'm2', 'm3']) => Promise.all(hosts.map((host) => outputOf(name, host, script))),
    ask: (...args: string[]) => trivet([...args, '-f', lab.file]),
    kubectlWith: (...args: string[]) => trivet(['lab', 'exec', '--name', name, '--', 'kubectl', ...args]),
    runRelease: (commit: string, ...args: string[]) => release(commit, ...args, '-f', lab.file),
    /** With a bundle of its own: it does not open those of later releases. */
    async upWithRelease(commit: string) {
      const bundle = join(directory, 'bundle');
      await release(commit, 'bundle', 'create', '--from', 'source', '--output', bundle);
      lab.set('bundle', bundle);
      lab.set('kubernetes.version', (await verifyBundle(bundle)).versions[0]?.kubernetesVersion);
      return release(commit, 'up', '-y', '-f', lab.file);
    },
    async startProvider() {
      const [certificate, both] = [join(directory, 'oidc.crt'), join(directory, 'oidc.pem')];
      if (!existsSync(both))
        await shell(
          'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=id -addext subjectAltName=IP:192.0.2.1 -keyout oidc.pem -out oidc.crt; cat oidc.crt >> oidc.pem',
        );
      const [program = '', ...args] = enterLab(name, [process.execPath, join(import.meta.dirname, 'oidc-server.mjs'), issuer, both]);
      const child = spawn(program, args, {
        env: { PATH: process.env.PATH, NODE_EXTRA_CA_CERTS: certificate },
        signal: stop.signal,
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      child.on('error', () => undefined);
      for await (const line of createInterface(child.stdout))
        if (line.startsWith('token ')) return { token: line.slice(6), certificate: readFileSync(certificate, 'utf8') };
      throw new Error('the provider has ended');
    },
    /** No request fails or is repeated, and every acknowledged write is there afterwards. */
    async underClients(work: (clients: SteadyClients) => Promise<unknown>) {
      const namespace = `clients-${Date.now()}`;
      const clients = await startSteadyClients(
        await requireLab(name),
        { scheme: 'vip-on-masters' },
        { namespace, pace: { everyMs: 250, othersEveryMs: 250 } },
      );
      await clients.during('', () => work(clients)).finally(clients.stop);
      const [noticed] = clients.noticed;
      console.log(JSON.stringify(noticed));
      expect(noticed).toMatchObject({ failures: [], retried: [] });
      const names = await lab.kubectl(`-n ${namespace} get configmaps -o name`);
      const present = new Set(names.match(/\d+$/gm)?.map(Number));
      expect(clients.acknowledged().filter((number) => !present.has(number))).toEqual([]);
      await lab.kubectl(`-n ${namespace} delete deployment hello`);
      const requests = Object.values(noticed?.requests ?? {}).reduce((sum, one) => sum + one.requests, 0);
      return { seconds: noticed?.seconds, requests, failed: noticed?.failures.length };
    },
  };
}
