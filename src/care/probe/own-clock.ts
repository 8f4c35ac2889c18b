/** The monotonic clock, and the delays of this process itself: failures during its own pauses are not the backend's. */

export interface OwnClock {
  /** Milliseconds of CLOCK_MONOTONIC, comparable with other processes of this host. */
  readonly now: () => number;
  /** Watches for pauses until the returned function is called, which gives the longest in milliseconds. */
  readonly watch: () => () => number;
}

export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** A healthy backend answers before the first beat, so an idle daemon is never woken for one. */
export function openOwnClock(now: () => number = monotonicMs, beatMs = 50): OwnClock {
  return {
    now,
    watch: () => {
      let lastMs = now();
      let longestMs = 0;
      const note = (): void => {
        const nowMs = now();
        longestMs = Math.max(longestMs, nowMs - lastMs - beatMs);
        lastMs = nowMs;
      };
      const beat = setInterval(note, beatMs);
      return () => {
        clearInterval(beat);
        note();
        return longestMs;
      };
    },
  };
}
