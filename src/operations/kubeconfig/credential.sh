#!/bin/sh
# kubectl runs this before it connects: starts the forwarder unless it listens, and prints the credentials.
: "${directory:?}" "${port:?}" "${start:?}" "${direct:?}"
# Not created here: under sudo it would belong to root.
touch -c "$directory/used" 2> /dev/null
# An update of trivet may have moved the program.
if ! bash -c ": < /dev/tcp/127.0.0.1/$port" 2> /dev/null && ! { eval "$start" 2> /dev/null || trivet kubectl-forwarder "$directory"; } >&2; then
  echo "trivet's forwarder does not start: run trivet kubeconfig, or use kubectl --context $direct" >&2
  exit 1
fi
# Clients that run for long ask again before the forwarder counts as idle.
format=+%Y-%m-%dT%H:%M:%SZ
until=$({ date -u -v+10M $format || date -u -d +10min $format || date -u $format; } 2> /dev/null)
read -r fields < "$directory/credential" || exit 1
printf '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"expirationTimestamp":"%s",%s}\n' "$until" "${fields#?}"
