#!/bin/sh
# Functions of repair.sh: frees the unused space in the member's database before it reaches the quota, at which etcd refuses all writes.
# uses: apiserver-ready.sh repair/rejoin.sh
: "${quota:?bytes}" "${maintenance:?program}" "${apiservers?of the other nodes, if one runs here}" "${data:?}" "${address:?}" "${run:?}"

look_at_size() {
  limit=$((quota * 7 / 10)) unused=$((quota / 5))
  ! is_drilled defrag || limit=0 unused=-1
  size=$(stat -c %s "$data/member/snap/db" 2> /dev/null) && [ "$size" -gt $limit ] || return 0
  # The file grows in steps, ahead of the database.
  status=$(etcd_at "https://$address:2379" endpoint status -w fields 2> /dev/null) || return 0
  size=$(echo "$status" | sed -n 's/^"DBSize" : //p') used=$(echo "$status" | sed -n 's/^"DBSizeInUse" : //p')
  [ "$size" -gt $limit ] && [ $((size - used)) -gt $unused ] || return 0
  begin defrag "its database has $((size * 100 / quota)) % of the quota, and $((used * 100 / quota)) % are in use"
  take_turn
  # A larger database takes so long that clients of the apiserver beside it would time out.
  how=serving
  [ -z "$apiservers" ] || [ "$used" -le 100000000 ] || how=aside
  [ $how = serving ] || touch "${stopped:?}"
  successor=$(echo "${others?}" | sed -n '1s|https://\(.*\):2379|\1|p')
  if said=$("$maintenance" defragment "$successor" $how /dev/null "$used" 2>&1 8>&- 9>&-); then
    record 'done' 'defragmented it'
  else
    record failed "$(echo "$said" | tail -n 1)"
  fi
  [ $how = serving ] || retry 600 1 "$maintenance" is_serving > /dev/null
  exit
}

# All members grow alike, so they take turns by a lock in etcd. It ends with this unit, and outlasts the pause of a member.
take_turn() {
  : > "$run/trivet/repair-turn"
  etcd lock --ttl 120 /trivet/repair > "$run/trivet/repair-turn" 2> /dev/null 8>&- 9>&- &
  retry 10 0.2 test -s "$run/trivet/repair-turn" || wait_for 'another member is being defragmented'
  others_are_healthy
  for other in $apiservers; do apiserver_ready "$other" || wait_for "the apiserver at $other is not ready"; done
}
