/** Runs one drill: starts clients, injects the fault, undoes it, writes the recording, and judges that recording. */

import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { nodes } from '../../model/cluster.ts';
import { ownClientProbe } from '../../model/drill-budgets.ts';
import type { RecordedEvent } from '../../model/event.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import type { Application, ApplicationInput } from '../application/exercise.ts';
import type { ConnectionTimeouts } from '../probes/api-session.ts';
import { readRecording } from '../recording/read-recording.ts';
import type { HeaderInput } from '../recording/recorder.ts';
import type { RecordingHeader } from '../recording/recording.ts';
import { type Judged, judged } from '../report/judged.ts';
import { type Stopped, startClients } from './clients.ts';
import type { DrillContext } from './context.ts';
import { drillFaults } from './drill-faults.ts';
import type { DrillTools } from './drill-tools.ts';
import { notePods } from './harmed-pods.ts';
import { type ClientTokens, makeNamespace, removeNamespace } from './namespace.ts';
import { type OwnClient, ownReadBack, startOwnClient } from './own-client.ts';
import { type ApplicationPlace, outside, type Places, placesOf } from './places.ts';
import { type DrillPlan, exerciseSeconds, refused } from './plan-drill.ts';
import { lostPods, podsAtRisk } from './pods-at-risk.ts';
import { clusterHeader, recordingFile, recordingName } from './recording-file.ts';
import { runSequence } from './run-sequence.ts';
import { notServed, type Running, running } from './running.ts';
import { servedClients } from './served.ts';
import { survivorsFirst } from './survivors-first.ts';
import { firstWrite, readBack } from './writes.ts';

export interface RunOptions {
  /** Lower-case letters and digits. Identifies this drill's objects and units. */
  readonly id: string;
  /** The user's budgets by name. They override those of the cluster file and of the scheme. */
  readonly budgets: ReadonlyMap<string, number>;
  /** When clients close a silent connection. */
  readonly connectionTimeouts: ConnectionTimeouts;
  /** Names of hosts on which clients run; undefined: chosen by places.ts. */
  readonly clientsOn?: readonly string[] | undefined;
  readonly halfRate?: boolean | undefined;
  /** URL of the user's application to measure too. */
  readonly url?: string | undefined;
  readonly ownClient?: OwnClient | undefined;
}

export interface DrillResult {
  readonly drill: string;
  readonly victims: readonly string[];
  /** Path of the recording. */
  readonly recording: string;
  readonly judged: Judged;
}

/** Clients and agents exit this long after the drill's maximum duration. */
const spareSeconds = 900;
/** Without the operator, clients run this long after the host has undone the fault. */
const aloneSpareSeconds = 30;

/**
 * The caller must hold the lock, and the plan must be new. Throws failures only after the fault has been undone and the recording has been
 * closed as incomplete. If the signal aborts, throws its reason.
 */
export async function runDrill(plan: DrillPlan, context: DrillContext, options: RunOptions, tools: DrillTools): Promise<DrillResult> {
  const { signal, emit } = context;
  const client = tools.client(survivorsFirst(context.access, plan.victims));
  const namespace = `trivet-drill-${options.id}`;
  let application: Application | undefined;
  const cleanly = async (what: string, work: () => Promise<unknown>) => {
    try {
      await work();
    } catch (error) {
      emit({ kind: 'warning', message: `${what} was not removed: ${messageOf(error)}` });
    }
  };
  try {
    emit({
      kind: 'progress',
      task: `drill ${plan.drill.name}`,
      message: 'creating a namespace, starting clients',
      usualSeconds: 15,
    });
    const seconds = maximumSeconds(plan);
    const tokens = await makeNamespace(client, { name: namespace, run: options.id, seconds, signal });
    signal.throwIfAborted();
    if (plan.drill.act.kind === 'exercise' || plan.application) {
      const victim = plan.application ? nodes({ ...context.cluster, hosts: plan.victims })[0]?.name : undefined;
      emit({ kind: 'progress', task: `drill ${plan.drill.name}`, message: 'installing the application', usualSeconds: 20 });
      application = await install({ client, status: plan.status, id: options.id, victim, signal }, plan, tools);
      signal.throwIfAborted();
    }
    return await withClients({ plan, context, options, tools, client, namespace, tokens, application });
  } finally {
    const installed = application;
    if (installed !== undefined) await cleanly('the application', () => installed.remove());
    await cleanly(`the namespace ${namespace}`, () => removeNamespace(client, namespace));
    client.close();
  }
}

/** Converts a failed installation to DRILL_REFUSED, as the exercise itself did not fail. */
async function install(
  input: ApplicationInput,
  { drill }: DrillPlan,
  { installApplication }: Pick<DrillTools, 'installApplication'>,
): Promise<Application> {
  try {
    return await installApplication(input);
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'DRILL_EXERCISE') throw error;
    const { findings, remedy } = error;
    throw refused(drill, error.message, { findings, ...(remedy !== undefined && { remedy }) });
  }
}

interface Ready {
  readonly plan: DrillPlan;
  readonly context: DrillContext;
  readonly options: RunOptions;
  readonly tools: DrillTools;
  readonly client: KubernetesClient;
  readonly namespace: string;
  readonly tokens: ClientTokens;
  readonly application: Application | undefined;
}

async function withClients(ready: Ready): Promise<DrillResult> {
  const { plan, context, options, tools, namespace, tokens } = ready;
  const { cluster, access, signal, emit } = context;
  const { clock } = tools;
  const { ownClient } = options;
  const usual = placesOf({
    ...options,
    cluster,
    plan,
    access,
    tokens,
    namespace,
    run: options.id,
    cores: availableParallelism(),
    maximumSeconds: maximumSeconds(plan),
    application: await applicationPlace(ready),
  });
  const places = { ...usual, planned: [...usual.planned, ...(ownClient ? [{ probe: ownClientProbe, from: outside }] : [])] };
  const startOwn = ownClient && (() => startOwnClient(ownClient, clock.nowMs));
  const clients = await startClients(
    places,
    context,
    { id: options.id, maximumSeconds: maximumSeconds(plan), aloneSeconds: plan.limitSeconds + aloneSpareSeconds, signal, startOwn },
    tools,
  );
  const victims = plan.victims.map(({ name }) => name);
  const run = running({ clients, served: servedClients(places.planned), clock, emit, signal, task: plan.drill.name, victims });
  let stopped: Promise<Stopped> | undefined;
  const stop = () => {
    stopped ??= clients.stop();
    return stopped;
  };
  try {
    run.report('waiting until all clients are served', 5);
    const startedMs = clock.nowMs();
    const missing = await run.until(run.served.notYet, 60_000);
    if (missing.length > 0) throw notServed(missing, run.overload(startedMs));
    return await recorded(ready, places, run, stop);
  } finally {
    run.end();
    await stop().catch(() => undefined);
  }
}

/** Maximum time that clients run, even if this process dies. */
function maximumSeconds({ drill, limitSeconds }: DrillPlan): number {
  return Math.min(3600, limitSeconds + spareSeconds + (drill.act.kind === 'exercise' ? exerciseSeconds : 0));
}

async function applicationPlace({ application, client, context, tools }: Ready): Promise<ApplicationPlace | undefined> {
  if (application === undefined) return undefined;
  const { nodePort, clusterIp } = application;
  const { cluster, signal } = context;
  return { nodePort, clusterIp, dns: await tools.clusterDns(client, { domain: cluster.network.dnsDomain, signal }) };
}

/** From the recording's first line to the verdict. */
async function recorded(
  { plan, context, options, tools, client, namespace, application }: Ready,
  places: Places,
  run: Running,
  stop: () => Promise<Stopped>,
): Promise<DrillResult> {
  const { clock } = tools;
  const startedAt = clock.date();
  // So that the dashboard and later reports come to the same verdict.
  const budgets = { ...context.cluster.drillBudgets, ...Object.fromEntries(options.budgets) };
  const header = { ...headerOf(plan, context, places, startedAt), budgets };
  const victims = plan.victims.map(({ name }) => name);
  const startMs = clock.nowMs();
  const file = recordingFile(join(context.recordings, recordingName(header, victims)), header, startMs);
  run.open(file);
  const faults = drillFaults(plan, context, { id: options.id, run }, tools);
  let trouble: unknown;
  try {
    const harmed = plan.fault?.effects.includes('load') ? await notePods(client, plan.victims, context.signal) : undefined;
    const atRisk = plan.fault && !harmed ? await podsAtRisk(client, plan.victims, context.signal) : [];
    await runSequence({ plan, run, faults, application, readStatus: context.readStatus });
    for (const pod of await (harmed?.() ?? lostPods(client, atRisk, context.signal))) run.record({ ...pod, atMs: clock.nowMs() });
  } catch (error) {
    trouble = error ?? new Failure('INTERNAL', 'stopped without a reason');
  }
  await faults.release();
  run.report('fetching events from the hosts', 3);
  const { events, clocks, missing } = await stop();
  run.end();
  // An agent ends with its host's power.
  const off = plan.bySwitch === 'off' ? victims : [];
  for (const what of missing.filter((one) => !off.some((name) => one.startsWith(`${name}:`))))
    run.record({ kind: 'warning', atMs: clock.nowMs(), message: `part of the recording could not be fetched: ${what}` });
  if (trouble === undefined) {
    run.report('reading the writes back', 2);
    const { id, ownClient } = options;
    await record(readBack(client, { namespace, run: id, first: firstWrite(events, startMs), from: outside }, clock.nowMs), run);
    if (ownClient)
      await record(
        ownReadBack(ownClient, events, startMs).then((event) => ({ ...event, atMs: clock.nowMs() })),
        run,
      );
  }
  const path = file.end({
    events: [...run.own, ...events],
    clocks: clocks.filter(({ errorMs }) => Number.isFinite(errorMs)),
    endMs: clock.nowMs(),
    complete: trouble === undefined,
  });
  if (trouble !== undefined) {
    context.emit({ kind: 'warning', message: `the drill was stopped; its recording until then: ${path}` });
    throw trouble;
  }
  return { drill: plan.drill.name, victims, recording: path, judged: judged(await readRecording(path), options.budgets) };
}

/** If the cluster does not answer, the verdict reports that the writes were never read back. */
async function record(reading: Promise<RecordedEvent>, run: Running): Promise<void> {
  try {
    run.record(await reading);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    run.record({ kind: 'warning', atMs: run.clock.nowMs(), message: `the writes could not be read back: ${error.message}` });
  }
}

function headerOf(plan: DrillPlan, { cluster, trivet }: DrillContext, places: Places, startedAt: Date): Omit<HeaderInput, 'budgets'> {
  const { drill } = plan;
  const expects: RecordingHeader['expects'] = drill.expects;
  return {
    trivet,
    ...clusterHeader(cluster),
    drill: drill.name,
    fault: faultWords(plan),
    probes: places.planned,
    startedAt: startedAt.toISOString(),
    ...(expects === 'no-writes' && { expects }),
  };
}

/** `machine-power-off of m1`, `rolling-update while m2 is down`. */
function faultWords({ drill, fault, victims }: DrillPlan): string {
  const names = victims.map(({ name }) => name).join(' and ');
  if (drill.act.kind === 'fault') return `${drill.act.fault.name} of ${names}`;
  return fault === undefined ? drill.act.exercise : `${drill.act.exercise} while ${names} is down`;
}
