#!/bin/sh
# Functions that tell whose a backup is. Hosts keep the backups of former clusters.

cluster_id() {
  grep -sxE -m 1 '[0-9a-f]{64}' /etc/kubernetes/pki/cluster-id || sha256sum /etc/kubernetes/pki/ca.crt 2> /dev/null | cut -c 1-64
}

# field_of FILE KEY: prints a value of its manifest; nothing if the file is damaged.
field_of() { tar -xzOf "$1" --occurrence=1 manifest.json 2> /dev/null | sed -n "s/.*\"$2\":\"*\([^\",]*\).*/\1/p"; }

# newest_age DIRECTORY: prints the age in seconds of this cluster's newest backup. One from the future would never become overdue.
newest_age() {
  id=$(cluster_id) now=$(date +%s)
  [ -z "$id" ] || stat -c '%Y %n' -- "$1"/*.tar.gz 2> /dev/null | sort -rn | while read -r written file; do
    [ "$(field_of "$file" caSha256)" = "$id" ] || continue
    # A file that was copied here is younger than its data.
    made=$(date -d "$(field_of "$file" at)" +%s)
    age=$((now - (made < written ? made : written)))
    [ $age -lt -300 ] || { echo $((age < 0 ? 0 : age)) && break; }
  done
}
