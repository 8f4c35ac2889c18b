#!/bin/sh
# Keeps the nftables tables, routes and sysctls of trivet's components. Other programs remove them: a reload of nftables.service
# empties the ruleset, and systemd-networkd drops routes that it does not know. cloud-init may write /etc/hosts anew.
#   kernel-state watch      checks every few seconds and restores what is missing
#   kernel-state check      prints what is missing; exits 1 if anything is
#   kernel-state restore    restores it, and waits until nothing is missing
# Each file in $directory is one component's:
#   table FAMILY NAME          must exist
#   route CIDR via ADDRESS     must exist, with the protocol number of trivet's routes
#   sysctl PATH VALUE          must have the value; PATH is relative to /proc/sys
#   check WHAT -- COMMAND      must succeed; runs once a minute, as it costs a process
#   while COMMAND              the file counts only while this succeeds. Runs only when something is missing.
#   restore COMMAND            brings all but the sysctls back
# uses: deadline.sh polling.sh
set -uf
: "${directory:?}" "${protocol:?}" "${interval:?seconds between two checks}"
sysctls=${sysctls:-/proc/sys}
newline='
'

# Sets $wanted to lines `FILE:KIND VALUE`.
load() {
  wanted=$(cd "$directory" 2> /dev/null && grep -rH '^[a-z]' . | sed 's|^\./||')
  case $wanted in *:table\ *) uses_tables=yes ;; *) uses_tables= ;; esac
  case $wanted in *:route\ *) uses_routes=yes ;; *) uses_routes= ;; esac
}

# Sets $missing to the lines of $wanted that the kernel lacks. While all is there, nft and ip are all that it runs.
find_missing() {
  missing=
  # If nft itself fails, nothing is known about tables.
  tables=
  if [ -n "$uses_tables" ] && listed=$(nft list tables 2> /dev/null); then tables=$newline$listed$newline; fi
  routes=${uses_routes:+$newline$(ip -o route show proto "$protocol" 2> /dev/null) }
  IFS=$newline
  for line in $wanted; do
    need=${line#*:}
    case $need in
      table\ *) case $tables in '' | *"$newline$need$newline"*) continue ;; esac ;;
      route\ *) case $routes in *"$newline${need#route } "*) continue ;; esac ;;
      sysctl\ *)
        setting=${need#sysctl }
        value=
        read -r value 2> /dev/null < "$sysctls/${setting% *}"
        [ "$value" != "${setting##* }" ] || continue
        ;;
      check\ *) if [ -z "$thorough" ] || sh -c "${need#* -- }" > /dev/null 2>&1; then continue; fi ;;
      *) continue ;;
    esac
    missing=${missing:+$missing$newline}$line
  done
  unset IFS
  # Each $(…) is a process: none is needed while all is there.
  [ -n "$missing" ] || return 0
  for file in $(files_of_missing); do
    condition=$(value_of "$file" while)
    if [ -n "$condition" ] && ! sh -c "$condition" > /dev/null 2>&1; then missing=$(echo "$missing" | grep -v "^$file:"); fi
  done
}

files_of_missing() { [ -z "$missing" ] || echo "$missing" | sed 's/:.*//' | sort -u; }

# value_of FILE KIND: prints the value of the file's line of that kind.
value_of() { echo "$wanted" | sed -n "s|^$1:$2 ||p"; }

restore_missing() {
  echo "$missing" | sed -n 's/^[^:]*:sysctl //p' | while read -r path value; do
    echo "$value" > "$sysctls/$path" || echo "cannot set $path to $value"
  done
  missing=$(echo "$missing" | grep -v ':sysctl ')
  for file in $(files_of_missing); do
    sh -c "$(value_of "$file" restore)" || echo "$file: its restore command failed"
  done
}

# Whether the tables, the routes and the sysctls are as at the last call. Starts no process: it asks one nft again and again.
unchanged() {
  [ -n "$idle" ] || return
  former=$state
  slurp /proc/net/route
  state=$content
  IFS=$newline
  for line in $wanted; do
    case $line in *:sysctl\ *) line=${line#*:sysctl } && slurp "$sysctls/${line% *}" && state=$state$content ;; esac
  done
  unset IFS
  [ -z "$uses_tables" ] || add_tables || return
  [ "$state" = "$former" ]
}

# The second command has a constant answer, which marks the end. An nft that cannot do this is not started again.
# shellcheck disable=SC2016 # for bash alone
add_tables() {
  [ -n "${session:-}" ] || { session=yes && eval 'coproc tables_nft { exec nft -i; } 2> /dev/null'; }
  [ -n "${tables_nft_PID:-}" ] || return
  eval 'printf "list tables\ndescribe ip saddr\n" >&"${tables_nft[1]}" &&
    while read -r -t 5 line <&"${tables_nft[0]}"; do
      case $line in "payload expression"*) return ;; *) state=$state$line ;; esac
    done'
  kill "$tables_nft_PID"
  return 1
}

watch() {
  content='' state=''
  round=0
  logged=
  while :; do
    # New files are read within a minute, and always before anything is restored.
    thorough=
    if [ $((round % 7)) -eq 0 ]; then
      thorough=yes
      load
    fi
    round=$((round + 1))
    if ! unchanged || [ -n "$thorough$logged" ]; then find_missing; fi
    if [ -n "$missing" ]; then
      # What removed this has probably removed more.
      thorough=yes
      load
      find_missing
    fi
    if [ -n "$missing" ]; then
      [ "$missing" = "$logged" ] || echo "restoring what another program removed: $(echo "$missing" | tr '\n' ' ')"
      logged=$missing
      restore_missing
    else
      logged=
    fi
    pause "$interval"
  done
}

# Restores for at most 30 s: kube-proxy needs a few to start again.
restore() {
  due=$(deadline 30)
  while find_missing && [ -n "$missing" ]; do
    if passed "$due"; then
      echo "still missing: $missing"
      exit 1
    fi
    restore_missing
    sleep 1
  done
}

[ "${1:-}" != watch ] || in_bash "$@"
thorough=yes
load
case ${1:-} in
  watch) watch ;;
  restore) restore ;;
  check)
    find_missing
    [ -z "$missing" ] || { echo "$missing"; exit 1; }
    ;;
  *)
    echo "usage: kernel-state watch|check|restore" >&2
    exit 2
    ;;
esac
