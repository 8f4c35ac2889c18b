#!/bin/sh
# Installs what trivet needs to run from a checkout, then runs a task: demo, test, stories, check, build, executable, package, release, site, bundle (of the CLI), tools or node.
# Installs only into node_modules/ and $XDG_CACHE_HOME/trivet, except Debian packages. Can be interrupted and repeated.
# shellcheck source-path=SCRIPTDIR
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$(dirname "$here")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/trivet
logs=${XDG_STATE_HOME:-$HOME/.local/state}/trivet/logs
mkdir -p "$cache" "$logs"

. "$here/progress.sh"
. "$here/node.sh"
. "$here/modules.sh"
. "$here/system-tools.sh"

task=${1:-}
[ $# -eq 0 ] || shift
case $task in
  demo | test | stories | check | build | executable | package | release | site | bundle | tools | node) ;;
  *)
    echo "usage: launcher/launch.sh demo|test|stories|check|build|executable|package|release|site|bundle|tools|node [ARGS]" >&2
    exit 2
    ;;
esac

ensure_node sources
ensure_modules
case $task in
  bundle) bundle_cli ;;
  node) exec "$node" "$@" ;;
  check)
    ensure_optional shellcheck
    exec "$node" "$here/check.ts" "$@"
    ;;
  build)
    sh "$0" executable
    sh "$0" release "$@"
    exec sh "$0" site
    ;;
  executable)
    bundle_cli
    exec "$node" "$root/build/ship.mjs" "$@"
    ;;
  package) exec "$node" "$root/build/prepare.mjs" ;;
  release)
    ensure_release_tools
    exec "$node" "$root/build/release.mjs" "$@"
    ;;
  site)
    ensure_modules "$root/site"
    exec "$node" "$root/site/build.ts" "$@"
    ;;
  tools) ensure_system_tools ;;
  demo)
    ensure_packages
    if "$node" "$root/demo/must-compile.ts"; then ensure_go; fi
    bundle_cli
    exec "$node" "$root/demo/demo.ts" "$@"
    ;;
  test | stories)
    [ "$task ${npm_config_list:-}" != 'stories true' ] || set -- --list "$@"
    # Neither a list nor a usage needs the tools.
    case "$task $*" in stories*--list* | stories*--help* | test\ ?*) exec "$node" "$here/$task.ts" "$@" ;; esac
    ensure_optional shellcheck
    ensure_optional chromium
    ensure_system_tools
    ensure_optional nft nftables
    bundle_cli
    exec "$node" "$here/$task.ts" "$@"
    ;;
esac
