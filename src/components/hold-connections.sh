#!/bin/sh
# A request that is under way when a virtual IP moves is never answered. So none begins just before: TCP tries again after a second, and
# reaches the next holder.
# uses: nft-key.sh

holds_address() { [ -n "$(ip -o address show to "$1")" ]; }

# hold_connections ADDRESS: fails on another host than its holder. The rule expires by itself.
hold_connections() {
  holds_address "$1" && nft -f - << END
table ip trivet-hand-over {
  set held { $(nft_key 'ip daddr' ipv4_addr); flags timeout; elements = { $1 timeout 4s }; }
  chain input { type filter hook input priority -10; ip daddr @held tcp flags & (syn | ack) == syn drop; }
}
END
}

admit_connections() { nft delete table ip trivet-hand-over 2> /dev/null; }
