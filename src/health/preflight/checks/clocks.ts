/** Preflight check: the clocks of the hosts and of the operator's computer agree. */

import type { Judge, Problem } from '../../../model/check.ts';
import type { ClockReading, Survey } from '../survey.ts';

const FAR_MS = 5000;
const NEAR_MS = 500;

export const clocks: Judge<Survey> = ({ hosts }) => {
  const readings = hosts.flatMap(({ host, clock }) => (clock === undefined ? [] : [{ host, clock }]));
  const far = readings.filter(({ clock }) => Math.abs(clock.offsetMs) - clock.uncertaintyMs > FAR_MS);
  const apart = spread(readings.map(({ clock }) => clock));
  if (far.length > 0 && far.length === readings.length && apart <= NEAR_MS && readings.length > 1)
    return [operatorClockProblem(far[0]?.clock)];
  if (far.length > 0) return far.map(({ host, clock }) => hostClockProblem(host.name, clock));
  if (apart <= NEAR_MS) return [];
  return [
    {
      severity: 'warning',
      check: 'clocks',
      message: `the clocks of the hosts differ by at least ${seconds(apart)}`,
      remedy: 'run chrony or systemd-timesyncd on every host: etcd and certificates need the same time',
    },
  ];
};

/** The least difference between the clocks that the uncertainties allow, in milliseconds. */
function spread(clocks: readonly ClockReading[]): number {
  const earliest = Math.min(...clocks.map((clock) => clock.offsetMs + clock.uncertaintyMs));
  const latest = Math.max(...clocks.map((clock) => clock.offsetMs - clock.uncertaintyMs));
  return clocks.length < 2 ? 0 : latest - earliest;
}

function hostClockProblem(host: string, clock: ClockReading): Problem {
  return {
    severity: 'error',
    host,
    check: 'clocks',
    message: `the clock is ${seconds(Math.abs(clock.offsetMs))} ${clock.offsetMs < 0 ? 'behind' : 'ahead'}`,
    remedy:
      'timedatectl set-ntp true, or install chrony; without a time server, from this computer: ssh HOST date -s @$(date +%s). Certificates are refused before they become valid',
  };
}

function operatorClockProblem(clock: ClockReading | undefined): Problem {
  const offset = clock?.offsetMs ?? 0;
  return {
    severity: 'warning',
    check: 'clocks',
    message: `all hosts agree, but the clock of this computer is ${seconds(Math.abs(offset))} ${offset < 0 ? 'ahead' : 'behind'}`,
    remedy: 'set the clock of this computer: certificates may appear expired or not yet valid',
  };
}

function seconds(milliseconds: number): string {
  return `${(milliseconds / 1000).toFixed(1)} s`;
}
