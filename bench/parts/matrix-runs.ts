/** The last result of every test of the stories, in bench/results/runs, and whether it holds for the present source. */

import { createHash } from 'node:crypto';
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../src/local/package-root.ts';
import { pathsOf, type Story, stories } from '../../test/matrix/stories.ts';
import { markdownTable } from './figures.ts';
import { loadResult, resultsDirectory, saveResult } from './results.ts';

const runSchema = z.object({
  name: z.string(),
  result: z.enum(['passed', 'failed', 'not run']),
  why: z.string().optional(),
  seconds: z.number().optional(),
  seed: z.number().optional(),
  /** The step at which a random life went on, with the cluster of its failed run. */
  resumedAt: z.number().optional(),
  commit: z.string().optional(),
  date: z.string().optional(),
  /** As from sourceDigest(). */
  source: z.string().optional(),
});

export type TestRun = z.infer<typeof runSchema>;

const directory = join(resultsDirectory, 'runs');

/** test/matrix/upgrade/one-node.test.ts → upgrade-one-node */
const nameOf = (file: string): string => file.replace(/^test\/\w+\/|\.test\.ts$/g, '').replaceAll('/', '-');

/** `file`: relative to the checkout. Empty if it has never run. A damaged result is red, until a run replaces it. */
export function loadRuns(file: string, from: string = directory): Promise<readonly TestRun[]> {
  const why = `bench/results/runs/${nameOf(file)}.json is damaged: take it from a commit, or run the story`;
  return loadResult(nameOf(file), from)
    .then((stored) => z.array(runSchema).parse(stored ?? []))
    .catch(() => [{ name: 'its stored result', result: 'failed', why }]);
}

export function saveRuns(file: string, runs: readonly TestRun[]): Promise<string> {
  return saveResult(nameOf(file), runs, directory);
}

/** A test that was left out this time keeps its last result. One that the file no longer has is dropped. */
export function mergeRuns(former: readonly TestRun[], now: readonly TestRun[]): readonly TestRun[] {
  return now.map((run) => (run.result === 'not run' ? (former.find(({ name }) => name === run.name) ?? run) : run));
}

/** Without their unit tests, and what editors and merges leave behind. */
export function sourceFiles(patterns: readonly string[], root: string = packageRoot()): readonly string[] {
  const inside = patterns.flatMap((pattern) => [join('src', pattern), join('src', pattern, '**')]);
  return globSync(inside, { cwd: root }).filter(
    (path) => !/(\.test\.ts|\.orig|\.rej|\.bak|[~#])$/.test(path) && statSync(join(root, path), { throwIfNoEntry: false })?.isFile(),
  );
}

/** Of a test file, and the source that it proves. */
export function sourceDigest(file: string, { source }: Pick<Story, 'source'>, root: string = packageRoot()): string {
  const hash = createHash('sha256');
  for (const path of [file, ...sourceFiles(source, root).toSorted()]) hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  return hash.digest('hex').slice(0, 12);
}

type Verdict = 'never run' | 'red' | 'incomplete' | 'stale' | 'green';

/** Without `digest`, none is stale. */
export function verdictOf(runs: readonly TestRun[], digest?: string): Verdict {
  if (runs.length === 0) return 'never run';
  if (runs.some(({ result }) => result === 'failed')) return 'red';
  if (runs.some(({ result }) => result !== 'passed')) return 'incomplete';
  return digest === undefined || runs.every(({ source }) => source === digest) ? 'green' : 'stale';
}

/** The files that have to run, each with the reason. */
export async function dueFiles(story: Story): Promise<ReadonlyMap<string, Verdict>> {
  const all = pathsOf(story).map(async (file) => [file, verdictOf(await loadRuns(file), sourceDigest(file, story))] as const);
  return new Map((await Promise.all(all)).filter(([, verdict]) => verdict !== 'green'));
}

/** `command` runs them. */
export async function dueText(chosen: readonly Story[], command: string = 'npm run stories'): Promise<string> {
  const entries: string[] = [];
  for (const story of chosen) {
    const due = await dueFiles(story);
    if (due.size === 0) continue;
    const runs = (await Promise.all([...due.keys()].map((file) => loadRuns(file)))).flat();
    const minutes = Math.ceil(runs.reduce((sum, { seconds = 0 }) => sum + seconds, 0) / 60);
    const line = `  ${story.name.padEnd(14)} ${verdictsText([...due])}${minutes > 0 ? ` (${minutes} min or more)` : ''}`;
    entries.push([line, ...runs.flatMap(({ name, why }) => (why === undefined ? [] : `    ${name}: ${why}`))].join('\n'));
  }
  const proved = `— ${chosen.length - entries.length} of ${chosen.length} stories are proved for this source`;
  return [entries.length === 0 ? proved : `${proved}. To run the others: ${command}`, ...entries].join('\n');
}

/** `red: life; never run: adopt, members` */
function verdictsText(files: readonly (readonly [string, Verdict])[]): string {
  const groups = [...Map.groupBy(files, ([, verdict]) => verdict)];
  return groups.map(([verdict, same]) => `${verdict}: ${same.map(([file]) => nameOf(file)).join(', ')}`).join('; ');
}

/** docs/matrix.md. It does not say what is stale, which every commit would change. */
export async function storiesPage(): Promise<string> {
  const rows = stories.map(async (story) => {
    const files = await Promise.all(pathsOf(story).map(async (file) => ({ file, runs: await loadRuns(file) })));
    const verdicts = files.map(({ file, runs }) => [file, verdictOf(runs)] as const);
    const commits = new Set(files.flatMap(({ runs }) => runs.flatMap(({ commit }) => commit ?? [])));
    const result = verdicts.every(([, verdict]) => verdict === 'green') ? 'green' : verdictsText(verdicts);
    return [`${story.name}${story.release ? ' (release)' : ''}`, story.proves, result, [...commits].join(', ') || '–'];
  });
  return `# Stories: the long tests and their results

These tests take too long for \`npm test\`. \`npm run stories\` runs those whose source has changed since they were green, and generates this page from bench/results/runs. Those marked "release" run only if you name them, or with \`-- --release\`. A result holds for the commits beside it (\`+\` means uncommitted changes); \`npm run stories -- --list --release\` says which are stale now. The figures of every scheme are on [their own page](scheme-results.md).

${markdownTable(['story', 'what it proves', 'result', 'commit'], await Promise.all(rows))}
`;
}
