#!/bin/sh
# A function for watchers. To start a curl takes 25 ms of CPU time, and its TLS handshake about as much of the apiserver's. While all is well,
# one curl asks again and again on open connections, for 1 ms each time.

# ask_while EXPECTED RATE REQUESTS: sends what `request` has printed 100 times, at most RATE of them, such as 6/s or 24/m. Calls
# `EXPECTED NAME STATUS` for each answer until it fails, or without arguments if curl ends first. Prints what that prints.
ask_while() {
  {
    repeat_text "$3" | sh -c 'echo "$$" >&2; exec curl --rate "$0" -K -' "$2" 2>&1 | {
      set -f
      read -r asking
      while read -r line; do
        [ -n "$line" ] || continue
        # shellcheck disable=SC2086 # words
        "$1" $line || break
        line=''
      done
      # curl may have ended by itself.
      if [ -n "$line" ]; then kill "$asking" || true; else "$1" || true; fi
    }
  } 2> /dev/null # The shell reports that curl was terminated.
}

# request NAME SECONDS URL [OPTION…]: prints a request as curl's configuration, with the time for its answer.
request() { request_text "$@" 'output = /dev/null'; }

# The same, but EXPECTED first gets each line of the answer, as words.
request_text() {
  printf 'next\nsilent\nno-buffer\nwrite-out = "%%{stderr}%s %%{http_code}\\n"\nmax-time = %s\nurl = "%s"\n' "$1" "$2" "$3"
  shift 3
  printf '%s\n' "$@"
}

repeat_text() {
  times=0
  while [ $times -lt 100 ]; do
    printf '%s\n' "$1"
    times=$((times + 1))
  done
}

# curl before 7.84 has no --rate.
can_ask_while() { curl --rate 1/s --version > /dev/null 2>&1; }
