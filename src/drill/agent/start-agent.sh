#!/bin/sh
# See startAgentArgv() in agent-scripts.ts.
set -u
id=$1 program=$2 seconds=$3
unit=trivet-drill-agent-$id directory=/run/trivet-drill/$id
umask 077
# Left by a drill whose operator was killed: the lock is ours, so no other drill needs them.
systemctl stop 'trivet-drill-agent-*' 2> /dev/null
rm -rf /run/trivet-drill/*
mkdir -p "$directory" && cat > "$directory/plan.json" || exit 1
fail() {
  journalctl --unit "$unit" --lines 5 --output cat --no-pager >&2
  systemctl stop "$unit" 2> /dev/null
  rm -rf "$directory"
  exit 1
}
systemd-run --quiet --collect --unit="$unit" --description='trivet drill: probes on this host' \
  --property=RuntimeMaxSec="$seconds" --property=TimeoutStopSec=5 \
  --property=RuntimeDirectory="trivet-drill/$id" --property=RuntimeDirectoryMode=0700 --property=UMask=0077 \
  --property=MemoryMax=300M --property=OOMScoreAdjust=500 \
  "$program" drill-agent --directory "$directory" || fail
i=0
while [ ! -s "$directory/port" ]; do
  i=$((i + 1))
  if [ "$i" -gt 200 ] || ! systemctl --quiet is-active "$unit"; then fail; fi
  sleep 0.05
done
cat "$directory/port"
