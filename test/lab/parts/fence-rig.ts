/**
 * What practice hosts lack for fencing, as files that this process shares with them: a disk that all of them write to, a power switch, and a
 * watchdog for each. A reset leaves the host off until the test switches it on.
 */

import { closeSync, constants, linkSync, mkdirSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hostDirectories, labDirectories } from '../../../src/lab/lab-directories.ts';
import { powerOff } from '../../../src/lab/power.ts';
import { runInLab } from '../../../src/lab/run-in-lab.ts';
import { runTool } from '../../../src/lab/run-tool.ts';
import { emit, outputOf } from '../on-lab.ts';

const inside = '/var/lib/kubelet/rig';
export const sharedDisk = `${inside}/disk`;
export const watchdog = `${inside}/watchdog`;
export const powerCommand = `id=$RANDOM$RANDOM; echo "$id $TRIVET_HOST" >> ${inside}/requests
until code=$(sed -n "s/^$id //p" ${inside}/answers | grep .); do sleep 0.1; done; exit $code`;

export async function fenceRig(lab: string, hosts: readonly string[]) {
  const path = (name: string) => join(labDirectories(lab).directory, `rig-${name}`);
  const state = { power: 'works' as 'works' | 'fails' | 'hangs' | 'lies', stopped: [] as string[] };
  const stop = (machine: string) => {
    state.stopped.push(machine);
    return powerOff({ lab, machine, emit });
  };
  const shared = ['disk', 'requests', 'answers'];
  for (const name of shared) writeFileSync(path(name), '', { mode: 0o666 });
  await runTool(['chmod', '666', path('disk')]);
  const dogs = new Map<string, { descriptor: number; fedAt: number | undefined }>();
  for (const host of hosts) {
    const directory = join(hostDirectories(lab, host).directory, 'kubelet', 'rig');
    mkdirSync(directory, { recursive: true });
    for (const name of shared) rmSync(join(directory, name), { force: true });
    for (const name of shared) linkSync(path(name), join(directory, name));
    await runTool(['sh', '-c', '[ -p "$1" ] || mkfifo "$1"', 'fifo', join(directory, 'watchdog')]);
    dogs.set(host, { descriptor: openSync(join(directory, 'watchdog'), constants.O_RDWR | constants.O_NONBLOCK), fedAt: undefined });
    await outputOf(
      lab,
      host,
      `printf '#!/bin/sh\\necho "Timeout has been set to $2 seconds."\\n' | install /dev/stdin /usr/local/bin/wdctl`,
    );
  }
  const buffer = Buffer.alloc(4096);
  const lastByte = (descriptor: number) => {
    try {
      return String.fromCharCode(buffer[readSync(descriptor, buffer) - 1] ?? 0);
    } catch {
      return undefined;
    }
  };
  let served = 0;
  const timer = setInterval(() => {
    for (const [host, dog] of dogs) {
      const byte = lastByte(dog.descriptor);
      if (byte !== undefined) dog.fedAt = byte === 'V' ? undefined : Date.now();
      if (dog.fedAt === undefined || Date.now() - dog.fedAt < 15_000) continue;
      dog.fedAt = undefined;
      void stop(host);
    }
    const requests = readFileSync(path('requests'), 'utf8').split('\n').slice(served, -1);
    served += requests.length;
    for (const [id, host = ''] of requests.map((line) => line.split(' '))) {
      const answer = () => writeFileSync(path('answers'), `${id} ${state.power === 'fails' ? 1 : 0}\n`, { flag: 'a' });
      if (state.power === 'works') void stop(host).then(answer);
      // The cut ends, so that the lie can be noticed.
      else if (state.power === 'lies') void nft('').then(answer);
      else if (state.power === 'fails') answer();
    }
  }, 100);
  const nft = (rules: string) => runInLab(lab, ['nft', `table bridge cut; delete table bridge cut; ${rules}`]);
  return {
    state,
    /** Lines of `WRITER NODE MILLISECONDS`. */
    records: () =>
      readFileSync(path('disk'), 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => line.split(' '))
        .map(([writer = '', node = '', at]) => ({ writer, node, at: Number(at) })),
    /** A power cut stops the watchdog too. */
    powerOff: async (machine: string) => {
      await powerOff({ lab, machine, emit });
      const dog = dogs.get(machine);
      if (dog === undefined) return;
      lastByte(dog.descriptor);
      dog.fedAt = undefined;
    },
    /** At the switch, so that it lasts through a boot. The test still reaches the host. */
    cut: async (host: string, how: 'both' | 'deaf' | 'mute') => {
      const rules = [...(how === 'deaf' ? [] : [`iifname ${host}`]), ...(how === 'mute' ? [] : [`oifname ${host}`])];
      const { code, stderr } = await nft(
        `table bridge cut { chain cut { type filter hook forward priority 0; ${rules.map((one) => `${one} drop;`).join(' ')} }; }`,
      );
      if (code !== 0) throw new Error(stderr);
    },
    heal: () => nft(''),
    close: () => {
      clearInterval(timer);
      for (const { descriptor } of dogs.values()) closeSync(descriptor);
    },
  };
}
