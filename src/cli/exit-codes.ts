/** Exit codes, for scripts. Permanent. Source of `trivet --help`, `trivet explain` and docs/reference/exit-codes.md. */

export const exitCodes: Readonly<Record<number, string>> = {
  0: 'Done, or healthy. plan --exit-code: nothing to do.',
  1: 'Failed, or unhealthy. The error has a code, such as PREFLIGHT.',
  2: 'The command line is wrong. plan --exit-code: there are changes, or edits by hand; with that flag, a wrong command line exits with 1.',
  3: 'A drill was inconclusive or refused.',
  4: 'doctor found only warnings.',
  130: 'Interrupted. Run the same command again to continue.',
};
