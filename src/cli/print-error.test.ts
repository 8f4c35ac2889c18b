import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { Failure } from '../model/failure.ts';
import { describeFailure, errorJson, printError } from './print-error.ts';

describe('describeFailure', () => {
  test('formats the message, the host, the findings, the next command and the log', () => {
    const failure = new Failure('STEP_FAILED', 'kubeadm init failed with exit status 1', {
      host: 'm1',
      findings: ['first line\nsecond line', 'another'],
      remedy: 'journalctl -u kubelet -n 50',
      log: 'm1:/var/log/trivet/init.log',
    });
    expect(describeFailure(failure)).toBe(
      [
        'error STEP_FAILED on m1: kubeadm init failed with exit status 1',
        '  first line',
        '  second line',
        '  another',
        'next: journalctl -u kubelet -n 50',
        'log:  m1:/var/log/trivet/init.log',
      ].join('\n'),
    );
  });

  test('omits missing parts', () => {
    expect(describeFailure(new Failure('CONFIRMATION', 'not confirmed'))).toBe('error CONFIRMATION: not confirmed');
  });
});

describe('printError', () => {
  test.each([
    ['INTERRUPTED', 130],
    ['USAGE', 2],
    ['PREFLIGHT', 1],
  ] as const)('%s exits with %i, without a stack trace', (code, status) => {
    let text = '';
    expect(printError(new Failure(code, 'why'), (more) => (text += more))).toBe(status);
    expect(text).toBe(`\nerror ${code}: why\n`);
  });

  test('reports other errors as defects, with their stack traces', () => {
    let text = '';
    expect(printError(new TypeError('x is undefined'), (more) => (text += more))).toBe(1);
    expect(text).toContain('error INTERNAL: TypeError: x is undefined\n    at ');
    expect(text).toContain('defect in trivet');
  });
});

test.each([
  ['the reason of the signal', new Failure('INTERRUPTED', 'stopped'), 'INTERRUPTED', 130],
  ['an interruption, if the signal has no reason', undefined, 'INTERRUPTED', 130],
  ['a defect, if nothing has handled a timeout', new DOMException('late', 'TimeoutError'), 'INTERNAL', 1],
])('an aborted wait is reported as %s', async (_, reason, code, exitCode) => {
  const error = await delay(1000, undefined, { signal: AbortSignal.abort(reason) }).catch((thrown: unknown) => thrown);
  const texts: string[] = [];
  expect([printError(error, (text) => texts.push(text)), errorJson(error).code]).toEqual([exitCode, code]);
  expect(texts[0]).toContain(`error ${code}: `);
});
