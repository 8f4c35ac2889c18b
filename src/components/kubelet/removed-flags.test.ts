import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { flagsInFiles, removedSince } from './removed-flags.ts';

test('flagsInFiles: prints each flag with its file, and skips comments and missing files', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-flags-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'kubelet');
  writeFileSync(file, '# KUBELET_EXTRA_ARGS=--container-runtime=remote\nKUBELET_EXTRA_ARGS=--max-pods=200 --logtostderr\n');
  const { stdout, stderr } = runProgram(flagsInFiles([`${directory}/*.conf`, file]), [], {});
  expect([stdout, stderr]).toEqual([`${file}:--max-pods\n${file}:--logtostderr\n`, '']);
});

test('removedSince: the minor that lost a flag, if the kubelet is that new', () => {
  expect(removedSince('logtostderr', 'v1.34.4')).toBe('1.26');
  expect(removedSince('pod-infra-container-image', 'v1.34.4')).toBeUndefined();
});
