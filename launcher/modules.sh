# Installs node_modules from the lock file, and bundles the CLI. Sourced by launch.sh.

digest() { if command -v sha256sum > /dev/null; then sha256sum; else shasum -a 256; fi; }

modules_current() {
  [ -e "$folder/node_modules/.trivet-stamp" ] && [ "$(cat "$folder/node_modules/.trivet-stamp")" = "$lock_sum" ]
}

# ensure_modules [FOLDER]: that of the repository, or one with a lock file of its own.
ensure_modules() {
  folder=${1:-$root}
  lock_sum=$(digest < "$folder/package-lock.json")
  if modules_current; then
    [ ! "$folder/package-lock.json" -nt "$folder/node_modules/.trivet-stamp" ] || touch "$folder/node_modules/.trivet-stamp"
  else
    locked "modules-$(printf %s "$folder" | digest | cut -c 1-12)" install_modules
  fi
}

install_modules() {
  ! modules_current || return 0
  npm=$(command -v npm) || fail "npm is needed to install the dependencies; install it (Debian: apt-get install npm) and run the command again"
  info "installing dependencies with npm (usually 15 s)"
  log=$logs/launcher-npm.log
  # Not `npm ci`, which fails if a registry has no packages for other platforms. Both use versions and integrity hashes of the lock file.
  timeouts='--fetch-timeout=60000 --fetch-retry-maxtimeout=10000'
  # shellcheck disable=SC2086 # two options
  (cd "$folder" && "$npm" install --no-global --include=dev --no-save --ignore-scripts --no-audit --no-fund $timeouts < /dev/null > "$log" 2>&1) ||
    fail "npm could not install the dependencies" "$log"
  echo "$lock_sum" > "$folder/node_modules/.trivet-stamp"
}

bundle_cli() {
  mkdir -p "$root/dist"
  if [ ! -e "$root/dist/.stamp" ] || [ -n "$(find "$root/src" "$root/build" "$root/build.mjs" "$root/package-lock.json" -newer "$root/dist/.stamp" -print -quit)" ]; then
    "$node" "$root/build.mjs" || fail "could not bundle the CLI"
  fi
  echo "$node" > "$root/dist/.node.$$"
  mv "$root/dist/.node.$$" "$root/dist/.node"
}
