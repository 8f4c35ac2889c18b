#!/bin/sh
# Unpacks the lines "NAME BASE64." on standard input into a directory on a tmpfs, and enters it: values and Secrets never reach a disk.
work=$(mktemp -d "${run_directory:-/run/trivet}/addon.XXXXXX") && cd "$work" || exit 1
trap 'rm -rf "$work"' EXIT
trap 'exit 143' HUP INT TERM
cat > input
cut -d ' ' -f 1 input | while read -r file; do grep "^$file " input | cut -d ' ' -f 2 | tr -d . | base64 -d > "$file" || exit 1; done || exit 1

run_helm() {
  "${helm:?}" version > /dev/null 2>&1 || helm=helm
  HOME=$work "$helm" --kubeconfig /etc/kubernetes/admin.conf --namespace "${namespace:?}" "$@"
}
