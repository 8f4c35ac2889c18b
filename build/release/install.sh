#!/bin/sh
# Installs trivet: sh install.sh [--from URL|DIRECTORY] [--prefix DIRECTORY] [--uninstall]
# Compares the SHA-256 of the archive with the one that the build has written below. If anything fails, nothing is changed.
set -eu
: "${version:?}" "${amd64?}" "${arm64?}" "${darwin_amd64?}" "${darwin_arm64?}"

usage="sh install.sh [--from URL|DIRECTORY] [--prefix DIRECTORY] [--uninstall]"

# fail MESSAGE [NEXT]
fail() {
  echo "trivet: error: $1" >&2
  [ $# -lt 2 ] || echo "next: $2" >&2
  exit 1
}

# In a function, so that a script that arrived only in part does nothing.
main() {
  from=
  prefix=
  uninstall=
  while [ $# -gt 0 ]; do
    case $1 in
      --uninstall)
        uninstall=yes
        shift
        continue
        ;;
      --from | --prefix) [ $# -ge 2 ] || fail "$1 needs a value" "$usage" ;;
      *) fail "unknown argument $1" "$usage" ;;
    esac
    if [ "$1" = --from ]; then from=$2; else prefix=$2; fi
    shift 2
  done
  if [ -z "$prefix" ]; then
    if [ "$(id -u)" -eq 0 ]; then prefix=/usr/local; else prefix=${HOME:?is not set: name a directory with --prefix}/.local; fi
  fi
  if [ -n "$uninstall" ]; then remove_files; else install_files; fi
}

remove_files() {
  # Without this directory, bin/trivet is npm's or the user's.
  if [ ! -d "$prefix/share/doc/trivet" ]; then
    echo "this script has not installed trivet in $prefix, so nothing was removed; --prefix names another place"
    return
  fi
  rm -f "$prefix/bin/trivet" "$prefix"/share/man/man1/trivet.1 "$prefix"/share/man/man1/trivet-*.1 \
    "$prefix/share/bash-completion/completions/trivet" "$prefix/share/zsh/site-functions/_trivet" \
    "$prefix/share/fish/vendor_completions.d/trivet.fish"
  rm -rf "$prefix/share/doc/trivet" "$prefix"/libexec/trivet-[0-9]*
  echo "removed trivet from $prefix; clusters keep running, and your files are left in ~/.local/state/trivet and ~/.cache/trivet"
}

install_files() {
  case $(uname -sm) in
    'Linux x86_64') platform=linux-amd64 sha256=$amd64 ;;
    'Linux aarch64') platform=linux-arm64 sha256=$arm64 ;;
    'Darwin x86_64') platform=darwin-amd64 sha256=$darwin_amd64 ;;
    'Darwin arm64') platform=darwin-arm64 sha256=$darwin_arm64 ;;
    *) sha256= ;;
  esac
  [ -n "$sha256" ] || fail "there is no executable for $(uname -sm)" "install the npm package with Node 22.19 or newer: npm install --global trivet-$version.tgz"
  # A missing program in a pipe would go unnoticed.
  for tool in tar gzip find cut "$(command -v shasum || echo sha256sum)"; do
    command -v "$tool" > /dev/null || fail "$tool is not installed; nothing was changed" "install $tool, and run this again"
  done
  archive=trivet-$version-$platform.tar.gz
  if [ -z "$from" ]; then
    case $0 in */*) from=${0%/*} ;; *) from=. ;; esac
    [ -e "$from/$archive" ] || fail "$archive is not in $from" "name the address or the directory of this script: sh install.sh --from URL"
  fi

  # On the disk of the destination, so that each file is replaced at once.
  scratch=$(mkdir -p "$prefix" && mktemp -d "$prefix/.trivet.XXXXXX") || fail "cannot write to $prefix" "run this as root, or name a directory with --prefix"
  trap 'rm -rf "$scratch"' EXIT
  trap 'exit 130' INT TERM HUP
  # For messages, without a user and a password.
  case $from in http*://*@*) shown=${from%%://*}://${from##*@}/$archive ;; *) shown=$from/$archive ;; esac
  fetch "$from/$archive" "$scratch/$archive" "$shown"
  [ "$({ sha256sum || shasum -a 256; } < "$scratch/$archive" 2> /dev/null | cut -c 1-64)" = "$sha256" ] ||
    fail "$shown is damaged, or not the one that this script belongs to; nothing was installed" "download install.sh and the archive again, both from the same place"
  mkdir "$scratch/new"
  tar -xzf "$scratch/$archive" -C "$scratch/new" --strip-components=1 --no-same-owner
  found=$("$scratch/new/bin/trivet" --version 2>&1) || fail "trivet does not run here: $found" "it needs macOS 13.5 or newer, or glibc 2.28 or newer and libstdc++ (Debian: apt-get install libstdc++6)"

  (cd "$scratch/new" && find . -type f) | while read -r file; do
    mkdir -p "$prefix/${file%/*}"
    mv -f "$scratch/new/$file" "$prefix/$file"
  done
  for former in "$prefix"/libexec/trivet-[0-9]*; do [ "${former##*/}" = "trivet-$version" ] || rm -rf "$former"; done
  echo "installed trivet $found as $prefix/bin/trivet"
  case :$PATH: in
    *:"$prefix/bin":*) echo "next: trivet --help" ;;
    *) echo "next: add $prefix/bin to PATH, then trivet --help" ;;
  esac
}

# fetch URL|FILE TARGET NAME
fetch() {
  case $1 in
    http://* | https://*)
      if command -v curl > /dev/null; then
        curl -fsSL --retry 3 -o "$2" "$1" || fail "cannot download $3" "check the address: --from names the directory of install.sh"
      elif command -v wget > /dev/null; then
        wget -q -O "$2" "$1" || fail "cannot download $3" "check the address: --from names the directory of install.sh"
      else
        fail "curl or wget is needed to download $3" "install one of them, or copy the directory here and run sh install.sh in it"
      fi
      ;;
    *) cp "$1" "$2" || fail "cannot read $1" ;;
  esac
}

main "$@"
