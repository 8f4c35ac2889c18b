/** Which of several systemd units run. */

/** Shell command: prints the names of those that are active, one on a line. One systemctl for all: each takes as long as a request to the API. */
export function activeUnits(units: readonly string[]): string {
  const names = units.join(' ');
  return `systemctl is-active ${names} | for unit in ${names}; do read -r state; case $state in active | re*ing) echo $unit ;; esac; done`;
}
