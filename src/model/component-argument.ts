/** The extra arguments of a component in kubeadm's configuration. */

import type { Json } from './json.ts';
import { fieldsOf, isObject, listOf } from './json.ts';

/** `component`: such as `apiServer` of a ClusterConfiguration. Of several values the last one counts, as on a command line. */
export function argumentOf(component: unknown, name: string): Json | undefined {
  return listOf(fieldsOf(component).extraArgs)
    .filter(isObject)
    .findLast((argument) => argument.name === name)?.value;
}
