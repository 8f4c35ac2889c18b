#!/bin/sh
# Changes the server in kubeconfig files. The kubelet reads its file only when it starts, so it restarts if it has one of them.
# Arguments: --check, or nothing.
# uses: deadline.sh
set -u
: "${from:?HOST:PORT}" "${to:?HOST:PORT}" "${files:?}" "${kubelet?yes, or empty}" "${node:?}"
# On a tmpfs: after a boot the kubelet has read the new file.
marker=${run:=/run/trivet}/kubelet-has-old-server
pattern=$(printf %s "$from" | sed 's/[.]/\\./g')

names_old() {
  for file; do
    if grep -qs "server: https://$pattern\$" "$file"; then return 0; fi
  done
  return 1
}
if [ "${1-}" = --check ]; then
  # The other files do not wait for the kubelet, which has a step of its own.
  # shellcheck disable=SC2086 # several files
  if names_old $files || { [ -n "$kubelet" ] && [ -e "$marker" ]; }; then exit 1; fi
  exit 0
fi

pem=/var/lib/kubelet/pki/kubelet-client-current.pem
ready_pods() {
  pods=$(curl -s -A trivet --noproxy '*' --max-time 5 --retry 3 --retry-delay 1 --retry-connrefused --cacert /etc/kubernetes/pki/ca.crt --cert $pem --key $pem \
    "https://$to/api/v1/pods?fieldSelector=spec.nodeName=$node") || return
  printf '%s\n' "$pods" | grep -o '"type":"Ready"[^}]*"status":"True"' | wc -l
}
# Soon, because a rollback has to wait for this program.
unanswered() {
  echo "$to does not answer this node"
  exit 1
}

if [ -n "$kubelet" ]; then
  before=$(ready_pods) || unanswered
  mkdir -p "$run" && : > "$marker" || exit 1
fi
for file in $files; do
  names_old "$file" || continue
  # ~/.kube/config is often a symbolic link to admin.conf. A copy would miss its next certificate.
  file=$(readlink -f -- "$file") || exit 1
  # A copy first, for its owner and mode.
  cp -p -- "$file" "$file.trivet-new" && sed "s#server: https://$pattern\$#server: https://$to#" "$file" > "$file.trivet-new" &&
    sync -- "$file.trivet-new" && mv -f -- "$file.trivet-new" "$file" || exit 1
done
[ -n "$kubelet" ] || exit 0

systemctl restart kubelet || exit 1
due=$(deadline 120)
if ! retry 60 1 curl -sf --noproxy '*' -o /dev/null --max-time 2 http://127.0.0.1:10248/healthz; then
  echo 'the kubelet is not healthy after its restart'
  exit 1
fi
rm -f "$marker"
# A kubelet that has just started reports its pods as not ready. The next node waits until they are.
while now=$(ready_pods) || unanswered; [ "$now" -lt "$before" ]; do
  if passed "$due"; then
    echo "fewer than $before pods are ready on this node since its kubelet has restarted"
    exit 1
  fi
  sleep 1
done
