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

ensure_node() {
  node=$(command -v node || true)
  new_enough "$node" || ensure_pinned_node
  PATH=$(dirname "$node"):$PATH
  export PATH
}

ensure_pinned_node() {
  case $(uname -sm) in
    'Linux x86_64') flavour=x64 ;;
    'Linux aarch64') flavour=arm64 ;;
    *) fail "Node 22.19 or newer is needed (found: ${node:-none}); install it and run the command again" ;;
  esac
  home=$cache/node/$node_version
  node=$home/node_modules/node-linux-$flavour/bin/node
  new_enough "$node" || { mkdir -p "$cache" "$logs" && locked node install_node; }
}

install_node() {
  ! new_enough "$node" || return 0
  npm=$(command -v npm) || fail "npm is needed to install Node $node_version; install it (Debian: apt-get install npm) and run the command again"
  info "installing Node $node_version from npm, because Node 22.19 or newer was not found (usually 10 s)"
  log=$logs/launcher-node.log
  rm -rf "$home".new.*
  new=$home.new.$$
  mkdir -p "$new"
  cp "$here/node/package.json" "$here/node/package-lock.json" "$new/"
  (cd "$new" && "$npm" ci --no-global --ignore-scripts --no-audit --no-fund < /dev/null > "$log" 2>&1) || fail "npm could not install Node $node_version" "$log"
  new_enough "$new${node#"$home"}" || fail "the Node $node_version from npm does not run" "$log"
  rm -rf "$home"
  mv "$new" "$home"
}
