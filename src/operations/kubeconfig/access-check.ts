/** Check: the kubeconfig on this computer has not expired. */

import { clusterFacts } from '../../health/cluster-facts.ts';
import type { Check } from '../../model/check.ts';
import { kubeconfigPath, readKubeconfigFile } from './kubeconfig-file.ts';
import { expiredAccess, ownAccess } from './own-access.ts';

export const accessFromHere: Check = {
  name: 'certificates',
  run: async (input) => {
    const file = kubeconfigPath(process.env);
    const [text, { certificates = new Map() }] = await Promise.all([readKubeconfigFile(file), clusterFacts(input)]);
    const ca = [...certificates.values()].flatMap((seen) => seen.certificates).find(({ name }) => name === 'ca');
    return ca === undefined ? [] : expiredAccess(file, ownAccess(text, ca.sha256), Date.now());
  },
};
