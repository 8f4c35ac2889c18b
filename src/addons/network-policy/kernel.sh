#!/bin/sh
# kernel lacks | endangers | remove | is-removed: what kube-router's firewall needs of a host, and what it leaves there.
# uses: deadline.sh
chains='KUBE-(ROUTER|POD-FW|NWPLCY)-'
rules() { "$1" -w -S 2> /dev/null | grep -E "$chains"; }
has_ended() { ! grep -qsx kube-router /proc/[0-9]*/comm; }

case $1 in
  lacks)
    built_in=$({ gzip -dc /proc/config.gz || cat "/boot/config-$(uname -r)"; } 2> /dev/null | grep -E '(IP_|XT_).*=y')
    for pair in IP_SET_HASH_IP:ip_set_hash_ip IP_SET_HASH_NET:ip_set_hash_net XT_SET:xt_set XT_MATCH_PHYSDEV:xt_physdev XT_TARGET_NFLOG:xt_NFLOG \
      XT_MATCH_LIMIT:xt_limit XT_MATCH_MULTIPORT:xt_multiport IP_NF_TARGET_REJECT:ipt_REJECT; do
      case $built_in in *_"${pair%:*}"=y*) continue ;; esac
      [ -d "/sys/module/${pair#*:}" ] || modprobe -qn "${pair#*:}" 2> /dev/null || echo "${pair#*:}"
    done
    ;;
  # kube-router rewrites the table ip filter with iptables, which drops or widens the rules that it has not written. Its own have a counter.
  endangers)
    files='/etc/nftables.conf /etc/nftables.d /etc/sysconfig/nftables.conf'
    # shellcheck disable=SC2086 # Several paths.
    systemctl -q is-enabled nftables 2> /dev/null && grep -rlsE '^[[:space:]]*(add )?table( ip)? filter\b' $files && exit
    nft list table ip filter 2> /dev/null | awk '
      $1 == "chain" { chain = $2; next }
      $1 == "type" && chain ~ /^(INPUT|FORWARD|OUTPUT)$/ { next }
      /^\t\t/ && !/counter|trivet-pods/ { print "the kernel"; exit }'
    ;;
  remove)
    retry 60 1 has_ended || { echo 'kube-router still runs on this host: trivet status shows whether the controllers work' >&2 && exit 1; }
    for program in iptables iptables-nft iptables-legacy; do
      found=$(rules $program) || continue
      {
        echo '*filter'
        printf '%s\n' "$found" | sed -nE "/^-A $chains/d; s/^-A/-D/p; s/^-N/-F/p"
        printf '%s\n' "$found" | sed -n 's/^-N/-X/p'
        echo COMMIT
      } | $program-restore -w --noflush || exit
    done
    ;;
  is-removed) has_ended && ! { rules iptables || rules iptables-nft || rules iptables-legacy; } > /dev/null ;;
esac
