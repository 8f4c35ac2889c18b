#!/bin/sh
# maintenance.sh VERB [ARGUMENT...]: takes this host out of service, and back. Each verb is a function below, and may be repeated.
# uses: apiserver-ready.sh hold-connections.sh static-pod.sh maintenance/stop-containers.sh upgrade/restarts.sh users-environment.sh
set -u
: "${record:?}" "${address:?of this host}" "${services?units that it runs for the cluster}" "${holds:?paths of drop-ins}"
: "${apiserver?shared, only, or empty}" "${member?address of its etcd member, or empty}" "${run?identifies a reboot}"
: "${service?address of the Service kubernetes, or empty}" "${vip?if another host can take it over}"
read -r boot < "${proc:?}/sys/kernel/random/boot_id"

# save STATE [BOOT]
save() {
  mkdir -p "${record%/*}" &&
    printf '{"formatVersion":1,"state":"%s","run":"%s","boot":"%s","at":%s}\n' "$1" "$run" "${2:-}" "$(date +%s)" > "$record.new" &&
    sync "$record.new" && mv "$record.new" "$record" && sync "${record%/*}"
}
is() { grep -qs "\"state\":\"$1\",\"run\":\"$run\"" "$record"; }
stop_unit() { case " $services " in *" $1 "*) systemctl stop "$1" ;; esac; }
has_stopped() { [ -z "$(processes "$@")" ]; }

# Debian and Ubuntu say so in a file, the families of Red Hat and SUSE by a program. Any host may have got a kernel since it booted.
required() {
  [ ! -e /run/reboot-required ] && [ ! -e /run/reboot-needed ] || return 0
  { needs-restarting -r || dnf --cacheonly --disablerepo='*' needs-restarting -r; } 2>&1 | grep -q 'Reboot is required' && return
  find /boot -maxdepth 1 -name 'vmlinu[xz]-*' -newerct "@$(sed -n 's/^btime //p' "$proc/stat")" 2> /dev/null | grep -q .
}

survey() {
  printf '%s\n' "$boot" "$(date +%s)" "$(cri version > /dev/null 2>&1 && echo crictl)" "$(cat "$record" 2> /dev/null)"
}

# The controller manager does not release its lease, so its successor would wait for the expiry. The test keeps the lease of another leader.
release_lease() {
  has_stopped kube-controller-manager || return 0
  set -- -n kube-system --request-timeout=5s lease kube-controller-manager
  holder=$(admin_kubectl get "$@" -o 'jsonpath={.spec.holderIdentity}')
  [ "${holder%_*}" = "$(uname -n)" ] || return 0
  field='"path":"/spec/holderIdentity","value"'
  admin_kubectl patch "$@" --type=json -p "[{\"op\":\"test\",$field:\"$holder\"},{\"op\":\"replace\",$field:\"\"}]"
}

pass_vip() {
  hold_connections "$vip" && sleep 0.7
  stop_unit keepalived
  stopped=$?
  admit_connections
  return $stopped
}

stop_serving() {
  stop_unit kubelet || return
  # It goes on serving for five seconds, and the controllers end meanwhile.
  end kube-apiserver &
  end kube-controller-manager kube-scheduler
  release_lease
  wait $!
}

# step_aside SUCCESSOR: no client and no leadership stays here. The member of etcd keeps its vote.
step_aside() {
  [ -z "$vip" ] || pass_vip || return
  hand_over "$1"
  [ "$apiserver" != shared ] || stop_serving
}
# Whoever has deleted the record by hand has left the drop-ins.
leave() { unhold && save drained && step_aside "$@"; }
has_left() { is rebooting || { is drained && { [ "$apiserver" != shared ] || has_stopped kubelet.service kube-apiserver; }; }; }

# work always|required: runs the user's command from standard input.
work() {
  text=$(cat)
  (
    users_environment
    export DEBIAN_FRONTEND=noninteractive
    exec bash /dev/fd/3 < /dev/null 3<< END
$text
END
  ) || return
  if [ "$1" = always ] || required; then save rebooting "$boot"; else save rebooting; fi
}

none() { [ -z "$("$@" 2> /dev/null)" ]; }

# halt SUCCESSOR: nothing of the cluster runs here afterwards. Without crictl, the shutdown ends the remaining containers.
halt() {
  stop_unit kubelet || return
  # It then no longer speaks for this kubelet.
  systemctl try-restart trivet-node-lease 2> /dev/null
  stop_pods "$1"
  for unit in $services; do stop_unit "$unit" || return; done
}
stop_pods() {
  stop_containers applications
  hand_over "$1"
  end kube-controller-manager kube-scheduler kube-apiserver
  end etcd
  stop_containers cri ps -q
}
# Not if only its unit stops. systemd has stopped the kubelet, and etcd hands over by itself.
shut_down() { [ "$(systemctl is-system-running)" != stopping ] || stop_pods ''; }
halted() {
  for unit in $services; do has_stopped "$unit.service" || return; done
  has_stopped etcd kube-apiserver && none cri ps -q
}

rebooted() { is rebooting && ! grep -q "$boot" "$record"; }
may_reboot() { rebooted || halted; }
restart() { rebooted || { systemctl --no-block reboot && echo 'it is still shutting down' && false; }; }

# hold STATE: until release, these units do not start, not at boot either.
hold() {
  save "$1" || return
  for path in $holds; do
    (umask 022 && mkdir -p "${path%/*}" && printf '%s\n' '# Written by trivet: trivet start or trivet maintenance end removes it.' \
      '[Unit]' "ConditionPathExists=!$record" > "$path") && sync "$path" || return
  done
  systemctl daemon-reload
}
held() { is "$1" && [ -s "${holds##* }" ]; }

# Without controllers, no pod is replaced or evicted while the others stop.
freeze() { hold stopped && stop_unit kubelet && end kube-controller-manager kube-scheduler; }
frozen() { held stopped && has_stopped kubelet.service kube-controller-manager kube-scheduler; }

# Late enough for the run to end.
power_off() { systemd-run --quiet --collect --unit=trivet-power-off --on-active=10 --timer-property=AccuracySec=1s systemctl poweroff; }
powers_off() { systemctl -q is-active trivet-power-off.timer; }

# Does not wait: a member of etcd needs others to start.
resume() { for unit in $services; do systemctl --no-block start "$unit" || return; done; }
resumed() { for unit in $services; do systemctl is-active "$unit" | grep -q '^activ' || return; done; }
unhold() {
  for path in $holds; do
    rm -f "$path" || return
    rmdir "${path%/*}" 2> /dev/null
  done
  systemctl daemon-reload
}
release() { unhold && resume && rm -f "$record"; }
released() { [ ! -e "$record" ]; }

answers() { curl -sSk --noproxy '*' --max-time 3 -o /dev/null "https://$1/"; }
kubelet_listens() { answers "$address:10250"; }
serves() { resume && is_serving; }
is_serving() {
  resumed || { echo "one of these units does not run: $services" && return 1; }
  [ -z "$member" ] || etcd_answers || { echo 'its member of etcd does not answer' && return 1; }
  [ -z "$apiserver" ] || apiserver_ready "$address" || { echo 'its apiserver is not ready' && return 1; }
  [ -z "$vip" ] || ! grep -qsx -e -254 /run/trivet-vip/serves || { echo 'it may not hold the virtual IP yet' && return 1; }
  # kube-proxy counts as ready before it has written its rules.
  [ -z "$service" ] || none pod_logs kube-proxy || answers "$service" 2> /dev/null || { echo 'it does not reach Services' && return 1; }
}

# defragment SUCCESSOR aside|serving MARKER BYTES: the member answers nothing meanwhile. It writes a copy of its data, and crashes on a full disk.
defragment() {
  data=$(flag_of etcd data-dir 2> /dev/null)
  data=${data:-/var/lib/trivet-etcd}
  lacking=$(($4 / 800000 + 64 - $(df --output=avail -B 1000000 "$data" | tail -n 1)))
  [ $lacking -le 0 ] || { echo "free $lacking MB in $data first: the member needs room for a copy of its data" && return 1; }
  # What is not in memory, etcd would read page by page during its pause.
  cat "$data/member/snap/db" > /dev/null 2>&1
  trap 'resume; exit 143' HUP INT TERM
  if [ "$2" = aside ]; then step_aside "$1"; else hand_over "$1"; fi
  etcd_ctl --command-timeout=30m defrag && touch "$3"
  code=$?
  [ "$2" != aside ] || resume
  return $code
}

# compact MARKER: a full etcd refuses the write with which the apiservers agree on a compaction.
compact() {
  revision=$(etcd_ctl endpoint status -w fields | sed -n 's/^"Revision" : //p')
  said=$(etcd_ctl --command-timeout=30m compact --physical "$revision" 2>&1) ||
    case $said in *"has been compacted"*) ;; *) echo "$said" && return 1 ;; esac
  touch "$1"
}

"$@"
