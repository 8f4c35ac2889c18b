/** The shell scripts that the engine runs on hosts. They need only dash or bash, coreutils and util-linux. */

import { hostScript } from '../local/host-script.ts';

/** Logs of the commands on each host. /run/trivet holds the locks and, briefly, the commands' standard input. */
export const logDirectory = '/var/log/trivet';

/**
 * Prints the state of files. Arguments: n, n paths that are not hashed, then the paths that are.
 * Prints tab-separated lines: stat (raw mode in hex, owner, bytes, mtime, path), link (path, target), the stamps of
 * uploads (stamp, sha256, bytes, mtime, path), the pending restarts (marker, unit), and sha256sum's own lines.
 */
export const FILE_STATES = hostScript('engine/scripts/file-states.sh');

/**
 * Records changes before they are made: copies originals, appends to the receipt, writes restart markers, and syncs all of it.
 * Standard input, five lines for each change: path, where to keep the original ('' if trivet wrote the file), unit that must restart
 * (''), the receipt entry if there is an original, the entry if there is none. An empty entry appends nothing.
 * Prints the appended entries. Ends an entry that a crash truncated, so that the next one starts on a new line.
 */
export const RECORD = hostScript('engine/scripts/record.sh');

/**
 * Writes files atomically: first all of them to temporary files, synced, then renamed one by one. Argument: number of files.
 * Standard input, for each file: a line of mode, owner, size and path, separated by tabs, then the content.
 */
export const WRITE_FILES = hostScript('engine/scripts/write-files.sh');

/** Creates or replaces symbolic links by rename, so that a path is never missing. Arguments: path, target, path, target, … */
export const LINK = hostScript('engine/scripts/link.sh');

/** Shows units after a daemon-reload. Arguments: those of systemctl show. */
export const RELOAD_AND_SHOW = `
systemctl daemon-reload || exit
exec systemctl show "$@"
`;

/**
 * Changes a unit. Arguments: unit, restart marker to delete afterwards (''), systemctl verbs. Prints `deferred` if it has enabled the unit
 * without a daemon-reload. That is enough for one of trivet's that only a target wants, and that systemd had not loaded: it calls a loaded one
 * disabled until the reload.
 */
export const SET_UNIT = `
unit=$1 marker=$2
shift 2
for verb do
  if [ "$verb \${unit%%-*}" = 'enable trivet' ] && ! grep -qs 'By=.*service' "/etc/systemd/system/$unit"; then
    systemctl enable --no-reload -- "$unit" || exit
    if [ "$(systemctl show --property=UnitFileState -- "$unit")" = UnitFileState=enabled ]; then echo deferred; else systemctl daemon-reload; fi
  else
    systemctl "$verb" -- "$unit"
  fi || exit
done
[ -z "$marker" ] || rm -f -- "$marker"
`;

/**
 * Runs commands, 24 at a time, each for at most a minute. Argument: a separator. Standard input: each command as one shell-quoted word, then
 * the separator.
 * Prints for each command a line with the separator and its exit status, then its output; then, if there are any, a line with the separator
 * and a colon, and its error messages.
 */
export const BATCH = hostScript('engine/scripts/batch.sh');

/**
 * Deletes a file or a tree. If anything is mounted below it (a pod's volume may hold user data), deletes nothing, prints the mounts,
 * deepest first, and exits 3. A path that is itself a mount point is emptied, except for the directory of fsck. Argument: path.
 * The kernel escapes a space in a mount's path as \040; printf %b decodes it.
 */
export const REMOVE = hostScript('engine/scripts/remove.sh');

/** Prints the paths that still exist. An empty mount point counts as removed. */
export const REMAINING = hostScript('engine/scripts/remaining.sh');

/** Records the size and modification time of an uploaded file, so that later runs need not hash it. Arguments: path, sha256, stamp file. */
export const STAMP = String.raw`
set -eu
umask 077
mkdir -p /var/lib/trivet/uploads
printf 'stamp\t%s\t%s\t%s\n' "$2" "$(stat --printf '%s\t%Y' -- "$1")" "$1" > "$3.new"
mv -f -T -- "$3.new" "$3"
`;

/**
 * Starts COMMAND_INSIDE in its own session and waits for it: the command continues if this shell or the connection dies.
 * Arguments: COMMAND_INSIDE, name of the log and the run files, size of standard input, then COMMAND_INSIDE's arguments from the third on.
 * Reads all of standard input first, so that a broken connection cannot start a command with partial input.
 * Prints COMMAND_INSIDE's result.
 */
export const COMMAND = hostScript('engine/scripts/command.sh');

/**
 * Runs one command under the host's lock. Arguments: path prefix of the run files, log, lock timeout and command timeout in seconds,
 * header for the log, check (a shell command), then the command's argv. The result is one line (already, done, unchecked,
 * failed N, expired, locked), followed by the end of the log if the command failed, or by the header of the lock's holder.
 */
export const COMMAND_INSIDE = hostScript('engine/scripts/command-inside.sh');

/**
 * Holds the operator lock until standard input ends or is silent for 60 s. Needs bash: dash's read has no -t.
 * Argument: the holder. Prints `held`, or `locked` and the current holder.
 */
export const HOLD_LOCK = hostScript('engine/scripts/hold-lock.sh');

/** Returns the argv that runs a script with arguments. */
export function script(text: string, ...args: readonly string[]): readonly string[] {
  return ['sh', '-c', text, 'trivet', ...args];
}
