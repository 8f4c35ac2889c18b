import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { labFiles, runLabTests, startBundle } from '../../../launcher/lab-tests.ts';
import { packageRoot } from '../../../src/local/package-root.ts';

describe('labFiles', () => {
  test('contains every file of test/lab once', () => {
    const { alone, together, withClusters } = labFiles(packageRoot());
    const files = globSync('test/lab/*.test.ts', { cwd: packageRoot() });
    expect([...alone, ...together, ...withClusters].map((name) => `test/lab/${name}.test.ts`).sort()).toEqual(files.sort());
  });

  test('rejects names without a file', () => {
    expect(() => labFiles('/nonexistent')).toThrow('lab, care');
  });
});

/** Stands in for vitest: two tests pass, but the first fails while there is a file fail-NAME, which it deletes if it is empty. */
const vitest = `#!/bin/sh
for word; do
  case $word in
    test/lab/*) name=\${word#test/lab/} name=\${name%.test.ts} ;;
    --outputFile.json=*) report=\${word#*=} ;;
  esac
done
echo "$name" >> runs
failed=0
[ -e "fail-$name" ] && failed=1
[ -s "fail-$name" ] || rm -f "fail-$name"
echo "{\\"numPassedTests\\": $((2 - failed)), \\"numFailedTests\\": $failed, \\"numPendingTests\\": 0, \\"numTodoTests\\": 0, \\"testResults\\": []}" > "$report"
exit $failed
`;

describe('runLabTests', () => {
  const stateBefore = process.env.XDG_STATE_HOME;
  const { alone, together, withClusters } = labFiles(packageRoot());
  const before = [...alone, ...together];
  const after = withClusters;
  let root: string;

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'trivet-launcher-'));
    process.env.XDG_STATE_HOME = join(root, 'state');
    for (const directory of ['node_modules/.bin', 'test/lab']) mkdirSync(join(root, directory), { recursive: true });
    for (const name of [...before, ...after]) writeFileSync(join(root, 'test/lab', `${name}.test.ts`), '');
    writeFileSync(join(root, 'node_modules/.bin/vitest'), vitest, { mode: 0o755 });
    writeFileSync(join(root, 'trivet'), '#!/bin/sh\n[ ! -e no-bundle ]\n', { mode: 0o755 });
  });
  afterEach(() => {
    if (stateBefore === undefined) delete process.env.XDG_STATE_HOME;
    else process.env.XDG_STATE_HOME = stateBefore;
    rmSync(root, { recursive: true, force: true });
  });

  const run = async () => {
    const printed: string[] = [];
    const count = await runLabTests(root, startBundle(root), (text) => printed.push(text));
    return { count, printed: printed.join('\n'), runs: readFileSync(join(root, 'runs'), 'utf8').trim().split('\n') };
  };

  test('runs all files, those with clusters last, and prints their durations', async () => {
    const { count, printed, runs } = await run();
    expect(count).toEqual({ passed: 2 * (before.length + after.length), failed: 0, skipped: 0 });
    expect(runs[0]).toBe('lab');
    expect(runs.slice(0, before.length).sort()).toEqual(before.toSorted());
    expect(runs.slice(before.length).sort()).toEqual(after.toSorted());
    expect(runs[before.length]).toBe('readme');
    expect(printed).toMatch(/— Durations in minutes\n +0:0\d {2}lab\n/);
  });

  test('repeats a file that failed beside the compiler, and counts only the second result', async () => {
    writeFileSync(join(root, 'fail-care'), '');
    const { count, runs } = await run();
    expect(count.failed).toBe(0);
    expect(runs[before.length]).toBe('care');
    expect(runs).toContain('readme');
  });

  test.each(['fail-care', 'no-bundle'])('%s: creates no clusters', async (fault) => {
    writeFileSync(join(root, fault), 'always');
    const { count, runs } = await run();
    expect(count.failed).toBe(1);
    expect(runs).not.toContain('readme');
  });

  test('never repeats a file that failed on a cluster, and stops there', async () => {
    writeFileSync(join(root, 'fail-readme'), '');
    const { count, runs } = await run();
    expect(count.failed).toBe(1);
    expect(runs.slice(before.length)).toEqual(['readme']);
  });
});
