/** A plan in a file: what a colleague approves, and what `up --plan` holds a run to. */

import { randomBytes, scrypt } from 'node:crypto';
import { access, constants, readFile, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import * as z from 'zod';
import { replaceFile } from '../../local/replace-file.ts';
import { type Change, fieldLines } from '../../model/change.ts';
import { Failure } from '../../model/failure.ts';
import { fileProblem } from '../../model/file-problem.ts';
import { parseJson } from '../../model/json.ts';
import { refuseNewerFormat } from '../../model/stored-format.ts';
import { decodeText } from '../../model/text.ts';
import { version } from '../../model/version.ts';
import type { Decision, Site } from '../decision.ts';
import type { Plan } from './plan.ts';
import { authorityOf, planInputs } from './plan-inputs.ts';

const texts = z.array(z.string()).readonly();
const fields = z.array(z.object({ path: z.string(), from: z.string().optional(), to: z.string().optional() })).readonly();
const change = z.object({
  verb: z.enum(['create', 'change', 'remove']),
  object: z.string(),
  fields: fields.optional(),
  hosts: texts.optional(),
});
const step = z.object({ id: z.string(), host: z.string(), title: z.string(), bookkeeping: z.literal(true).optional() });

const schema = z.object({
  formatVersion: z.literal(1),
  kind: z.literal('Plan'),
  trivet: z.string(),
  /** SHA-256 of the cluster's CA. Absent: the plan creates the cluster. */
  authority: z.string().optional(),
  /** Those of `plan` that decide what happens. */
  flags: z.object({ revertEdits: z.boolean(), discardVolumes: z.boolean(), drainTimeout: z.int().min(0) }),
  salt: z.string(),
  /** Digests of what the plan does not show, by name. */
  inputs: z.record(z.string(), z.string()),
  plan: z.object({
    cluster: z.string(),
    file: fields,
    changes: z.array(change).readonly(),
    restarts: z
      .array(z.object({ what: z.string(), hosts: texts.optional() }))
      .readonly()
      .optional(),
    interrupts: texts.optional(),
    destroys: texts,
    steps: z.array(step).readonly(),
  }),
});

export type SavedPlan = z.infer<typeof schema>;

export interface Planned {
  readonly site: Site;
  readonly decision: Decision<unknown>;
  readonly plan: Plan;
}

const planAgain = 'make a new plan, and have it approved: trivet plan --out FILE';
const mostBytes = 256e6;

/** Throws PLAN_FILE if the path cannot be written, or has something else than an earlier plan. */
export async function refuseOtherFile(path: string): Promise<void> {
  await access(dirname(path), constants.W_OK).catch((cause: unknown) => Promise.reject(unwritable(path, cause)));
  const found = await stat(path).catch(() => undefined);
  const text = found?.isFile() && found.size < mostBytes ? await readFile(path).then(decodeText, () => undefined) : undefined;
  if (found === undefined || text === '' || /^\{\s*"formatVersion": \d+,\s*"kind": "Plan"/.test(text ?? '')) return;
  throw new Failure('PLAN_FILE', `${path} exists, and is no saved plan`, { remedy: 'choose another name with --out FILE' });
}

export async function savePlan(path: string, planned: Planned, flags: SavedPlan['flags']): Promise<void> {
  const salt = randomBytes(16).toString('hex');
  const [authority, inputs] = await Promise.all([authorityOf(planned.site), digests(planned, salt)]);
  const saved: SavedPlan = { formatVersion: 1, kind: 'Plan', trivet: version, authority, flags, salt, inputs, plan: planned.plan };
  await replaceFile(path, `${JSON.stringify(saved, undefined, 2)}\n`, 0o644).catch((cause: unknown) =>
    Promise.reject(unwritable(path, cause)),
  );
}

function unwritable(path: string, cause: unknown): Failure {
  return new Failure('PLAN_FILE', `${path} cannot be written`, {
    remedy: 'name a file in a directory that exists, and that you may write to',
    cause,
  });
}

/** Throws PLAN_FILE or NEWER_FORMAT. */
export async function readSavedPlan(path: string): Promise<SavedPlan> {
  const refusal = (why: string, cause?: unknown) =>
    new Failure('PLAN_FILE', `${path} ${why}; nothing was changed`, { remedy: planAgain, cause });
  const unreadable = (cause: unknown) => Promise.reject(refusal(fileProblem(cause), cause));
  const found = await stat(path).catch(unreadable);
  if (!found.isFile()) throw refusal(found.isDirectory() ? 'is a directory' : 'is no regular file');
  if (found.size > mostBytes) throw refusal(`has more than ${mostBytes / 1e6} MB`);
  const text = await readFile(path).then(decodeText, unreadable);
  const value = parseJson(text);
  if (value === undefined && /^\s*(\{|$)/.test(text)) throw refusal('is cut off or damaged');
  if (Object(value).kind !== 'Plan') throw refusal('was not written by trivet plan --out');
  refuseNewerFormat(path, Object(value).formatVersion);
  const { data, error } = schema.safeParse(value);
  if (data === undefined) throw refusal(`is damaged at ${error.issues[0]?.path.join('.')}`);
  if (data.trivet !== version) throw refusal(`was made by trivet ${JSON.stringify(data.trivet)}, and this is ${version}`);
  return data;
}

/** Throws PLAN_FILE. */
export async function refusePlanOfOthers(path: string, { plan, authority }: SavedPlan, site: Site): Promise<void> {
  const { name } = site.cluster;
  if (plan.cluster === name && (authority === undefined || authority === (await authorityOf(site)))) return;
  const other =
    plan.cluster === name
      ? `another cluster named ${name}: its CA differs`
      : `the cluster ${JSON.stringify(plan.cluster)}, not for ${name}`;
  throw new Failure('PLAN_FILE', `${path} was made for ${other}; nothing was changed`, {
    remedy: `name the cluster file of that plan; or ${planAgain}`,
  });
}

/**
 * Throws PLAN_STALE with what the saved plan does not have. Less is accepted: an interrupted run continues. `follows`: an earlier run of the
 * same command has changed the cluster, so no plan could know the steps of this one.
 */
export async function refuseStalePlan(path: string, saved: SavedPlan, planned: Planned, follows: boolean): Promise<void> {
  const approved = new Map(itemsOf(saved.plan, follows));
  const now = new Map(itemsOf(planned.plan, follows));
  const inputs = await digests(planned, saved.salt);
  const more = [...now].flatMap(([key, line]) => (approved.has(key) ? [] : `now: ${line}`));
  const other = Object.entries(saved.inputs).flatMap(([name, digest]) =>
    digest === inputs[name] || (name === 'the bundle' && !(name in inputs)) ? [] : `${name} has changed`,
  );
  if (more.length + other.length === 0) return;
  const less = follows ? [] : [...approved].flatMap(([key, line]) => (now.has(key) ? [] : `no longer: ${line}`));
  const result = follows ? 'its first part is applied, and the rest is not' : 'nothing was changed';
  throw new Failure('PLAN_STALE', `${path} no longer tells what up would do; ${result}`, {
    findings: [other, more, less].flatMap((lines) =>
      lines.length > 30 ? [...lines.slice(0, 30), `and ${lines.length - 30} more`] : lines,
    ),
    remedy: planAgain,
  });
}

/** Everything that is approved, each with its key. The title of a step may have a time or a count. */
function itemsOf(
  { file, changes, restarts = [], interrupts = [], destroys, steps }: SavedPlan['plan'],
  follows: boolean,
): readonly (readonly [string, string])[] {
  const onEach = (hosts: Change['hosts'], line: string) => hosts?.map((host) => `${line} on ${host}`) ?? [line];
  const essential = [
    ...changes.flatMap(({ verb, object, fields: some = [], hosts }) => [
      ...onEach(hosts, `${verb} ${object}`),
      ...some.flatMap((one) => onEach(hosts, `${object}: ${fieldLines(one).join(' ')}`)),
    ]),
    ...destroys.map((what) => `destroys ${what}`),
  ];
  if (follows) return essential.map((line) => [line, line]);
  const lines = [
    ...file.map((one) => fieldLines(one).join(' ')),
    ...essential,
    ...restarts.flatMap(({ what, hosts }) => onEach(hosts, `restarts ${what}`)),
    ...interrupts.map((who) => `interrupts ${who}`),
  ];
  const work = steps.filter(({ bookkeeping }) => !bookkeeping);
  return [
    ...lines.map((line) => [line, line] as const),
    ...work.map(({ id, host, title }) => [`${id} ${host}`, `${title} on ${host}`] as const),
  ];
}

/** Slow on purpose: an input may be a short password beside text that is public. */
async function digests({ site, decision, plan }: Planned, salt: string): Promise<Record<string, string>> {
  const stretch = promisify<string, string, number, Buffer>(scrypt);
  const inputs = await planInputs(site, decision.cluster, plan);
  return Object.fromEntries(
    await Promise.all([...inputs].map(async ([name, text]) => [name, (await stretch(text, salt, 16)).toString('hex')])),
  );
}
