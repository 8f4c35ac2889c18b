/** Runs the real shell scripts of reset for a fake machine, with its files in a scratch directory and fake programs. */

import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { BATCH, COMMAND } from '../../src/engine/host-scripts.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { quote } from '../../src/model/quote.ts';
import type { Answer, FakeMachine } from './fake-machine.ts';
import { runInShell } from './lasting-shell.ts';
import type { FakeFile } from './machine-state.ts';

/**
 * Runs every `sh -c SCRIPT` in a real shell. Runs the commands of a BATCH, or the checks and the command of a COMMAND, in one process:
 * starting a process from Node takes longer than most scripts.
 */
export const inSandbox: Answer = (argv, machine) => {
  const [shell, flags, text = '', , ...args] = argv;
  if (shell !== 'sh' || flags !== '-c') return undefined;
  if (text === BATCH) return args.slice(1).every(isScript) ? runScript(machine, TOGETHER, ['trivet', ...args]) : undefined;
  if (text !== COMMAND) return isScript(quote(argv)) ? runScript(machine, text, argv.slice(3)) : undefined;
  const [check = '', ...command] = args.slice(6);
  return isScript(check) && isScript(quote(command)) ? runScript(machine, CHECKED, ['trivet', check, quote(command)]) : undefined;
};

/** Whether a quoted command is a script for the sandbox; the fake machine simulates the others. */
function isScript(command: string): boolean {
  return command.startsWith('sh -c ') && !command.startsWith("sh -c 'grep -qw overlay");
}

/**
 * Runs a quoted `sh -c SCRIPT NAME ARGS…` in the subshell that calls it, and prints its output and =STATUS. A reset checks hundreds of
 * scripts, so every fork counts.
 */
const SCRIPT = `
result() {
  trap 'echo "=$?"' EXIT
  eval "set -- $1"
  text=$3
  shift 3
  [ $# -eq 0 ] || shift
  eval "$text"
}
`;

/** Prints the same as BATCH. */
const TOGETHER = `${SCRIPT}
separator=$1
shift
for command; do
  printed=$(result "$command" < /dev/null 2> /dev/null)
  printf '%s %s\\n%s\\n' "$separator" "\${printed##*=}" "\${printed%=*}"
done
`;

/** Prints the same as COMMAND. */
const CHECKED = `${SCRIPT}
passes() { printed=$(result "$1" < /dev/null 2>&1); [ "\${printed##*=}" = 0 ]; }
passes "$1" && echo already && exit
printed=$(result "$2" < /dev/null 2>&1)
code=\${printed##*=}
if [ "$code" -ne 0 ]; then echo "failed $code"
elif passes "$1"; then echo 'done' && exit
else echo unchecked
fi
printf '%s\\n' "\${printed%=*}"
`;

/** The scratch directory of a fake machine. It is kept between scripts; only changes are copied in both directions. */
interface Sandbox {
  readonly root: string;
  /** The files in the directory, by path. */
  readonly files: Map<string, { readonly file: FakeFile; readonly stamp: string }>;
  /** The files that represent units and packages, by path. */
  readonly state: Map<string, string>;
}

/** Their directories are removed with the others of the run: see test/temporary-files.ts. */
const sandboxes = new WeakMap<FakeMachine, Sandbox>();

function sandboxOf(machine: FakeMachine): Sandbox {
  const known = sandboxes.get(machine);
  if (known !== undefined) return known;
  const root = mkdtempSync(join(tmpdir(), 'trivet-sandbox-'));
  for (const directory of ['.state/bin', '.state/units', '.state/packages', 'proc/self'])
    mkdirSync(join(root, directory), { recursive: true });
  writeFileSync(join(root, 'proc/self/mountinfo'), '');
  for (const [name, text] of Object.entries(programs)) writeFileSync(join(root, '.state/bin', name), `#!/bin/sh\n${text}`, { mode: 0o755 });
  const sandbox = { root, files: new Map(), state: new Map() };
  sandboxes.set(machine, sandbox);
  return sandbox;
}

function runScript(machine: FakeMachine, script: string, args: readonly string[]): Partial<RunResult> {
  const sandbox = sandboxOf(machine);
  const { root } = sandbox;
  writeMachine(machine, sandbox);
  const environment = { PATH: `${join(root, '.state/bin')}:/usr/bin:/bin`, STATE: join(root, '.state'), ROOT: root, LC_ALL: 'C' };
  // The first argument is the script's name.
  const [text = '', , ...rest] = [script, ...args].map((word) => moved(word, root).replaceAll('dpkg-query', 'dpkg_query'));
  const { code, stdout, stderr } = runInShell({ text: `${functions}${text}`, args: rest, directory: root, environment });
  readMachine(machine, sandbox);
  return { code, stdout: stdout.replaceAll(root, ''), stderr: stderr.replaceAll(root, '') };
}

/** Moves all absolute paths in a script below root. Throws if one remains, because these scripts delete files. */
function moved(script: string, root: string): string {
  const inside = script.replaceAll(/(?<![\w./}~*-])\/(etc|var|usr|opt|run|root|sys|proc)(?=[/\s'";)]|$)/gm, `${root}/$1`);
  const outside = inside.replaceAll(root, 'ROOT').replaceAll(/#!\/bin\/sh|\/dev\/null|unix:\/\/\S+/g, '');
  const stray = /(?:^|[^\w.}\])$*~-])\/[a-z][\w/]*/m.exec(outside);
  if (stray !== null) throw new Error(`sandbox: path outside the sandbox: ${stray[0]}`);
  return inside;
}

function writeMachine(machine: FakeMachine, { root, files, state }: Sandbox): void {
  for (const path of files.keys()) {
    if (machine.files.has(path)) continue;
    rmSync(join(root, path), { force: true });
    files.delete(path);
  }
  for (const [path, file] of machine.files) {
    if (files.get(path)?.file === file) continue;
    const place = join(root, path);
    mkdirSync(dirname(place), { recursive: true });
    rmSync(place, { force: true });
    if (file.target !== undefined) symlinkSync(file.target.startsWith('/') ? join(root, file.target) : file.target, place);
    else {
      writeFileSync(place, file.content);
      chmodSync(place, file.mode);
    }
    files.set(path, { file, stamp: stampOf(place) });
  }
  const keep = (place: string, text: string) => {
    if (state.get(place) === text) return;
    writeFileSync(join(root, '.state', place), text);
    state.set(place, text);
  };
  for (const name of machine.units.keys()) {
    const unit = machine.units.get(name);
    if (unit !== undefined) keep(`units/${name}`, `${unit.enabled} ${unit.active}`);
  }
  for (const name of machine.packages) keep(`packages/${name}`, '');
}

function readMachine(machine: FakeMachine, { root, files, state }: Sandbox): void {
  for (const name of [...machine.packages]) {
    if (exists(join(root, '.state/packages', name))) continue;
    machine.packages.delete(name);
    state.delete(`packages/${name}`);
  }
  const places = walk(root).filter((place) => !/^\/(\.state|proc\/self)\//.test(place.slice(root.length)));
  const found = new Set(places.map((place) => place.slice(root.length)));
  for (const path of machine.files.keys()) {
    if (found.has(path)) continue;
    machine.files.delete(path);
    files.delete(path);
  }
  for (const place of places) {
    const path = place.slice(root.length);
    const stamp = stampOf(place);
    if (files.get(path)?.stamp === stamp) continue;
    const status = lstatSync(place);
    if (status.isSymbolicLink()) machine.put(path, { target: readlinkSync(place).replace(root, ''), mode: 0o777 });
    else machine.put(path, { content: readFileSync(place, 'utf8').replaceAll(root, ''), mode: status.mode & 0o7777 });
    const file = machine.files.get(path);
    if (file !== undefined) files.set(path, { file, stamp });
  }
  for (const name of readdirSync(join(root, '.state/units'))) {
    const text = readFileSync(join(root, '.state/units', name), 'utf8').trim();
    state.set(`units/${name}`, text);
    const [enabled, active] = text.split(' ');
    const unit = machine.units.get(name);
    if (unit !== undefined) Object.assign(unit, { enabled: enabled === 'true', active: active === 'true' });
  }
}

/** Returns a string that changes with every change of the file. */
function stampOf(place: string): string {
  const { ino, ctimeMs, size } = lstatSync(place);
  return `${ino} ${ctimeMs} ${size}`;
}

function walk(directory: string): readonly string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? walk(path) : [path];
  });
}

function exists(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

/** Fake programs. systemctl works on files with "enabled active"; purging a package also deletes its files. */
const programs = {
  systemctl: `
[ "$1" = -q ] && shift
verb=$1; [ $# -gt 0 ] && shift
case $verb in
  daemon-reload|reset-failed|kill) exit 0 ;;
  list-units)
    for file in "$STATE"/units/trivet-*; do [ -e "$file" ] && read -r enabled active < "$file" && [ "$active" = true ] && echo "\${file##*/} loaded active"; done
    exit 0 ;;
esac
status=0
for unit; do
  file=$STATE/units/\${unit%.service}.service
  [ -e "$file" ] || { status=5; continue; }
  read -r enabled active < "$file"
  case $verb in
    is-active) [ "$active" = true ] || status=3 ;;
    is-enabled) if [ "$enabled" = true ]; then echo enabled; else echo disabled; status=1; fi ;;
    enable) enabled=true ;;
    disable) enabled=false ;;
    start|restart) active=true ;;
    stop) active=false ;;
    *) echo "systemctl $verb?" >&2; exit 64 ;;
  esac
  echo "$enabled $active" > "$file"
done
exit $status
`,
  dpkg: `
[ "$1" = --purge ] || exit 64
shift
for name; do
  rm -f "$STATE/packages/$name"
  case $name in
    containerd) rm -f "$ROOT/etc/containerd/config.toml" ;;
    containernetworking-plugins) rm -rf "$ROOT/usr/lib/cni" ;;
  esac
done
`,
  dpkg_query: `for name; do :; done; [ -e "$STATE/packages/$name" ] && printf installed\n`,
  mountpoint: 'exit 32\n',
  kubeadm: `[ "$1" = reset ] && rm -rf "$ROOT"/etc/kubernetes/manifests "$ROOT"/etc/kubernetes/pki "$ROOT"/etc/kubernetes/*.conf\n`,
  ctr: `
case "$*" in
  *'images ls -q') cat "$ROOT/var/lib/containerd/images" 2> /dev/null ;;
  *'images ls -q labels.'*) cat "$ROOT"/var/lib/containerd/*/pinned 2> /dev/null || true ;;
  *'images label '*=) rm -f "$ROOT"/var/lib/containerd/*/pinned ;;
  *'images rm '*) rm -f "$ROOT/var/lib/containerd/images" ;;
  *'tasks ls -q'|*'containers ls -q') ;;
  *) exit 64 ;;
esac
`,
  getent: '[ "$1" = passwd ] && grep -qs "^$2:" "$ROOT/etc/passwd"\n',
  userdel: 'sed -i "/^$1:/d" "$ROOT/etc/passwd"; [ -s "$ROOT/etc/passwd" ] || rm -f "$ROOT/etc/passwd"\n',
  ip: 'exit 0\n',
  nft: 'exit 1\n',
  umount: 'exit 64\n',
};

/** Without a subshell, which takes most of their time: they return where the programs exit, and keep their variables to themselves. */
const inline = ['systemctl', 'nft', 'ip', 'mountpoint'];

/** The same programs as functions, and sh itself: a subshell starts several times faster than a program. */
const functions = `sh() (
  [ "$1" = -c ] && [ $# -ge 2 ] || exec sh "$@"
  text=$2
  shift 2
  [ $# -eq 0 ] || shift
  eval "$text"
)
${Object.entries(programs)
  .filter(([name]) => /^\w+$/.test(name))
  .map(([name, text]) =>
    inline.includes(name)
      ? `${name}() {\nlocal verb status file enabled active unit\n${text.replaceAll(/\bexit\b/g, 'return')}}\n`
      : `${name}() (\n${text})\n`,
  )
  .join('')}`;
