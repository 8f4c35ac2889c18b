import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { activeUnits } from './active-units.ts';

function printed(systemctl: string): string {
  return execFileSync('sh', ['-c', `systemctl() { ${systemctl}; }; ${activeUnits(['a', 'b', 'c', 'd'])}`], { encoding: 'utf8' });
}

test('activeUnits: prints those that systemctl is-active would accept', () => {
  expect(printed("printf '%s\\n' inactive active activating reloading")).toBe('b\nd\n');
});

test('activeUnits: prints nothing without systemd', () => {
  expect(printed('return 1')).toBe('');
});
