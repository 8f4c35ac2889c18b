/** Runs kubeadm so that a power cut loses none of its files for good. */

import { keptKubernetesFiles } from '../host/kept-files.ts';
import { shellProgram } from '../shell-program.ts';

/** `marker`: a file that it creates after a success, once all others are on the disk. */
export function durably(argv: readonly string[], marker = ''): readonly string[] {
  return ['sh', '-c', shellProgram('components/kubeadm/durably.sh', { kept: keptKubernetesFiles, marker }), 'durably', ...argv];
}
