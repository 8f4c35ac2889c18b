/** A strict in-memory fake of a host: it supports the engine's scripts and the answers of the test, and throws for any other command. */

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { parseList } from '../../src/components/kubeadm/api-list.ts';
import { forLoginShell, rootCommandLine } from '../../src/connection/remote-script.ts';
import { BATCH, COMMAND, script } from '../../src/engine/host-scripts.ts';
import type { Connect, Connection, RunResult } from '../../src/model/connection.ts';
import { endOfPart } from '../../src/model/fact.ts';
import { Failure } from '../../src/model/failure.ts';
import type { Host } from '../../src/model/host.ts';
import { quote } from '../../src/model/quote.ts';
import { reveal } from '../../src/model/secret.ts';
import { runEngineScript } from './engine-scripts.ts';
import { digest, type FakeFile, type FakeUnit, type MachineState, machineState } from './machine-state.ts';
import { runProgram } from './systemd.ts';

/** Handles a command of a phase or a fact, and may change the machine. Returns undefined for commands that it does not support. */
export type Answer = (argv: readonly string[], machine: FakeMachine, stdin: string) => Partial<RunResult> | undefined;

export interface FakeMachineInput {
  readonly host?: Partial<Host>;
  /** By path; a string is content with mode 0644 and owner root:root. */
  readonly files?: Readonly<Record<string, string | Partial<FakeFile>>>;
  readonly units?: Readonly<Record<string, Partial<FakeUnit>>>;
  /** Names of installed packages, for the test's own answers. */
  readonly packages?: readonly string[];
  /**
   * Tried in order for every command that is not one of the engine's scripts. The first one is also offered a complete BATCH, with its commands as arguments, or COMMAND, which
   * a real shell runs in a fraction of the time (see sandbox.ts).
   */
  readonly answers?: readonly Answer[];
}

export interface FakeMachine extends Connection, MachineState {}

export function fakeMachine(input: FakeMachineInput = {}): FakeMachine {
  const state = machineState();
  for (const [path, file] of Object.entries(input.files ?? {})) state.put(path, typeof file === 'string' ? { content: file } : file);
  for (const [name, unit] of Object.entries(input.units ?? {}))
    state.units.set(name, { enabled: false, active: false, starts: 0, ...unit });
  for (const name of input.packages ?? []) state.packages.add(name);
  const changing = (line: string) => {
    state.calls.push(line);
    state.changes.push(line);
  };
  const simulated = (argv: readonly string[], stdin: string) => runEngineScript(state, argv, stdin) ?? runProgram(state, argv);
  const answered = (argv: readonly string[], stdin: string): RunResult => {
    state.calls.push(`run ${argv.join(' ')}`);
    return complete(answerOf(machine, input.answers ?? [], argv, stdin));
  };
  const together = (argv: readonly string[]): string => input.answers?.[0]?.(argv, machine, '')?.stdout ?? '';
  const machine: FakeMachine = {
    ...state,
    host: fakeHost(input.host?.name ?? 'm1', input.host),
    run: async (argv, options = {}) => {
      const stdin = reveal(options.stdin ?? '');
      refuseLongCommand(argv);
      if (argv[2] === COMMAND) return complete(runCommand(machine, input.answers ?? [], argv, stdin, changing, together));
      if (argv[2] === BATCH) return complete({ stdout: runBatch(batchCommands(stdin), argv.at(-1) ?? '', simulated, answered, together) });
      return complete(simulated(argv, stdin) ?? answered(argv, stdin));
    },
    write: async (path, content, { mode, owner }) => {
      changing(`write ${path}`);
      state.put(path, { content: reveal(content), mode, owner });
    },
    read: async (path) => {
      state.calls.push(`read ${path}`);
      return state.files.get(path)?.content;
    },
    upload: async (source, path, { sha256, mode, owner }) => {
      const content = await readFile(source, 'utf8');
      if (digest(content) !== sha256) throw new Error(`upload of ${source}: wrong digest`);
      changing(`upload ${path}`);
      state.put(path, { content, mode, owner });
    },
    download: async (path, target, { mode = 0o600 } = {}) => {
      state.calls.push(`download ${path}`);
      const content = state.files.get(path)?.content;
      if (content === undefined) throw new Failure('STEP_FAILED', `there is no file ${path} on ${machine.host.name}`);
      await mkdir(dirname(target), { recursive: true });
      await writeFile(target, content, { mode });
      return digest(content);
    },
    hold: async (argv) => {
      throw new Error(`fake machine: hold is not supported (${argv.join(' ')})`);
    },
    close: async () => undefined,
  };
  return machine;
}

/** A host with defaults for everything that is irrelevant to a test. */
export function fakeHost(name: string, more: Partial<Host> = {}): Host {
  return {
    name,
    address: '192.0.2.11',
    internalAddress: '192.0.2.11',
    roles: ['master'],
    ssh: { user: 'root', port: 22, keyFile: undefined, password: undefined, knownHosts: undefined },
    labels: {},
    taints: [],
    interface: undefined,
    ...more,
  };
}

/** Connects to the machine with the host's name. */
export function connectTo(...machines: readonly Connection[]): Connect {
  const byName = new Map(machines.toReversed().map((machine) => [machine.host.name, machine]));
  return async (host) => {
    const machine = byName.get(host.name);
    if (machine === undefined) throw new Error(`there is no fake machine ${host.name}`);
    return machine;
  };
}

function answerOf(machine: FakeMachine, answers: readonly Answer[], argv: readonly string[], stdin: string): Partial<RunResult> {
  if (argv[3] === 'short-lists')
    return {
      stdout: argv
        .slice(5)
        .map((path) => shortList(machine, answers, path, argv[4]))
        .join(''),
    };
  for (const answer of answers) {
    const result = answer(argv, machine, stdin);
    if (result !== undefined) return result;
  }
  throw new Error(`fake machine ${machine.host.name} does not understand: ${argv.join(' ')}`);
}

/** Other fakes know nodes, pods and volumes in more detail than that of api-list: their facts run their own commands. */
function shortList(machine: FakeMachine, answers: readonly Answer[], path: string, address = ''): string {
  const argv = ['sh', '-c', '', 'api-list', path.replace(/.limit=100$/, ''), address];
  const asked = /\/(nodes|pods|leases|persistentvolume\w+|\w+webhookconfigurations)\?/.test(path) ? [] : answers;
  const list = parseList(asked.reduce<ReturnType<Answer>>((found, answer) => found ?? answer(argv, machine, ''), undefined)?.stdout ?? '');
  return `${list.kind === 'listed' ? `${JSON.stringify({ metadata: {}, items: list.items })}\n200 1 0` : ''}${endOfPart}`;
}

/** Simulates COMMAND and COMMAND_INSIDE: check, command, check. */
function runCommand(
  machine: FakeMachine,
  answers: readonly Answer[],
  argv: readonly string[],
  stdin: string,
  changing: (line: string) => void,
  together: (argv: readonly string[]) => string,
): Partial<RunResult> {
  const [, , bytes = '', , , , check = '', ...command] = argv.slice(script('').length);
  if (Buffer.byteLength(stdin) !== Number(bytes)) return { stdout: 'truncated\n' };
  const stdout = stdin === '' ? together(argv) : '';
  if (/^(already|done|unchecked|failed \d+)\n/.test(stdout)) {
    if (!stdout.startsWith('already')) changing(`command ${command.join(' ')}`);
    return { stdout };
  }
  const passes = () => complete(answerOf(machine, answers, unquote(check), '')).code === 0;
  if (passes()) return { stdout: 'already\n' };
  changing(`command ${command.join(' ')}`);
  const result = complete(answerOf(machine, answers, command, stdin));
  if (result.code !== 0) return { stdout: `failed ${result.code}\n${result.stdout}${result.stderr}` };
  return { stdout: passes() ? 'done\n' : `unchecked\n${result.stdout}${result.stderr}` };
}

/** Returns what BATCH prints. Commands that are not simulated are first offered together, then run one by one. */
function runBatch(
  commands: readonly string[],
  separator: string,
  simulated: (argv: readonly string[], stdin: string) => Partial<RunResult> | undefined,
  answered: (argv: readonly string[], stdin: string) => RunResult,
  together: (argv: readonly string[]) => string,
): string {
  for (const command of commands) refuseLongArgument(command);
  const print = ({ code, stdout }: RunResult) => `${separator} ${code}\n${stdout}\n`;
  const results = commands.map((command) => {
    const result = simulated(unquote(command), '');
    return result === undefined ? undefined : print(complete(result));
  });
  const others = commands.filter((_, index) => results[index] === undefined);
  const parts = others.length < 2 ? [] : together(script(BATCH, separator, ...others)).split(new RegExp(`^(?=${separator} )`, 'm'));
  const rest = parts.length === others.length ? parts : others.map((command) => print(answered(unquote(command), '')));
  return results.map((result) => result ?? rest.shift()).join('');
}

/** The quoted commands in the standard input of BATCH. */
export function batchCommands(stdin: string): readonly string[] {
  return wordsOf(stdin).slice(0, -1);
}

/** The whole command is one argument of ssh, and of the host's login shell; for fish in base64. */
function refuseLongCommand(argv: readonly string[]): void {
  // Saves time: quoting cannot make it that much longer.
  if (argv.reduce((sum, word) => sum + word.length + 1, 0) < 6000) return;
  const line = rootCommandLine({ token: 'trivet-0123456789abcdef', root: 'sudo-with-password', script: quote(argv), timeoutSeconds: 60 });
  refuseLongArgument(forLoginShell('/usr/bin/fish', line));
}

/** MAX_ARG_STRLEN of Linux. */
function refuseLongArgument(argument: string): void {
  if (Buffer.byteLength(argument) >= 131_072) throw new Error(`E2BIG: an argument of ${Buffer.byteLength(argument)} bytes`);
}

/** By text: hosts get the same commands again and again. */
const unquoted = new Map<string, readonly string[]>();

/** The reverse of model/quote.ts. */
function unquote(text: string): readonly string[] {
  const known = unquoted.get(text) ?? wordsOf(text);
  unquoted.set(text, known);
  return known;
}

function wordsOf(text: string): readonly string[] {
  const words = text.match(/(?:'[^']*'|\\'|[^\s'\\]+)+/g) ?? [];
  return words.map((word) =>
    word.replaceAll(/'([^']*)'|\\(')/g, (_, quoted: string | undefined, escaped: string | undefined) => quoted ?? escaped ?? ''),
  );
}

function complete(result: Partial<RunResult>): RunResult {
  return { code: 0, stdout: '', stderr: '', ...result };
}
