/** The mirror, the public registry and a private one in an isolated network, where requests to any other server are recorded. */

import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runTool } from '../../../src/lab/run-tool.ts';
import { until } from '../on-lab.ts';
import type { OfficialServers } from './official-servers.ts';

export interface IsolatedNetwork {
  /** The command prefix that enters its namespace. */
  readonly enter: readonly string[];
  /** Of that namespace: the router and name server of all hosts. */
  readonly address: string;
}

type ServerName = 'mirror' | 'public' | 'private';

export interface IsolatedServers {
  /** TRIVET_MIRROR and TRIVET_REGISTRY. */
  readonly env: Readonly<Record<string, string>>;
  /** Empty at first. It has TLS, and demands the login for everything. */
  readonly privateRegistry: { readonly host: string; readonly caFile: string; readonly username: string; readonly password: string };
  /** What a server has printed: a line for each request, and its errors. */
  readonly log: (server: ServerName) => readonly string[];
  readonly close: () => void;
}

const login = { username: 'tester', password: 'only-for-tests' };
/** Of that password. The registry accepts only bcrypt, which Node lacks. */
const passwordHash = '$2a$04$abcdefghijklmnopqrstuuSOASZ5gFdIXxQU/MI4albXfVKBHc6R2';

/** Serves the files of officialServers(). Throws with the output of a server that does not start. */
export async function isolatedServers(
  { enter, address }: IsolatedNetwork,
  { paths }: Pick<OfficialServers, 'paths'>,
  scratch: string,
): Promise<IsolatedServers> {
  const at = (name: string) => join(scratch, name);
  const log = (server: ServerName) => readFileSync(at(`${server}.log`), 'utf8').split('\n');
  const start = (server: ServerName, argv: readonly string[]) => {
    const output = openSync(at(`${server}.log`), 'a');
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...enter, ...argv], { stdio: ['ignore', output, output] });
    closeSync(output);
    return child;
  };
  const registry = (server: ServerName, rootdirectory: string, settings: object) => {
    const config = { version: '0.1', log: { level: 'warn' }, storage: { filesystem: { rootdirectory } }, ...settings };
    writeFileSync(at(`${server}.json`), JSON.stringify(config));
    return start(server, [paths.registryProgram, 'serve', at(`${server}.json`)]);
  };
  const tls = { certificate: at('private.crt'), key: at('private.key') };
  await runTool([
    ...['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=registry', '-addext', `subjectAltName=IP:${address}`],
    ...['-keyout', tls.key, '-out', tls.certificate],
  ]);
  writeFileSync(at('htpasswd'), `${login.username}:${passwordHash}\n`);
  // Every address outside the network now leads to mirror-process.ts.
  await runTool([...enter, 'ip', 'route', 'replace', 'local', 'default', 'dev', 'lo', 'table', 'main']);
  const urls = { mirror: `http://${address}:8080`, public: `http://${address}:5000`, private: `https://${address}:5001` };
  const { host } = new URL(urls.private);
  const children = [
    start('mirror', [process.execPath, join(import.meta.dirname, 'mirror-process.ts'), paths.mirror, new URL(urls.mirror).port]),
    registry('public', paths.registry, { http: { addr: new URL(urls.public).host } }),
    registry('private', at('private'), { http: { addr: host, tls }, auth: { htpasswd: { realm: 'test', path: at('htpasswd') } } }),
  ];
  const close = () => {
    for (const child of children) child.kill();
  };
  for (const server of ['mirror', 'public', 'private'] as const) {
    const probe = [...enter, 'curl', '-sS', '--noproxy', '*', '--max-time', '5', '--cacert', tls.certificate, `${urls[server]}/v2/`];
    await until(`${urls[server]} responds`, 10, () => runTool(probe).then(() => true)).catch((cause: unknown) => {
      close();
      throw new Error(`${urls[server]} does not respond:\n${log(server).join('\n')}`, { cause });
    });
  }
  return {
    env: { TRIVET_MIRROR: urls.mirror, TRIVET_REGISTRY: urls.public },
    privateRegistry: { host, caFile: tls.certificate, ...login },
    log,
    close,
  };
}
