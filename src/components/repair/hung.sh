#!/bin/sh
# Functions of repair.sh: containerd or the kubelet runs, but answers nothing. Their restart leaves the containers alone.
# uses: deadline.sh processes.sh

# Only silence counts: a program that refuses the connection is starting or has stopped, and systemd knows that.
ask() { curl -s --noproxy '*' --max-time 15 -o /dev/null -w '%{http_code}' "$@" 2> /dev/null; }

# A request of gRPC without arguments. curl is a much smaller program than crictl.
containerd_answers() {
  printf '\0\0\0\0\0' | ask --unix-socket /run/containerd/containerd.sock --http2-prior-knowledge -H 'content-type: application/grpc' \
    --data-binary @- http://containerd/runtime.v1.RuntimeService/ListPodSandbox > /dev/null
  [ $? != 28 ]
}

# 500: its main loop has stood still for minutes.
kubelet_answers() {
  status=$(ask http://127.0.0.1:10248/healthz)
  [ $? != 28 ] && [ "$status" != 500 ]
}

# containerd first, as the kubelet waits for it. Both are served before this program, so a busy host does not look like this.
look_for_hangs() {
  for program in containerd kubelet; do
    "${program}_answers" && continue
    hung=$(processes "$program.service")
    retry 30 1 "${program}_answers" && continue
    [ -n "$hung" ] && [ "$hung" = "$(processes "$program.service")" ] || continue
    begin "$program" 'it has not answered for 45 s'
    kill -KILL "$hung"
    systemctl restart "$program.service"
    if retry 60 1 "${program}_answers"; then record 'done' 'restarted it'; else record failed 'it does not answer after a restart'; fi
    exit
  done
}

# With cgroup v1, runc freezes a container while it sets it up. If runc is killed just then, the pod can never end.
thaw_unstarted() {
  for state in "${freezer:?}"/kubepods.slice/*/*.scope/freezer.state "$freezer"/kubepods.slice/*/*/*.scope/freezer.state; do
    { read -r word < "$state" && [ "$word" = FROZEN ] && read -r process < "${state%/*}/cgroup.procs"; } 2> /dev/null || continue
    grep -qs '^[0-9]* (runc:\[2:INIT\]) . 1 ' "${proc:?}/$process/stat" && echo THAWED > "$state" && echo "thawed ${state%/*}, which runc has left"
  done
}
