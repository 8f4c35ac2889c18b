import { expect, test } from 'vitest';
import { runSync } from '../../test/fake-host/lasting-shell.ts';
import { shellFunctions } from './shell-program.ts';

const clock = `clock=$(mktemp); trap 'rm "$clock"' EXIT; echo 100.00 0 > "$clock"
sleep() { echo "$(deadline "$1").00 0" > "$clock"; }
tries=0`;
const run = (script: string) => runSync('sh', ['-euc', `${shellFunctions('deadline.sh')}${clock}\n${script}`]).stdout;

test('retry: the time that a try takes counts', () => {
  expect(run('slow() { tries=$((tries + 1)); sleep 9; false; }; retry 30 1 slow || echo "$tries $(deadline 0)"')).toBe('4 139\n');
});

test('retry: ends at the first success, and keeps its deadline around another retry', () => {
  expect(run('third() { tries=$((tries + 1)); [ $tries = "$1" ]; }; retry 30 2 third 3 && deadline 0')).toBe('104\n');
  expect(run('retry 10 1 retry 4 1 false || deadline 0')).toBe('114\n');
});
