#!/bin/sh
# install FILE.deb…: installs packages from an archive without a network.
# uses: deadline.sh
set -eu
: "${archive:?tar of all packages}" "${unsynced:?lists what a power loss may have emptied}"

directory=$(mktemp -d /var/tmp/trivet-packages.XXXXXX)
policy=/usr/sbin/policy-rc.d
clean() {
  rm -rf "$directory"
  if [ -e $policy.trivet ]; then rm -f $policy $policy.trivet; fi
}
trap clean EXIT
trap 'exit 143' HUP INT TERM
tar -xf "$archive" -C "$directory" "$@"
cd "$directory"

# Keeps the packages from starting anything: trivet starts what it has configured.
if [ ! -e $policy ]; then
  printf '#!/bin/sh\nexit 101\n' > $policy
  chmod 755 $policy
  : > $policy.trivet
fi

# One sync at the end is quicker than one for every file. If the power fails before it, the next run installs the listed packages again.
for file; do echo "${file%%_*}"; done > "$unsynced"
sync "$unsynced"

# Unpack all, then configure all: dpkg finds the order by itself and needs no package lists.
export DEBIAN_FRONTEND=noninteractive
# dpkg does not wait for its lock, and a fresh machine installs updates in its first minutes.
quick_dpkg() {
  due=$(deadline 500)
  until dpkg --force-confdef --force-confold --force-unsafe-io "$@" 2> "$directory/errors"; do
    cat "$directory/errors" >&2
    grep -q 'locked by another process' "$directory/errors" && ! passed "$due" || return 1
    sleep 5
  done
  cat "$directory/errors" >&2
}
if ! quick_dpkg --unpack "$@"; then
  # dpkg refuses a package whose pre-dependencies are unpacked but not configured.
  quick_dpkg --configure -a
  quick_dpkg --unpack "$@"
fi
quick_dpkg --configure -a

# Debian enables these: after the next boot they would take ports, or an address, with the packages' own configuration.
for file; do
  case $file in haproxy_* | nginx_* | keepalived_*) systemctl disable "${file%%_*}.service" ;; esac
done
# What is no longer needed need not reach the disk.
cd /
rm -rf "$directory" "$archive"
sync
rm -f "$unsynced"
