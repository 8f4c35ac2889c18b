/** Adds settings to the cluster file of a lab, which has some for kubeadm already if the disk of this computer is nearly full. */

import { parse, parseDocument } from 'yaml';
import { merged } from '../../src/model/json.ts';

/** `settings`: YAML, merged into spec.kubernetes. */
export function withSettings(clusterText: string, settings: string): string {
  const document = parseDocument(clusterText);
  document.setIn(['spec', 'kubernetes'], merged(document.toJS().spec.kubernetes, parse(settings)));
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
