/** Runs a command on a cluster: reads the cluster file, opens the log and the connections, and closes them. */

import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { stateDirectory } from '../local/directories.ts';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import type { Event } from '../model/event.ts';
import { Failure } from '../model/failure.ts';
import type { Site } from '../operations/decision.ts';
import { findCluster } from '../operations/inspect/find-cluster.ts';
import { runningDefaults } from '../operations/inspect/running-defaults.ts';
import { bindCluster, localFiles } from '../operations/local-files/bind-cluster.ts';
import { openHosts } from '../operations/open-hosts.ts';
import { type ClusterOptions, connectionFlags, readClusterSpec } from './cluster-options.ts';
import { enterLab, sshAccess } from './enter-lab.ts';
import { keptFile, originOf } from './kept-clusters.ts';
import { askSecret } from './prompt.ts';

export interface Session extends Site {
  /** About the cluster file and the flags. They are printed already. */
  readonly fileWarnings: readonly string[];
  /** The log of this run: every event, as NDJSON. */
  readonly logFile: string;
}

export interface SessionNeeds {
  /** Whether the bundle is opened and verified first. */
  readonly bundle: boolean;
  readonly listeners?: readonly ((event: Event) => void)[];
  /**
   * For commands that create nothing: with --master, finds the cluster through that host; without any cluster file, uses the one that `up`
   * kept on this computer. Default: the flags describe the cluster.
   */
  readonly finds?: boolean;
  /** With --master: does not ask the hosts for their names. */
  readonly asGiven?: boolean;
  /** Called before a question, so that a live screen can pause. */
  readonly beforeAsking?: () => void;
  /** Whether this process itself connects to the hosts, as drills do. Default: only ssh does. */
  readonly direct?: boolean | ((spec: ClusterSpec) => boolean);
  /** Whether the command always connects to every host. Default false. */
  readonly everyHost?: boolean;
  /** For the log's name; default: the command reads only, and writes no log. */
  readonly command?: string;
}

export async function withCluster<T>(options: ClusterOptions, needs: SessionNeeds, work: (session: Session) => Promise<T>): Promise<T> {
  const warnings: string[] = [];
  const finds = needs.finds === true && options.master !== undefined;
  // Two of three control-plane nodes may be named.
  const searches = needs.finds && !finds && options.file === undefined && !existsSync('cluster.yaml');
  const kept =
    searches || options.cluster !== undefined ? await keptFile(options.cluster).then((file) => file && originOf(file)) : undefined;
  if (kept !== undefined) process.stderr.write(`using ${kept}\n`);
  const chosen = kept === undefined ? options : { ...options, file: kept };
  const given = await readClusterSpec(finds ? { ...options, allowEven: true } : chosen, (message) => finds || warnings.push(message));
  if (typeof needs.direct === 'function' ? needs.direct(given) : needs.direct) enterLab(given.lab);
  const access = sshAccess(given.lab);
  for (const warning of warnings) process.stderr.write(`warning: ${warning}\n`);
  const logFile = needs.command === undefined ? '/dev/null' : newLogFile(given.name, needs.command);
  const ask = (question: string) => {
    needs.beforeAsking?.();
    return askSecret(question);
  };
  const { begin, close, ...hosts } = openHosts({ ...access, ask, logFile, listeners: needs.listeners ?? [] });
  const { connect, emit, signal } = hosts;
  const stop = () => hosts.abort(new Failure('INTERRUPTED', 'stopped', { remedy: 'run the same command again to continue' }));
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  try {
    if (needs.everyHost && !finds) await begin(given.hosts);
    const byFlags = !finds && !needs.asGiven && options.master !== undefined;
    const { knownNames, version } = (byFlags ? await runningDefaults(given, hosts.reader()) : undefined) ?? {};
    const running = knownNames && { ...(version && !options.kubeadmConfig && { version }), ...chosen, knownNames };
    const readAgain = () => readClusterSpec(running ?? chosen, () => undefined);
    const withLogin = (found: ClusterSpec) => connectionFlags(found, options);
    const spec = finds ? await findCluster({ given, withLogin, connect }) : running ? await readAgain() : given;
    const cluster = await bindCluster(needs.bundle ? spec : { ...spec, bundle: undefined }, emit, { plans: needs.bundle, files: !finds });
    return await work({ ...hosts, cluster, files: localFiles(readAgain, emit, signal), logFile, fileWarnings: warnings });
  } catch (error) {
    throw withLog(error, logFile);
  } finally {
    process.removeListener('SIGINT', stop);
    process.removeListener('SIGTERM', stop);
    await close();
  }
}

function newLogFile(cluster: string, command: string): string {
  const directory = join(stateDirectory(), 'logs');
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  return join(directory, `${cluster}-${command}-${new Date().toISOString().replaceAll(/[:.]/g, '-')}.ndjson`);
}

/** Adds the run's log to a failure. */
function withLog(error: unknown, logFile: string): unknown {
  if (!(error instanceof Failure) || error.log !== undefined || logFile === '/dev/null') return error;
  return new Failure(error.code, error.message, { ...error, cause: error.cause, log: logFile });
}
