#!/bin/sh
# Leads the controller manager and the scheduler to the apiserver on this host, as kubeadm does since 1.19. In an older cluster, or where addresses
# were replaced by hand, they use the endpoint, and would stop with the former one. Arguments: --check, or nothing.
# uses: deadline.sh processes.sh
set -u
: "${own:?HOST:PORT}" "${directory:=/etc/kubernetes}" "${run:=/run/trivet}" "${kill:=kill}"
# They read their files when they start. On a tmpfs: after a boot they have the new ones.
marker=$run/control-plane-has-old-server
files="$directory/controller-manager.conf $directory/scheduler.conf"

# shellcheck disable=SC2086 # several files
outdated() { grep -Ls "server: https://$own\$" $files; }
if [ "${1-}" = --check ]; then
  [ -z "$(outdated)" ] && [ ! -e "$marker" ]
  exit
fi
mkdir -p "$run" && : > "$marker" || exit 1
for file in $(outdated); do
  cp -p -- "$file" "$file.trivet-new" && sed "s#server: https://.*#server: https://$own#" "$file" > "$file.trivet-new" &&
    sync -- "$file.trivet-new" && mv -f -- "$file.trivet-new" "$file" || exit 1
done

controllers() { processes kube-controller-manager kube-scheduler; }
former=$(controllers)
for process in $former; do $kill "$process"; done
# The kubelet starts them again.
are_back() { [ "$(controllers | grep -cvxF -- "${former:-none}")" -ge "$(printf %s "$former" | grep -c '')" ]; }
retry 80 1 are_back && rm -f "$marker" && exit
echo "the controller manager or the scheduler does not run with $own"
exit 1
