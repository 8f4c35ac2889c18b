/** The versions in the manifests of the controller manager and the scheduler, so that they are known while the API is down. */

import type { Fact } from '../../model/fact.ts';

export const controllerVersions: readonly Fact<string | undefined>[] = ['kube-controller-manager', 'kube-scheduler'].map((component) => ({
  name: `${component}-version`,
  argv: ['grep', '-m', '1', 'image:', `/etc/kubernetes/manifests/${component}.yaml`],
  parse: ({ stdout }) => /:(v\d+\.\d+\.\d+)/.exec(stdout)?.[1],
}));
