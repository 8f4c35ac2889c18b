/** The shell scripts that undo recorded changes. Each has a check that exits 0 when the change is undone, or prints what is left. */

import { hostScript } from '../local/host-script.ts';

/**
 * Deletes files and links, and restores originals. Arguments: path, its original (''), path, its original, …
 * Deletes the kept original only after the restore, so that a killed run can continue.
 */
export const RESTORE_PATHS = hostScript('engine/scripts/restore-paths.sh');

export const PATHS_RESTORED = hostScript('engine/scripts/paths-restored.sh');

/** Arguments: path, name of the block. */
export const REMOVE_BLOCK = hostScript('engine/scripts/remove-block.sh');

export const BLOCK_REMOVED = String.raw`
if grep -qs "^# BEGIN trivet $2\$" "$1"; then echo "trivet's block $2 in $1"; exit 1; fi
`;

/** For a unit that was not running before trivet. Arguments: unit, enable or disable. Succeeds if the unit's package is gone. */
export const STOP_UNIT = `
systemctl "$2" "$1"
systemctl stop "$1"
systemctl reset-failed "$1"
true
`;

export const UNIT_STOPPED = `
if systemctl -q is-active "$1"; then echo "unit $1 is still running"; exit 1; fi
if [ "$2" = disable ]; then
  case $(systemctl is-enabled "$1" 2> /dev/null) in enabled*) echo "unit $1 is enabled"; exit 1 ;; esac
fi
exit 0
`;

/** For a unit that was running before trivet: restarts it with its original configuration. Arguments: unit, enable or disable, marker. */
export const RESTART_UNIT = `
systemctl daemon-reload
systemctl "$2" "$1"
systemctl restart "$1" && mkdir -p "$(dirname "$3")" && : > "$3"
`;

/** Argument: marker. */
export const UNIT_RESTARTED = '[ -e "$1" ]';

/**
 * Arguments: purge or check, and packages. Keeps those that other packages need, or whose configuration was edited. Waits up to 2 minutes
 * for another program that installs packages: dpkg itself does not.
 */
export const PURGE = hostScript('engine/scripts/purge.sh');

/** Cancels entries of the receipt. Arguments: receipt, directory of RESTART_UNIT's markers, the lines to append. */
export const FORGET = String.raw`
set -e
receipt=$1
rm -rf -- "$2"
shift 2
printf '%s\n' "$@" >> "$receipt"
sync -- "$receipt"
`;

export const FORGOTTEN = `
receipt=$1
shift 2
for line; do grep -qsxF -- "$line" "$receipt" || exit 1; done
`;

/**
 * Removes empty directories. Arguments: the directories that trivet created for its files, deepest first, --, and programs for PROVE_GONE.
 */
export const REMOVE_EMPTY = `
for directory; do
  [ "$directory" = -- ] && break
  rmdir -- "$directory" 2> /dev/null
done
true
`;

/**
 * Exits 1 and prints what trivet left behind on a host: those directories if they are empty; units and nftables tables named trivet-…,
 * including those of an interrupted drill; processes of programs that trivet uploaded. Ignores a trivet care that the user runs for
 * other services, and clients such as kubectl.
 */
export const PROVE_GONE = hostScript('engine/scripts/prove-gone.sh');
