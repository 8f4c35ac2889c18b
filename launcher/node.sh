# Finds a Node that runs TypeScript directly, or installs one from npm. Sourced by launch.sh and installed.sh; sets $node and puts it first on PATH.

node_version=24.21.0

new_enough() {
  [ -x "$1" ] || return 1
  version=$("$1" --version 2> /dev/null) || return 1
  version=${version#v}
  major=${version%%.*}
  minor=${version#*.}
  minor=${minor%%.*}
  [ "$major" -ge 24 ] || { [ "$major" -eq 22 ] && [ "$minor" -ge 19 ]; }
}

# ensure_node [sources]: with the word, one that runs TypeScript, which some distributions leave out.
ensure_node() {
  node=$(command -v node || true)
  { new_enough "$node" && { [ $# = 0 ] || "$node" -e 'require("module").stripTypeScriptTypes("")' 2> /dev/null; }; } || ensure_pinned_node '' ''
  PATH=$(dirname "$node"):$PATH
  export PATH
}

# ensure_pinned_node OS CPU: as npm names them; empty: of this computer.
ensure_pinned_node() {
  own=$(uname -sm | sed 's/Linux /linux-/; s/Darwin /darwin-/; s/x86_64/x64/; s/aarch64/arm64/')
  platform=${1:-${own%-*}}-${2:-${own#*-}}
  case $platform in
    linux-x64 | linux-arm64 | darwin-x64) package=node-$platform ;;
    darwin-arm64) package=node-bin-$platform ;;
    *) fail "Node 22.19 or newer is needed (found: ${node:-none}); install it and run the command again" ;;
  esac
  home=$cache/node/$node_version usable=new_enough
  [ "$platform" = "$own" ] || home=$cache/other-nodes/$node_version-$platform usable='test -x'
  node=$home/node_modules/$package/bin/node
  $usable "$node" || { mkdir -p "$cache" "$logs" && locked node install_node; }
}

install_node() {
  ! $usable "$node" || return 0
  npm=$(command -v npm) || fail "npm is needed to install Node $node_version; install it (Debian: apt-get install npm) and run the command again"
  info "installing Node ${node_version%%.*} for $platform from npm (usually 10 s)"
  log=$logs/launcher-node.log
  rm -rf "$home".new.*
  new=$home.new.$$
  mkdir -p "$new"
  cp "$here/node/package.json" "$here/node/package-lock.json" "$new/"
  (cd "$new" && "$npm" ci --os="${platform%-*}" --cpu="${platform#*-}" --no-global --ignore-scripts --no-audit --no-fund < /dev/null > "$log" 2>&1) || fail "npm could not install Node $node_version" "$log"
  $usable "$new${node#"$home"}" || fail "the Node $node_version from npm does not run" "$log"
  rm -rf "$home"
  mv "$new" "$home"
}
