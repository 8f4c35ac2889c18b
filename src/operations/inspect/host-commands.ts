/** What `trivet logs` and `trivet exec` run on a host. */

import { shellFunctions, shellProgram } from '../../components/shell-program.ts';

/** Exits with 3, and lists the components, if the host has none of this name. */
export function logsCommand(component: string | undefined, lines: number, follows: boolean): readonly string[] {
  // systemctl would expand a pattern.
  const name = /^\w[\w.@-]*$/.test(component ?? '') ? `${component}` : '-none';
  return ['sh', '-c', shellProgram('operations/inspect/logs.sh', {}), 'logs', name, String(lines), follows ? '--follow' : ''];
}

/** In the environment of a login, with standard error in standard output. */
export function usersCommand(argv: readonly string[]): readonly string[] {
  return ['sh', '-c', `${shellFunctions('users-environment.sh')}users_environment\nexec env -- "$@" 2>&1`, argv[0] ?? '', ...argv];
}
