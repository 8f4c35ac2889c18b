#!/bin/sh
# Names the programs that hold the locks of dpkg or rpm, such as unattended-upgrades on a fresh machine, and fails if there are any.
set -u
status=0
# The kernel lists a lock by inode only; the process that holds it has the file open.
for process in $(sed -n 's/^[0-9]*: POSIX  *[A-Z]*  *[A-Z]*  *\([0-9][0-9]*\) .*/\1/p' /proc/locks | sort -u); do
  if readlink "/proc/$process/fd/"* 2> /dev/null | grep -q -e '^/var/lib/dpkg/lock' -e '/\.rpm\.lock$'; then
    read -r name < "/proc/$process/comm" || name=program
    echo "$name (process $process) is installing packages"
    status=1
  fi
done
exit $status
