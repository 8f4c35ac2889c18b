/** Checks one backend, on a session that it keeps open or on a new connection beside it. */

import type { Address } from '../address.ts';
import type { Probe, ProbeKind } from '../judge/probe.ts';
import type { HealthCheck, Pace } from '../settings.ts';
import { openHttp1Session } from './http1-session.ts';
import { openHttp2Session } from './http2-session.ts';
import type { CurrentIdentity } from './identity.ts';
import type { Outcome } from './outcome.ts';
import type { OwnClock } from './own-clock.ts';
import type { Session, SessionEnd } from './session.ts';
import { openConnection, openTransport } from './transport.ts';
import type { Trust } from './trust.ts';

export interface Prober {
  /**
   * Never throws; probes may overlap. If the kind is not possible, the nearest one is used, and the result names it: without a session,
   * ping and check become fresh; over an idle HTTP/1.1 connection, fresh becomes check; without a TCP connection, the kind is connect.
   * `returns`: use the path for recovering backends.
   */
  readonly probe: (kind: ProbeKind, returns?: boolean) => Promise<Probe>;
  /** Called when the open session ends. `closed`: it broke. `leaving`: the backend closed it in order; probe again soon. */
  readonly onClosed: (callback: (event: ClosedEvent) => void) => void;
  /** A session that supports PING is open. */
  readonly held: boolean;
  readonly close: () => void;
}

export type ClosedEvent = { readonly kind: 'closed'; readonly probe: Probe } | { readonly kind: 'leaving' };

export interface ProberDeps {
  readonly clock: OwnClock;
  readonly trust: Trust;
  /** Left out: checks are anonymous. */
  readonly identity?: CurrentIdentity;
}

/** How long a backend that answered 401 to a client certificate is checked without it, unless the certificate is renewed. */
const refusedMs = 300_000;

type HttpCheck = Exclude<HealthCheck, { kind: 'tcp' }>;

interface Seen extends Outcome {
  readonly kind: ProbeKind;
}

/** Opens no connection until the first probe. */
export function openProber(address: Address, check: HealthCheck, pace: Pace, { clock, trust, identity: current }: ProberDeps): Prober {
  let held: Session | undefined;
  /** The fingerprint of the certificate that the open session presented. */
  let heldAs: string | undefined;
  let refused = { fingerprint: '', untilMs: 0 };
  /** http/1.1: the backend closes anonymous HTTP/2 sessions after one request, as apiservers do, and may keep HTTP/1.1 connections. */
  let anonymousBy: 'either' | 'http/1.1' | 'h2' = 'either';
  let closed = false;
  let answeredMs: number | undefined;
  let callback: (event: ClosedEvent) => void = () => undefined;

  const probeOf = (startedMs: number, { kind, result, detail, ownFault }: Seen, pausedMs = 0): Probe => {
    // Running out of file descriptors counts as a pause of this process.
    const ownDelayMs = ownFault === true ? Number.MAX_SAFE_INTEGER : pausedMs;
    return { kind, result, startedMs, endedMs: clock.now(), ownDelayMs, answeredMs, detail };
  };
  const onAnswer = (): void => {
    answeredMs = clock.now();
  };
  const connectOnly = async (kind: ProbeKind): Promise<Seen> => {
    const startedMs = clock.now();
    const opened = await openConnection(address, pace.timeoutMs);
    if (opened.kind === 'not') return { kind: 'connect', ...opened.outcome };
    // RST avoids thousands of connections in TIME_WAIT.
    opened.socket.resetAndDestroy();
    return { kind, result: 'ok', detail: `connected in ${Math.round(clock.now() - startedMs)} ms` };
  };
  const identityNow = () => {
    const identity = current?.();
    return identity?.fingerprint === refused.fingerprint && clock.now() < refused.untilMs ? undefined : identity;
  };
  /** Keeps the new session, unless the current one is open, answers, and presented the same certificate. */
  const keep = (session: Session, as: string | undefined): void => {
    const silentMs = clock.now() - (held?.silentSinceMs() ?? clock.now());
    if (closed || (held?.isOpen() === true && heldAs === as && silentMs <= pace.timeoutMs)) {
      if (session !== held) session.close();
      return;
    }
    held?.close();
    held = session;
    heldAs = as;
  };
  const askFresh = async (http: HttpCheck, path: string): Promise<Seen> => {
    const startedMs = clock.now();
    const identity = http.kind === 'https' ? identityNow() : undefined;
    const as = identity?.fingerprint;
    const onlyHttp1 = as === undefined && anonymousBy === 'http/1.1';
    const protocols = onlyHttp1 ? (['http/1.1'] as const) : (['h2', 'http/1.1'] as const);
    const [connectMs, handshakeMs] = [pace.timeoutMs, pace.checkTimeoutMs];
    const opened = await openTransport({ address, check: http, trust, identity, protocols, connectMs, handshakeMs });
    if (opened.kind === 'not' && onlyHttp1 && opened.outcome.result === 'untrusted') {
      // It may speak HTTP/2 only.
      anonymousBy = 'h2';
      return await askFresh(http, path);
    }
    if (opened.kind === 'not') return { kind: opened.stage === 'connect' ? 'connect' : 'fresh', ...opened.outcome };
    const onEnd = (end: SessionEnd): void => {
      const isOneRequest = end.kind === 'leaving' && end.requests === 1 && opened.protocol === 'h2';
      if (isOneRequest && as === undefined && anonymousBy === 'either') anonymousBy = 'http/1.1';
      if (closed || session !== held) return;
      if (end.kind === 'leaving') callback({ kind: 'leaving' });
      else callback({ kind: 'closed', probe: probeOf(clock.now(), { kind: 'ping', result: 'closed', detail: end.detail }) });
    };
    const input = { address, check: http, anonymous: as === undefined, pace, now: clock.now, onEnd, onAnswer };
    const session = opened.protocol === 'h2' ? openHttp2Session(opened.socket, input) : openHttp1Session(opened.socket, input);
    const outcome = await session.get(Math.max(1, pace.checkTimeoutMs - (clock.now() - startedMs)), path);
    if (as !== undefined && outcome.unauthenticated) {
      session.close();
      return await askAnonymously(http, path, as);
    }
    if (session.isOpen() && (outcome.result === 'ok' || outcome.result === 'draining')) keep(session, as);
    else session.close();
    return { kind: 'fresh', ...outcome };
  };
  /** An apiserver answers 401 to a certificate that it does not accept, where an anonymous client learns whether it is ready. */
  const askAnonymously = async (http: HttpCheck, path: string, fingerprint: string): Promise<Seen> => {
    refused = { fingerprint, untilMs: clock.now() + refusedMs };
    return await askFresh(http, path);
  };
  const runProbe = async (kind: ProbeKind, returns: boolean): Promise<Seen> => {
    if (kind === 'connect' || check.kind === 'tcp') return await connectOnly(kind);
    const path = (returns ? check.recoveryPath : undefined) ?? check.path;
    if (held === undefined || !held.isOpen()) return await askFresh(check, path);
    if (kind === 'ping' && held.ping !== undefined) return { kind, ...(await held.ping()) };
    // The certificate appeared, was renewed or has expired.
    const isCurrent = check.kind !== 'https' || heldAs === identityNow()?.fingerprint;
    if (!isCurrent || held.isBusy() || (kind === 'fresh' && held.ping !== undefined)) return await askFresh(check, path);
    const as = heldAs;
    const outcome = await held.get(pace.checkTimeoutMs, path);
    return as !== undefined && outcome.unauthenticated ? await askAnonymously(check, path, as) : { kind: 'check', ...outcome };
  };
  return {
    probe: async (kind, returns = false) => {
      const startedMs = clock.now();
      const longestPause = clock.watch();
      const seen = await runProbe(kind, returns);
      return probeOf(startedMs, seen, longestPause());
    },
    onClosed: (next) => {
      callback = next;
    },
    get held() {
      return held?.ping !== undefined && held.isOpen();
    },
    close: () => {
      closed = true;
      held?.close();
      held = undefined;
    },
  };
}
