/** The shell programs of this folder that restart components. */

import { type ShellParameters, shellProgram } from '../shell-program.ts';

/** The text of `file` in this folder, with the functions of restarts.sh. */
export function restartProgram(file: string, parameters: ShellParameters): string {
  return shellProgram(`components/upgrade/${file}`, parameters);
}
