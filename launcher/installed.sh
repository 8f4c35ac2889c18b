#!/bin/sh
# The command trivet of the npm package. If Node is too old, it installs its own into $XDG_CACHE_HOME/trivet first.
# shellcheck source-path=SCRIPTDIR
set -eu
here=$(dirname "$(readlink -f "$0")")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/trivet
logs=${XDG_STATE_HOME:-$HOME/.local/state}/trivet/logs

. "$here/progress.sh"
. "$here/node.sh"

# shellcheck disable=SC2119 # the package has no TypeScript
ensure_node
exec "$node" "$here/../dist/main.js" "$@"
