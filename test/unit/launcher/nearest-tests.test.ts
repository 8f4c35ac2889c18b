import { expect, test } from 'vitest';
import { nearestTests } from '../../../launcher/nearest-tests.ts';

const texts = new Map([
  ['test/unit/far.test.ts', "import '../../src/b.ts'"],
  ['src/a.ts', "shellProgram('x/daemon.sh')"],
  ['src/x/daemon.sh', '# uses: functions.sh'],
  ['src/a.test.ts', "import './a.ts'"],
  ['src/b.ts', "await import('./a.ts')"],
  ['src/other.test.ts', ''],
  ['test/lab/a.test.ts', "import '../../src/a.ts'"],
]);

test('nearestTests: follows imports and the names of shell programs, the nearest first', () => {
  expect(nearestTests(['src/functions.sh'], texts, () => 1)).toEqual({ chosen: ['src/a.test.ts', 'test/unit/far.test.ts'], left: 0 });
});

test('nearestTests: leaves slow tests out and counts them, except that of the changed file', () => {
  expect(nearestTests(['src/a.ts'], texts, () => 100)).toEqual({ chosen: ['src/a.test.ts'], left: 1 });
});
