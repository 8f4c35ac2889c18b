/** Reads an argument of a component from kubeadm's configuration. */

import type { Json } from '../../model/cluster.ts';
import { asList, asObject } from './apply-difference.ts';

/** `component`: such as `apiServer` of a ClusterConfiguration. Of several values the last one counts, as on a command line. */
export function argumentOf(component: Json | undefined, name: string): Json | undefined {
  return asList(asObject(component).extraArgs)
    .map(asObject)
    .findLast((argument) => argument.name === name)?.value;
}
