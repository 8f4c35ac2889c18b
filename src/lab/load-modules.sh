#!/bin/sh
# Loads the kernel modules that practice hosts need, and cannot load themselves. Preflight names those that are still missing.
[ -d /proc/sys/net/bridge ] && filtered=yes || filtered=''
modprobe -qa overlay br_netfilter nf_tables nf_conntrack vxlan
# br_netfilter would send the traffic of this computer's own bridges, as to virtual machines, through its firewall.
[ -n "$filtered" ] || echo 0 | tee /proc/sys/net/bridge/bridge-nf-call-*
exit 0
