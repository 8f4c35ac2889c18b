/** Three projects: unit (fast, anywhere), lab and matrix (real hosts on this computer; root, one file after another). */
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { storedSeconds } from './launcher/test-times.ts';

/** Started last, a slow file would keep a single core busy while the others have ended. In a new checkout, vitest knows only their sizes. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.toSorted((one, other) => storedSeconds(other.moduleId) - storedSeconds(one.moduleId));
  }
}

export default defineConfig({
  test: {
    // More than cores, because many tests wait for processes and connections.
    maxWorkers: Math.ceil(availableParallelism() * 2.5),
    sequence: { sequencer: SlowestFirst },
    // Workers write compiled modules when they end, which takes seconds on a busy computer.
    teardownTimeout: 60_000,
    projects: [
      {
        test: {
          name: 'unit',
          include: ['src/**/*.test.ts', 'test/unit/**/*.test.ts'],
          environment: 'node',
          // Loading the modules again for each file took two thirds of the CPU time. A test must leave no global state behind.
          isolate: false,
          globalSetup: ['test/temporary-files.ts'],
          runner: 'test/runner.ts',
          // In MB, for new objects. With Node's 16, their collection takes a tenth of the CPU time.
          execArgv: ['--max-semi-space-size=32'],
          // Node runs the sources, as in development: vite would transform them first.
          experimental: { viteModuleRunner: false, nodeLoader: false },
          // A test takes milliseconds, but the computer may be busy. Some crash an operation at every point, which takes a minute then.
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'lab',
          include: ['test/lab/**/*.test.ts'],
          environment: 'node',
          fileParallelism: false,
          sequence: { concurrent: false },
          // Several times what they need on idle cores. until() ends a wait in vain earlier, and with its reason.
          testTimeout: 40 * 60_000,
          hookTimeout: 40 * 60_000,
          bail: 1,
        },
      },
      {
        test: {
          name: 'matrix',
          include: ['test/matrix/**/*.test.ts'],
          setupFiles: ['test/matrix/store-result.ts'],
          environment: 'node',
          fileParallelism: false,
          sequence: { concurrent: false },
          testTimeout: 20 * 60_000,
          hookTimeout: 30 * 60_000,
        },
      },
    ],
  },
});
