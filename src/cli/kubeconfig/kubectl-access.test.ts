import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { readKubeconfig } from '../../kubernetes/kubeconfig.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { Site } from '../../operations/decision.ts';
import { adminKubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { mergeKubeconfig } from '../../operations/kubeconfig/merge-kubeconfig.ts';
import { addAccess } from './kubectl-access.ts';
import { ownContexts, removeAccess } from './remove-access.ts';

const adminConf = `clusters: [{cluster: {certificate-authority-data: Y2E=}}]
users: [{user: {client-certificate-data: Y2VydA==, client-key-data: a2V5}}]
`;
/** Another network has a cluster with the same name and address. */
const others = `# my clusters
clusters:
  - name: demo
    cluster: { server: https://192.0.2.100:6443, certificate-authority-data: b3RoZXI= }
contexts:
  - name: demo
    context: { cluster: demo, user: demo-admin }
users:
  - name: demo-admin
    user: { token: do-not-lose }
current-context: demo
`;

const connect: Connect = async (host) => {
  const unused = async () => expect.unreachable('nothing changes on the hosts');
  return { host, run: unused, write: unused, read: async () => adminConf, upload: unused, download: unused, hold: unused, close: unused };
};
const cluster = bind(specOf(clusterFile({ masters: 3, workers: 1, name: 'demo' })), undefined);
const reader = () => async () => ({});
const session = { cluster, connect, reader, signal: new AbortController().signal } as unknown as Site;
const issue = async () => ({ certificate: 'b3du', key: 'a2V5' });

let directory = '';
let path = '';
let environment = { KUBECONFIG: '', PATH: '' };
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-access-'));
  path = join(directory, 'config');
  writeFileSync(join(directory, 'kubectl'), '', { mode: 0o755 });
  environment = { KUBECONFIG: path, PATH: directory };
});
afterEach(() => rmSync(directory, { recursive: true }));

const text = () => readFileSync(path, 'utf8');
const up = async (isNew = true) => (await addAccess(session, { isNew, issue }, environment))?.lines;

describe('addAccess', () => {
  test.each([true, false])('the first cluster becomes the current context (new: %s)', async (isNew) => {
    expect(await up(isNew)).toEqual([`added the context demo to ${path}`, 'next: kubectl get nodes']);
    expect(readKubeconfig(text())).toMatchObject({ servers: ['https://192.0.2.100:6443'], ca: 'ca', cert: 'own' });
  });

  test('replaces nothing of another cluster, and names the way back to it', async () => {
    writeFileSync(path, others);
    expect(await up()).toContain('kubectl now uses this cluster; to switch back: kubectl config use-context demo');
    expect(text()).toMatch(/# my clusters.*b3RoZXI=.*do-not-lose.*current-context: demo-2\n/s);
  });

  test('a cluster that was complete before does not take the current context', async () => {
    writeFileSync(path, others);
    expect(await up(false)).toContain('next: kubectl --context demo-2 get nodes');
    expect(parse(text())['current-context']).toBe('demo');
  });

  test('leaves the file alone once it has the cluster', async () => {
    writeFileSync(path, others);
    await up();
    const edited = text().replace('current-context: demo-2', 'current-context: demo').replace('a2V5', 'bWluZQ==');
    writeFileSync(path, edited);
    expect(await up()).toEqual(['next: kubectl --context demo-2 get nodes']);
    expect(text()).toBe(edited);
  });

  test('hides no name of a later file in KUBECONFIG', async () => {
    writeFileSync(path, '');
    writeFileSync(join(directory, 'later'), others);
    environment.KUBECONFIG = `${path}:${join(directory, 'later')}`;
    expect((await up())?.join('\n')).toMatch(/added the context demo-2 .*use-context demo\n/s);
  });

  test('only warns if the file is no kubeconfig, is locked, or no host answers', async () => {
    const warning = [expect.stringMatching(/^warning: kubectl has no access yet: /), expect.stringMatching(/^next: /)];
    writeFileSync(path, '- mine');
    expect(await up()).toEqual(warning);
    expect(text()).toBe('- mine');
    writeFileSync(path, others);
    writeFileSync(`${path}.lock`, '');
    expect(await up()).toEqual(warning);
    const off = () => Promise.reject(new Failure('CONNECTION_LOST', 'the connection broke'));
    expect(await addAccess({ ...session, connect: off }, { isNew: true }, environment)).toEqual({ lines: warning });
    expect(text()).toBe(others);
  });

  test('without kubectl: where to get it, and the one on a host', async () => {
    environment.PATH = join(directory, 'none');
    expect((await up())?.join('\n')).toMatch(/next: install kubectl .*\n {2}ssh root@192\.0\.2\.11 kubectl --kubeconfig \S+ get nodes$/s);
  });

  test('writes nothing for a lab, or an adopted cluster', async () => {
    const adopted = { ...cluster, hosts: cluster.hosts.map((host) => ({ ...host, adopted: true as const })) };
    for (const other of [{ ...cluster, lab: 'practice' }, adopted]) {
      expect(await addAccess({ ...session, cluster: other }, { isNew: true }, environment)).toBeUndefined();
    }
    expect(existsSync(path)).toBe(false);
  });
});

describe('removeAccess', () => {
  const reset = async () => removeAccess(await ownContexts(session, environment));
  const withServers = (...urls: readonly string[]) => {
    const servers = urls.map((url, index) => ({ node: `m${index + 1}`, url }));
    writeFileSync(path, mergeKubeconfig('', adminKubeconfig({ adminConf, context: 'c', serverName: undefined, servers, current: 0 })));
  };

  test('removes what up has added, and makes no other cluster current', async () => {
    writeFileSync(path, others);
    await up();
    expect(await reset()).toEqual([`removed the context demo-2 from ${path}; choose another one: kubectl config use-context NAME`]);
    expect(parse(text())).toEqual({ ...parse(others), 'current-context': '' });
  });

  test('also the context of a node that has left; the next up can use the name again', async () => {
    withServers('https://192.0.2.11:6443', 'https://192.0.2.99:6443');
    await reset();
    expect(parse(text())).toMatchObject({ clusters: [], contexts: [], users: [] });
    expect(await up()).toContain(`added the context demo to ${path}`);
  });

  test('keeps a cluster that was restored onto other hosts, and creates no file', async () => {
    expect(await reset()).toEqual([]);
    expect(existsSync(path)).toBe(false);
    withServers('https://198.51.100.11:6443');
    expect(await reset()).toEqual([]);
  });
});
