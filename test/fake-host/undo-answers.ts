/** Simulates the engine's undo scripts. src/engine/undo.test.ts runs the real ones, and reset.test.ts those of complete hosts. */

import { matchesGlob } from 'node:path';
import * as scripts from '../../src/engine/undo-scripts.ts';
import type { RunResult } from '../../src/model/connection.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { pathsUnder } from './machine-state.ts';

export const undoAnswers: Answer = ([shell, flags, script, name, ...args], machine) => {
  if (shell !== 'sh' || flags !== '-c') return undefined;
  if (name === 'others-use') return {};
  if (name === 'remove-own') return removeOwn(machine, args);
  const { files, packages } = machine;
  const [first = '', second = '', third = ''] = args;
  const unit = machine.units.get(first);
  switch (script) {
    case scripts.RESTORE_PATHS:
      for (const [path, original] of pairs(args)) restore(machine, path, original);
      return {};
    case scripts.PATHS_RESTORED:
      return left(pairs(args).flatMap(([path, original]) => (files.has(original === '' ? path : original) ? [path] : [])));
    case scripts.REMOVE_BLOCK: {
      const file = files.get(first);
      const block = new RegExp(`^# BEGIN trivet ${second}\\n[^]*?^# END trivet ${second}\\n`, 'm');
      if (file !== undefined) machine.put(first, { ...file, content: file.content.replace(block, '') });
      return {};
    }
    case scripts.BLOCK_REMOVED:
      return left(files.get(first)?.content.includes(`# BEGIN trivet ${second}\n`) ? [first] : []);
    case scripts.STOP_UNIT:
      if (unit !== undefined) Object.assign(unit, { enabled: second === 'enable', active: false });
      return {};
    case scripts.UNIT_STOPPED:
      return left(unit?.active === true || (second === 'disable' && unit?.enabled === true) ? [first] : []);
    case scripts.RESTART_UNIT:
      if (unit === undefined) return { code: 5, stderr: `Unit ${first} not found.` };
      Object.assign(unit, { enabled: second === 'enable', active: true, starts: unit.starts + 1 });
      machine.put(third, {});
      return {};
    case scripts.UNIT_RESTARTED:
      return { code: files.has(first) ? 0 : 1 };
    case scripts.PURGE:
      if (first === 'purge') for (const name of args.slice(1)) purge(machine, name);
      return left(args.slice(1).filter((name) => packages.has(name)));
    case scripts.FORGET: {
      const receipt = files.get(first);
      for (const marker of pathsUnder(machine, second)) files.delete(marker);
      const lines = args.slice(2).map((line) => `${line}\n`);
      machine.put(first, { mode: 0o600, ...receipt, content: `${receipt?.content ?? ''}${lines.join('')}` });
      return {};
    }
    case scripts.FORGOTTEN: {
      const lines = files.get(first)?.content.split('\n') ?? [];
      return { code: args.slice(2).every((line) => lines.includes(line)) ? 0 : 1 };
    }
    // Fake machines have neither directories nor processes.
    case scripts.REMOVE_EMPTY:
    case scripts.PROVE_GONE:
      return {};
    default:
      return undefined;
  }
};

function pairs(args: readonly string[]): readonly (readonly [path: string, original: string])[] {
  return args.flatMap((path, index) => (index % 2 === 0 ? [[path, args[index + 1] ?? ''] as const] : []));
}

function removeOwn({ files }: FakeMachine, [verb, ...directories]: readonly string[]): Partial<RunResult> {
  const found = pairs(directories).flatMap(([directory, patterns]) =>
    [...files.keys()].flatMap((path) => {
      const name = path.startsWith(`${directory}/`) ? path.slice(directory.length + 1).split('/')[0] : undefined;
      if (name === undefined) return [];
      const isOwn = patterns.split(' ').some((pattern) => matchesGlob(name, pattern));
      return isOwn === (verb === 'others') ? [] : [isOwn ? path : `${directory}/${name}`];
    }),
  );
  if (verb !== 'remove') return { ...left([...new Set(found)]), ...(verb === 'others' ? { code: 0 } : {}) };
  for (const path of found) files.delete(path);
  return {};
}

function restore({ files, put }: FakeMachine, path: string, original: string): void {
  const kept = files.get(original);
  if (original === '') files.delete(path);
  else if (kept !== undefined) {
    put(path, kept);
    files.delete(original);
  }
}

/** Removes a package with the files that its installation in kubernetes-answers.ts writes. */
function purge({ files, packages }: FakeMachine, name: string): void {
  packages.delete(name);
  if (name === 'containerd') files.delete('/etc/containerd/config.toml');
  if (name === 'containernetworking-plugins') files.delete('/usr/lib/cni/bridge');
}

function left(things: readonly string[]): Partial<RunResult> {
  return { code: things.length === 0 ? 0 : 1, stdout: things.map((thing) => `${thing}\n`).join('') };
}
