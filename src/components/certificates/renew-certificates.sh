#!/bin/sh
# Renews the certificates that kubeadm issued on this host, and waits until they are in use.
#   renew-… check LEAST [MOST]   exits 0 if each is valid for at least LEAST seconds (and at most MOST), and in use
#   renew-… renew LEAST [MOST]   renews them, unless that is so
#   renew-… restart[ed]          restarts an apiserver whose loopback certificate is due; exits 0 if none is
#   renew-… issue NAME…          renews these files, and waits for nothing
#   renew-… timer                renews them in time; postpones it while another host is not healthy
# etcd and the apiserver read renewed files by themselves: only the controller manager and the scheduler restart, and an apiserver
# whose loopback certificate is due. The sources and measurements are in docs/decisions/0033-certificates-renew-themselves.md.
# uses: deadline.sh processes.sh static-pod.sh certificates/put.sh
set -u
: "${config:?of kubeadm}" "${names:?for kubeadm certs renew}" "${files:?certificates and kubeconfigs}" "${authorities:?}"
: "${root:?directory of all of them}" "${replace_pair:?program}"
: "${servers:?URL=FILE}" "${client?for etcd}" "${readers?COMPONENT=KUBECONFIG}" "${peers?URLs}" "${pair?for an external etcd}" "${etcdctl?}"
: "${apiserver?its address}" "${renew_below:?seconds}" "${urgent_below:?seconds}" "${patience:?seconds}" "${lock:?}" "${metrics:?file}"
day=86400
published=/trivet/apiserver-etcd-client
# Of certificates and keys, while they are renewed. On a tmpfs: a power cut leaves none behind.
copy=''
reports=''
trap '[ -z "$copy" ] || rm -rf -- "$copy"; [ -z "$reports" ] || write_metrics' EXIT
trap 'exit 143' HUP INT TERM PIPE

# Prints the first certificate of its input in base64, on one line.
first_certificate() { sed -n '/-BEGIN CERT/,/-END CERT/{/-----/!p};/-END CERT/q' | tr -d ' \n'; }

# certificate_of FILE: a PEM file, a kubeconfig, or the manifest that names the apiserver's certificate.
certificate_of() {
  case $1 in
    *.conf) sed -n 's/^ *client-certificate-data: *//p' "$1" | base64 -d ;;
    *.yaml) cat "$(flag_of "$1" tls-cert-file)" ;;
    *) cat "$1" ;;
  esac 2> /dev/null | first_certificate
}

# presented_by URL: the certificate with which a server answers.
presented_by() { request "$1" -k -w '%{certs}' | first_certificate; }

# end_of FILE: when its certificate ends, in seconds since 1970; 0 if it is damaged.
end_of() { certificate_of "$1" | read_end; }

# X.509 has the validity as two times in ASCII digits.
read_end() {
  end=$(base64 -d 2> /dev/null | od -An -v -tx1 | tr -d ' \n' |
    sed -nE 's/.*(170d|180f)(3[0-9])+5a(170d|180f)((3[0-9])+)5a.*/\4/p' | sed 's/3\(.\)/\1/g')
  case ${#end} in 12) end=20$end ;; 14) ;; *) echo 0 && return ;; esac
  date -u -d "$(echo "$end" | sed -E 's/(....)(..)(..)(..)(..)(..)/\1-\2-\3 \4:\5:\6/')" +%s
}

# Prints the files to renew.
due() {
  for file in $files; do
    [ -e "$file" ] || continue
    left=$(($(end_of "$file") - $(date +%s)))
    if [ "$left" -lt "$least" ] || [ "$left" -gt "$most" ]; then echo "$file"; fi
  done
}

existing() { for file in $files; do ls -d "$file" "${file%.crt}.key" 2> /dev/null; done | sort -u; }

# kubeadm writes a key, then its certificate, and neither at once. So it works on a copy, which it finds in the place of the files.
renew_files() {
  for authority in $authorities; do
    if [ ! -s "${authority%.crt}.key" ]; then
      echo "${authority%.crt}.key is missing: only the owner of this CA can renew its certificates"
      return 1
    elif [ "$(end_of "$authority")" -le "$(date +%s)" ]; then
      echo "$authority has expired: no certificate of this CA is valid"
      return 1
    fi
  done
  new_copy && issue_in "$copy" && replace_by "$copy"
}

new_copy() {
  [ -z "$copy" ] || rm -rf -- "$copy"
  copy=$(mktemp -d "${run:-/run}/trivet-renewal.XXXXXX")
}

# issue_in COPY
issue_in() {
  { existing; for authority in $authorities; do printf '%s\n' "$authority" "${authority%.crt}.key"; done; } | sort -u | sed 's|^/||' |
    tar -chf - -C / -T - | tar -xpf - -C "$1" || return
  for name in $names; do
    # shellcheck disable=SC2016 # for the inner shell
    unshare --mount sh -c 'mount --bind "$1" "$2" && exec kubeadm certs renew "$3" --config "$4"' renew "$1$root" "$root" "$name" "$config" || return
  done
}

# replace_by COPY
replace_by() {
  for file in $(existing); do
    case $file in
      *.key) ;;
      *.crt) cmp -s "$1$file" "$file" || sh -c "$replace_pair" replace-pair "$1${file%.crt}" "${file%.crt}" || return ;;
      *) cmp -s "$1$file" "$file" || put "$file" < "$1$file" || return ;;
    esac
  done
}

# request URL CURL-OPTIONS…
request() {
  url=$1
  shift
  case $url in *:2379/*) set -- "$@" --cert "$client.crt" --key "$client.key" ;; esac
  curl -s --noproxy '*' --max-time 5 -o /dev/null "$@" "$url" 2> /dev/null
}

# Prints the first peer that is not healthy. An apiserver that refuses anonymous clients answers 401.
unhealthy_peer() {
  for peer in $peers; do
    case $(request "$peer" --cacert "${authorities%% *}" -w '%{http_code}') in 2?? | 401) ;; *) echo "$peer" && return ;; esac
  done
}

# Prints the processes that are older than the file that they read only at their start. Times are in hundredths of a second.
outdated() {
  read -r uptime _ < /proc/uptime
  now=$(date +%s%2N)
  for reader in $readers; do
    for process in $(processes "${reader%%=*}"); do
      read -r status 2> /dev/null < "/proc/$process/stat" || continue
      # Field 22 is the start since boot; the second field may contain spaces.
      # shellcheck disable=SC2086
      set -- ${status##*) }
      written=$(LC_ALL=C stat -c %.2Y "${reader#*=}")
      [ $((now - ${uptime%.*}${uptime#*.} + ${20})) -ge "${written%.*}${written#*.}" ] || echo "$process"
    done
  done
}

# Prints the first program that should run and does not.
absent() { for reader in $readers; do [ -n "$(processes "${reader%%=*}")" ] || { echo "${reader%%=*}" && return; }; done; }

# Prints why the certificates in the files are not in use; nothing if they are.
obstacle() {
  # In this order: a process that is just ending would count as running, and then no longer as outdated.
  [ -z "$(outdated)" ] || { echo 'a program still uses its old kubeconfig' && return; }
  program=$(absent)
  [ -z "$program" ] || { echo "$program is not running" && return; }
  for server in $servers; do
    wanted=$(certificate_of "${server#*=}")
    presented=$(presented_by "${server%%=*}")
    if [ -n "$wanted" ] && [ "$presented" != "$wanted" ]; then
      echo "${server%%=*} $([ -n "$presented" ] && echo 'presents another certificate' || echo 'does not answer')"
      return
    fi
  done
}

in_use() { why=$(obstacle) && [ -z "$why" ]; }

end_processes() { for process in $(outdated); do kill "$process"; done; }

# The kubelet waits up to five minutes before it starts a crashed container again. Its own restart ends that.
start_crashed() {
  if [ -n "$readers" ] && { ! request "${servers%%=*}" -k || [ -n "$(absent)" ]; }; then systemctl restart kubelet.service; fi
}

take_into_use() {
  begun=$(deadline 0)
  restarted=''
  start_crashed
  crashed_at=$((patience / 10))
  end_processes
  until in_use; do
    passed=$(($(deadline 0) - begun))
    if [ "$passed" -ge "$patience" ]; then
      echo "the new certificates are not in use after $patience s: $why; see journalctl -u kubelet"
      return 1
    fi
    if [ "$passed" -ge "$crashed_at" ]; then
      crashed_at=$((passed + patience / 10 + 1))
      start_crashed
    fi
    if [ -n "$readers" ] && [ -z "$restarted" ] && [ "$passed" -ge $((patience / 2)) ] && [ -z "$(unhealthy_peer)" ]; then
      echo "$why, and the other hosts are healthy: restarting the apiserver"
      restarted=yes
      readers="$readers kube-apiserver=${files%% *}"
      end_processes
    fi
    sleep 1
  done
}

# An apiserver calls itself with a certificate that it makes at its start and keeps in memory. Prints its end; 0 without an answer.
loopback_end() {
  request https://apiserver-loopback-client:6443/livez -k --connect-to "::$apiserver:" -w '%{certs}' | first_certificate | read_end
}

# loopback_due DAYS: whether fewer are left. While another host is not healthy, clients need this apiserver: then only the last 30 count.
loopback_due() {
  [ -n "$apiserver" ] && ends=$(loopback_end) && [ "$ends" != 0 ] || return
  left=$(((ends - $(date +%s)) / day))
  [ $left -lt "$1" ] && { [ $left -lt 30 ] || [ -z "$(unhealthy_peer)" ]; }
}

renew_loopback() {
  loopback_due "$1" || return 0
  echo "restarting the apiserver: its loopback certificate has $left days left"
  for process in $(processes kube-apiserver); do kill "$process"; done
  retry "$patience" 1 serves_again && return
  echo "the apiserver does not serve with a new loopback certificate after $patience s; see journalctl -u kubelet"
  return 1
}
serves_again() {
  [ "$(loopback_end)" -gt "$ends" ] && case $(request "https://$apiserver:6443/readyz" -k -w '%{http_code}') in 2?? | 40[13]) ;; *) false ;; esac
}

# One host of an external etcd issues the apiservers' client certificate. It reaches the control-plane nodes through etcd itself, which
# only holders of such a certificate can read.
exchange() {
  [ -n "$pair" ] || return 0
  theirs=$($etcdctl get "$published" --print-value-only) || return
  if [ -z "$readers" ]; then
    [ ! -s "$pair.key" ] || [ "$theirs" = "$(cat "$pair.key" "$pair.crt")" ] || cat "$pair.key" "$pair.crt" | $etcdctl put "$published"
    return
  fi
  new_copy || return
  printf '%s\n' "$theirs" | sed -n '/-BEGIN CERT/,/-END CERT/p' > "$copy/client.crt"
  printf '%s\n' "$theirs" | sed '/-BEGIN CERT/,/-END CERT/d' > "$copy/client.key"
  [ "$(end_of "$copy/client.crt")" -gt "$(end_of "$pair.crt")" ] || return 0
  sh -c "$replace_pair" replace-pair "$copy/client" "$pair" && echo "$pair.crt is renewed"
}

# For the textfile collector of Prometheus' node_exporter.
write_metrics() {
  name=trivet_certificate_expiry_timestamp_seconds
  mkdir -p "${metrics%/*}" && {
    echo "# HELP $name When a certificate expires, in seconds since 1970; 0: it is damaged, or the server does not answer."
    echo "# TYPE $name gauge"
    for file in $files $authorities; do
      [ ! -e "$file" ] || echo "$name{certificate=\"$file\"} $(end_of "$file")"
    done
    [ -z "$apiserver" ] || echo "$name{certificate=\"apiserver-loopback-client\"} $(loopback_end)"
    for server in $servers; do echo "$name{certificate=\"${server%%=*}\"} $(presented_by "${server%%=*}" | read_end)"; done
  } > "$metrics.new" && chmod 755 "${metrics%/*}" && chmod 644 "$metrics.new" && mv "$metrics.new" "$metrics"
}

least=${2:-0}
most=${3:-99999999999}
case ${1:-} in
  issue) shift && names=$* && renew_files ;;
  check)
    late=$(due)
    [ -z "$late" ] || { echo "to be renewed: $late" && exit 1; }
    # A busy host may miss one of the requests.
    retry 5 1 in_use || { echo "renewed certificates are not in use yet: $why" && exit 1; }
    ;;
  renew)
    reports=yes
    if [ -n "$(due)" ]; then renew_files || exit 1; fi
    [ -z "$(obstacle)" ] || take_into_use || exit 1
    exchange || echo 'the client certificate for etcd was not exchanged; the timer tries again'
    ;;
  # It may last only a year, and must not end before certificates that were renewed today.
  restart) reports=yes && renew_loopback 364 ;;
  restarted) ! loopback_due 364 ;;
  timer)
    reports=yes
    mkdir -p "${lock%/*}"
    exec 9>> "$lock"
    flock -w 120 9 || { echo 'postponed: another command of trivet is at work on this host' && exit 0; }
    [ ! -e /var/lib/trivet/unfinished-authorities.json ] || { echo 'postponed: the CAs are being replaced' && exit 0; }
    echo 'the timer: renew certificates' > "$lock"
    exchange || echo 'the client certificate for etcd was not exchanged'
    least=$renew_below
    if [ -n "$(due)" ]; then
      peer=$(unhealthy_peer)
      least=$urgent_below
      if [ -n "$peer" ] && [ -z "$(due)" ]; then echo "postponed: $peer is not healthy"; else renew_files && take_into_use && exchange; fi
    elif [ -n "$(outdated)" ]; then
      take_into_use
    fi && renew_loopback 120
    ;;
  *)
    echo 'usage: check LEAST [MOST] | renew LEAST [MOST] | restart | restarted | timer' >&2
    exit 2
    ;;
esac
