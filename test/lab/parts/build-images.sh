#!/bin/bash
# For scripts that build images in the current directory.

# source_of MODULE@VERSION: a copy in src.
source_of() {
  rm -rf src
  cp -r "$(go mod download -json "$1" | sed -n 's/.*"Dir": "\(.*\)",/\1/p')" src && chmod -R u+w src
}

# image FOLDER REFERENCE CONFIG
image() {
  tar -C "$1" --numeric-owner -cf layer.tar .
  printf '{"architecture":"amd64","os":"linux","config":%s,"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$3" "$(sha256sum layer.tar | cut -c 1-64)" > config.json
  printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$2" > manifest.json
  tar -cf "$1.tar" config.json manifest.json layer.tar
  rm -rf "$1" config.json manifest.json layer.tar
}
