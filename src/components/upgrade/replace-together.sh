#!/bin/sh
# Replaces the manifests of components that do not depend on each other, side by side. Fails if one of them does not run.
# Arguments: the programs that replace each manifest (replace-file.sh). Standard input: the manifests in base64, a line each.
set -u
running=
for program; do
  IFS= read -r manifest
  printf %s "$manifest" | base64 -d | sh -c "$program" &
  running="$running $!"
done
code=0
for process in $running; do wait "$process" || code=$?; done
exit $code
