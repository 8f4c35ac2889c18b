#!/bin/sh
# See image-recipe.ts: any change below rebuilds all cached images.
mount -o remount,rw /sys/fs/cgroup
for controller in /sys/fs/cgroup/*/; do
  mount -o remount,rw "$controller" 2> /dev/null || mount -o remount,bind,rw "$controller"
done
# With cgroup v1, this systemd does not manage the cpu controller. Without a group, each process of a service would weigh as much as half of
# all pods. Later services inherit it from systemd. A process that has just ended cannot be moved.
if cd /sys/fs/cgroup/cpu 2> /dev/null && mkdir -p system.slice; then
  for process in 1 $(cat cgroup.procs); do echo "$process" > system.slice/cgroup.procs; done 2> /dev/null
fi
if [ ! -e /sys/module ]; then
  mkdir /run/sysfs
  mount -o remount,rw /sys
  mkdir /sys/module
  mount -t sysfs -o ro,nosuid,nodev,noexec sysfs /run/sysfs
  mount --bind /run/sysfs/module /sys/module
  umount /run/sysfs
  mount -o remount,ro /sys
fi
mount --make-rshared /
exit 0
