#!/bin/sh
# users_environment: undoes what trivet sets for its own commands. The user's prefer the host's programs, and need its proxies.
users_environment() {
  umask 022
  PATH=${PATH#/opt/trivet/tools/bin:}:/opt/trivet/tools/bin
  # shellcheck disable=SC2013 # they have no spaces
  for proxy in $(grep -siE '^(export )?(https?|no)_proxy=' /etc/environment | tr -d "\"' \r"); do export "${proxy#export}"; done
}
