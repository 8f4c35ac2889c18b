/** Probes the endpoints of an external etcd from every control-plane node: TCP from the node, TLS from this computer, so that the node needs no tools. */

import { Agent, request } from 'node:https';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { connect as tlsConnect } from 'node:tls';
import * as z from 'zod';
import { type Reach, reachable, type Target } from '../../components/host/reachable.ts';
import type { Tunnel } from '../../connection/open-connections.ts';
import type { EndpointAnswer, EndpointFailure, EndpointReply } from '../../health/preflight/user-etcd.ts';
import type { EtcdCertificates } from '../../model/etcd-topology.ts';
import type { ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';

export interface ProbeInput {
  readonly hosts: readonly Host[];
  readonly endpoints: readonly string[];
  readonly certificates: EtcdCertificates;
  readonly read: ReadFact;
  readonly tunnel: Tunnel;
  readonly signal: AbortSignal;
}

export async function probeExternalEtcd(input: ProbeInput): Promise<readonly EndpointAnswer[]> {
  const perHost = input.hosts.map(async (host) => {
    const reach = await input.read(host, reachable(input.endpoints.map(targetOf)));
    return Promise.all(
      input.endpoints.map(async (endpoint) => ({ from: host.name, endpoint, answer: await probeEndpoint(input, host, endpoint, reach) })),
    );
  });
  return (await Promise.all(perHost)).flat();
}

async function probeEndpoint(
  { certificates, tunnel, signal }: ProbeInput,
  host: Host,
  endpoint: string,
  reach: readonly Reach[],
): Promise<EndpointReply | EndpointFailure> {
  const target = targetOf(endpoint);
  const outcome = reach.find(({ address, port }) => address === target.address && port === target.port)?.outcome;
  if (outcome !== 'open') return { kind: outcome ?? 'silent' };
  const pipe = await tunnel(host, target, signal);
  try {
    return await probeEtcd(pipe, target.address, certificates);
  } catch (error) {
    return troubleOf(error);
  } finally {
    pipe.destroy();
  }
}

function targetOf(endpoint: string): Target {
  const { hostname, port } = new URL(endpoint);
  return { address: hostname, port: Number(port || 443) };
}

/** Uses etcd's JSON gateway over an open connection. Throws the errors of TLS, HTTP and parsing. */
export async function probeEtcd(pipe: Duplex, name: string, { ca, certificate, key }: EtcdCertificates): Promise<EndpointReply> {
  const send = await tlsRequests(pipe, { name, ca, cert: certificate, key: key.reveal() });
  const list = memberList.parse(JSON.parse(await send('POST', '/v3/cluster/member/list', JSON.stringify({ linearizable: false }))));
  const range = { key: base64('/registry/'), range_end: base64('/registry0'), count_only: true, serializable: true };
  const keys = counted.parse(JSON.parse(await send('POST', '/v3/kv/range', JSON.stringify(range))));
  const { etcdserver } = versions.parse(JSON.parse(await send('GET', '/version')));
  // The only request that needs a quorum, so it comes last: a member without quorum does not answer it.
  const health = await send('GET', '/health').then(
    (answer) => healthy.parse(JSON.parse(answer)),
    () => undefined,
  );
  return {
    kind: 'etcd',
    clusterId: list.header.cluster_id,
    memberId: list.header.member_id,
    members: list.members.map(({ ID, name: of, isLearner }) => ({ id: ID, name: of, learner: isLearner })),
    healthy: health?.health === 'true',
    registryKeys: Number(keys.count),
    version: etcdserver,
  };
}

const memberList = z.object({
  header: z.object({ cluster_id: z.string(), member_id: z.string() }),
  members: z.array(z.object({ ID: z.string(), name: z.string().default(''), isLearner: z.boolean().default(false) })),
});
const counted = z.object({ count: z.string().default('0') });
const healthy = z.object({ health: z.string() });
const versions = z.object({ etcdserver: z.string() });

interface Identity {
  readonly name: string;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

type Send = (method: 'GET' | 'POST', path: string, body?: string) => Promise<string>;

const timeoutMs = 5000;

/** Sends requests one after another over one connection. Verifies the server's certificate against the CA and the name. */
async function tlsRequests(pipe: Duplex, { name, ...identity }: Identity): Promise<Send> {
  const socket = tlsConnect({ ...identity, socket: pipe, host: name, ...(isIP(name) === 0 ? { servername: name } : {}) });
  await new Promise<void>((resolve, reject) => {
    socket.once('secureConnect', resolve);
    socket.once('close', () => reject(new Error(closed)));
    // Needed after the promise has settled too: the end of the pipe is an error.
    socket.on('error', reject);
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)));
  });
  const agent = Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => socket });
  return (method, path, body) =>
    new Promise((resolve, reject) => {
      // /health answers 503 with the reason in its body.
      const sent = request({ agent, host: name, method, path, timeout: timeoutMs }, (response) => resolve(text(response)));
      sent.once('timeout', () => sent.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)));
      sent.on('error', reject);
      sent.end(body);
    });
}

const closed = 'the connection was closed';

function troubleOf(error: unknown): EndpointFailure {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const message = error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error);
  if (message === closed || /before secure TLS/.test(message)) return { kind: 'no-tunnel' };
  // With TLS 1.3, etcd rejects a certificate by an alert after the handshake.
  if (/ALERT/.test(code)) return { kind: 'rejected', detail: /alert ([a-z ]+):/i.exec(message)?.[1] ?? message };
  if (/^(EPIPE|ECONNRESET|ERR_STREAM_PREMATURE_CLOSE)$/.test(code)) return { kind: 'rejected', detail: 'it closes the connection' };
  if (/CERT|SIGNED|VERIFY|ISSUER|ALTNAME/.test(code)) return { kind: 'untrusted', detail: message.split(';')[0] ?? '' };
  return {
    kind: 'not-etcd',
    detail: error instanceof z.ZodError || error instanceof SyntaxError ? 'its answer is not JSON from etcd’s gateway' : message,
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
