import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { containerdConfig } from '../../components/containerd/containerd-config.ts';
import { proxyPath } from '../../components/containerd/proxy.ts';
import { hostsToml, registryLogins } from '../../components/containerd/registry-files.ts';
import type { ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import { Secret } from '../../model/secret.ts';
import { portableClusterFile } from '../../spec/portable-cluster-file.ts';
import { reset } from '../reset/stages.ts';
import { up } from '../up/stages.ts';
import { refuseMissingLines } from './missing-lines.ts';

const specWith = (line: string) => specOf(clusterFile({ masters: 1, workers: 0 }).replace('spec:\n', `spec:\n  ${line}\n`));

/** Returns the findings of a refusal, or what is destroyed. `former`: the line of the last run. `files`: on the node. */
async function outcome(line: string, former: string, files: Readonly<Record<string, string>> = {}, operation = up): Promise<string> {
  const root = mkdtempSync(join(tmpdir(), 'trivet-lines-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
  }
  const read: ReadFact = async (_, { name, argv, parse }) => {
    const rooted = argv.slice(1).map((word) => word.replaceAll(' /etc/', ` ${root}/etc/`));
    const stdout = name === 'former-file' ? portableClusterFile(specWith(former)) : runSync('sh', rooted).stdout;
    expect(stdout).not.toMatch(/hunter2|Basic/);
    return parse({ code: 0, stdout, stderr: '' });
  };
  return refuseMissingLines(bind(specWith(line), undefined), operation, read).then(
    (destroys) => destroys.join(),
    (error: unknown) => (error instanceof Failure ? `${error.code} ${error.findings.join()}` : Promise.reject(error)),
  );
}

const storage = 'copies: { url: /mnt/copies, sealFile: backup.seal }';
const directory = 'copies: { directory: /mnt/nfs, certificate: "-----BEGIN CERTIFICATE-----\\nAA\\n-----END CERTIFICATE-----" }';

test.each([
  ['', storage, /^PREFLIGHT .*copied to \/mnt\/copies.*copies: none/],
  ['', directory, /^PREFLIGHT .*copied to \/mnt\/nfs/],
  [directory, storage, /^PREFLIGHT .*copies.url/],
  [storage, `archive: true, ${storage}`, /^PREFLIGHT .*archive: false/],
  [`archive: false, ${storage}`, `archive: true, ${storage}`, /^$/],
  ['copies: none', `archive: true, ${storage}`, /^$/],
  ['', 'copies: none', /^$/],
  ['', 'keep: 90', /^older backups .*keep goes from 90 to 28$/],
])('refuseMissingLines: backup {%s} after {%s}', async (now, former, expected) => {
  expect(await outcome(`backup: { ${now} }`, `backup: { ${former} }`)).toMatch(expected);
});

const registry = { host: 'r.example.org:5000', mirror: undefined, credentials: new Secret('ana:hunter2'), ca: 'a CA' };
const hosts = { [`/etc/containerd/certs.d/${registry.host}/hosts.toml`]: hostsToml(registry) };
const entry = (more: string) => `registries: [{ host: "${registry.host}", ${more} }]`;
const login = 'login: { username: ana, password: { env: PASSWORD } }';

test('refuseMissingLines: a registry keeps its login and its CA, unless the file says none', async () => {
  expect(await outcome(entry(''), '', hosts)).toMatch(/^PREFLIGHT .*login: none.*caFile: none/);
  expect(await outcome(entry(`${login}, caFile: ca.crt`), '', hosts)).toBe('');
  expect(await outcome(entry('login: none, caFile: none'), '', hosts)).toBe('');
  expect(specWith(entry('login: none, caFile: none')).registryOptions).toEqual([{ host: registry.host }]);
  expect(await outcome(entry(''), '', hosts, reset)).toBe('');
});

test('refuseMissingLines: a missing entry is refused where config.toml would lose its login', async () => {
  const logins = registryLogins({ registries: [registry] });
  const config = containerdConfig({ sandboxImage: 'pause', appArmor: true, insideContainer: false, logins });
  expect(await outcome('', '', hosts)).toBe('');
  expect(await outcome('', '', { ...hosts, '/etc/containerd/config.toml': config })).toMatch(/^PREFLIGHT .*login: none/);
});

test('refuseMissingLines: the proxy stays, unless the file says none', async () => {
  const files = { [proxyPath]: 'https_proxy=http://ana:hunter2@proxy.example.org\n' };
  expect([await outcome('', '', files), await outcome('proxy: none', '', files)]).toEqual([expect.stringContaining('proxy: none'), '']);
});
