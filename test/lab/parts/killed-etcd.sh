#!/bin/sh
# Kills a real etcd of three members under writes, and recovers each disk. Run it with unshare --net --mount.
# Usage: killed-etcd.sh BACKUP-PROGRAM ROUNDS
# Prints for each round and member: ROUND MEMBER TERM INDEX, and the acknowledged writes that are missing with the program, and with
# --force-new-cluster alone.
set -eu
backup=$1
ip link set lo up
mount -t tmpfs tmpfs /var/lib
mount -t tmpfs tmpfs /mnt
[ ! -d /etc/kubernetes ] || mount -t tmpfs tmpfs /etc/kubernetes
cd /mnt
ln -s "$(command -v etcd || command -v etcdctl)" etcd
members=
trap 'kill -KILL $members 2> /dev/null || true' EXIT

serves() { timeout 60 sh -c "until etcdctl --endpoints $1 get x > /dev/null 2>&1; do sleep 0.1; done"; }

# Writes until etcd is gone, through one connection. Prints each key with the status of its request.
write() {
  for number in $(seq 1000 3999); do
    printf 'url = "http://127.0.0.1:%s/v3/kv/put"\ndata = "{\\"key\\":\\"%s\\"}"\noutput = /dev/null\nwrite-out = "%s %%{http_code}\\n"\nnext\n' \
      "2${1}79" "w${1}00$number" "w${1}00$number"
  done | sed '$d' | timeout 60 curl -s --fail-early -K - || true
}

missing() { grep -o '"key":"[^"]*' | cut -d '"' -f 4 | sort | comm -13 - acknowledged | wc -l; }

for round in $(seq "$2"); do
  rm -rf m?
  members=
  for n in 1 2 3; do
    ./etcd --name m$n --data-dir m$n --listen-client-urls http://127.0.0.1:2${n}79 --advertise-client-urls http://127.0.0.1:2${n}79 \
      --listen-peer-urls http://127.0.0.1:2${n}80 --initial-advertise-peer-urls http://127.0.0.1:2${n}80 --snapshot-count 100 \
      --initial-cluster m1=http://127.0.0.1:2180,m2=http://127.0.0.1:2280,m3=http://127.0.0.1:2380 --initial-cluster-token "$round" 2> m$n.log &
    members="$members $!"
  done
  for n in 1 2 3; do serves 127.0.0.1:2${n}79; done
  for n in 1 2 3; do write $n > m$n.written & done
  timeout 60 sh -c "until etcdctl --endpoints 127.0.0.1:2179 get '' --prefix --count-only -w fields | grep -qE 'Count\" : ([3-9]..|....)'; do sleep 0.05; done"
  # shellcheck disable=SC2086
  kill -KILL $members
  wait
  sed -n 's/ 200$//p' m?.written | sort > acknowledged
  for n in 1 2 3; do
    before=$(find m$n -type f -exec cksum {} + | sort)
    state=$(sh "$backup" inspect /mnt/m$n | cut -d ' ' -f 6-)
    recovered=$(sh "$backup" inspect /mnt/m$n etcdctl --endpoints unix://client:0 get '' --prefix --keys-only -w json | missing)
    [ "$before" = "$(find m$n -type f -exec cksum {} + | sort)" ] || { echo "the disk of m$n has changed" >&2 && exit 1; }
    ./etcd --data-dir m$n --force-new-cluster --heartbeat-interval 10 --election-timeout 100 2> m$n.log &
    members=$!
    serves 127.0.0.1:2379
    echo "$round m$n $state $recovered $(etcdctl get '' --prefix --keys-only -w json | missing) of $(wc -l < acknowledged)"
    kill -KILL $members
    wait
  done
done
