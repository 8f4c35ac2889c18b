import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { swapAtBoot, withoutSwap } from './swap.ts';

test.each([
  [['/etc/fstab'], "sed -i '/\\sswap\\s/s/^/#/' /etc/fstab; swapoff -a"],
  [['/usr/lib/systemd/zram-generator.conf'], ': > /etc/systemd/zram-generator.conf; swapoff -a'],
  [
    ['/etc/systemd/system/swapfile.swap', 'zramswap.service'],
    'systemctl disable --now swapfile.swap; systemctl disable --now zramswap.service; swapoff -a',
  ],
  [[], "systemctl mask $(systemctl list-units --plain --no-legend --type=swap | cut -d ' ' -f 1); swapoff -a"],
])('withoutSwap: %j', (sources, command) => {
  expect(withoutSwap(sources)).toBe(command);
});

test('swapAtBoot: lists what turns swap on, and nothing after the remedies', () => {
  const root = mkdtempSync(join(tmpdir(), 'trivet-swap-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const directory of ['etc/systemd/system', 'usr/lib/systemd']) mkdirSync(join(root, directory), { recursive: true });
  const write = (path: string, text: string) => writeFileSync(join(root, path), text);
  const found = (enabled: string) =>
    runProgram(swapAtBoot.replaceAll(/ \/(etc|usr)\//g, ` ${root}/$1/`), [], { systemctl: `[ "$3" = '${enabled}' ]` })
      .stdout.replaceAll(root, '')
      .split('\n')
      .filter(Boolean);
  write('etc/fstab', '/swap.img\tnone\tswap\tsw\t0\t0\n');
  write('usr/lib/systemd/zram-generator.conf', '[zram0]\n');
  write('etc/systemd/system/swapfile.swap', '[Swap]\n');
  expect(found('swapfile.swap')).toEqual(['/etc/fstab', '/usr/lib/systemd/zram-generator.conf', '/etc/systemd/system/swapfile.swap']);
  write('etc/fstab', '#/swap.img none swap sw 0 0\n/dev/sda2 none swap noauto 0 0\n');
  write('etc/systemd/zram-generator.conf', '');
  symlinkSync('/dev/null', join(root, 'etc/systemd/system/dev-sda3.swap'));
  expect(found('')).toEqual([]);
});
