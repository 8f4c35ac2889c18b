#!/bin/sh
# pinned-node.sh [OS CPU]: prints the path of the Node from which the executable for hosts is built, and installs it first.
# shellcheck source-path=SCRIPTDIR
set -eu
here=$(dirname "$(readlink -f "$0")")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/trivet
logs=${XDG_STATE_HOME:-$HOME/.local/state}/trivet/logs

. "$here/progress.sh"
. "$here/node.sh"

ensure_pinned_node "${1:-}" "${2:-}"
echo "$node"
