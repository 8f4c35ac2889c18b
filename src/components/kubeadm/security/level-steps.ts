/** What a security level puts on the hosts: policies and keys, before an apiserver starts with them. */

import { hostScript } from '../../../local/host-script.ts';
import type { SecurityLevel } from '../../../model/cluster-spec.ts';
import type { Fact } from '../../../model/fact.ts';
import type { PlanInput } from '../../../model/phase.ts';
import type { Step } from '../../../model/step.ts';
import { fileStep, lastingFile } from '../../steps.ts';
import { kubernetesState } from '../kubernetes-state.ts';
import { writeDocument } from '../yaml-documents.ts';
import { identity, type Key, keyFile, keysIn, newKey } from './key-file.ts';
import { firstKeySteps, onlyIf } from './key-steps.ts';
import { apiserverManifest, policiesOf, securityIn, withRunningSecurity } from './level.ts';
import { auditDirectory, hasOwnEncryption, usesKeys } from './level-settings.ts';

const wasRestored: Fact<boolean> = {
  name: 'is-restored',
  argv: ['test', '-e', '/var/lib/trivet-backup/restored'],
  parse: ({ code }) => code === 0,
};

/** `phase`: which creates or changes the control plane on the host. */
export async function securitySteps(input: PlanInput, phase: string): Promise<readonly Step[]> {
  const { host, read } = input;
  const [cluster, keys, manifest] = await Promise.all([
    withRunningSecurity(input.cluster, read),
    read(host, keyFile),
    read(host, apiserverManifest),
  ]);
  const { security = 'standard' } = cluster;
  const policies =
    security === 'none'
      ? {}
      : { 'audit.yaml': hostScript('components/kubeadm/security/audit.yaml'), 'admission.yaml': admission(security) };
  const files = Object.entries(policies).map(([name, stdin]): Step => {
    const path = `${policiesOf(security)}/${name}`;
    const step = fileStep(host, `${phase}/${security}-${name}`, path, stdin, { mode: 0o600 });
    if (!host.adopted) return { ...step, undo: { removes: [auditDirectory] } };
    // That apiserver outlives a reset.
    return { ...step, action: lastingFile(path, stdin) };
  });
  const losesKeys =
    hasOwnEncryption(cluster) && securityIn(manifest).encrypts && keysIn(keys.reveal())?.some(({ generation }) => generation > 0);
  return [
    ...files,
    ...(usesKeys(cluster) ? await firstKeySteps(input, phase, await firstKeys(input, phase)) : []),
    ...(losesKeys ? [onlyIf(false, { id: `${phase}/keys`, host: host.name, title: "give up trivet's keys" })] : []),
  ];
}

/** A key can encrypt at once only where no other apiserver runs. A restored backup may have plain Secrets. */
async function firstKeys({ host, read }: PlanInput, phase: string): Promise<readonly Key[]> {
  if (phase !== 'first-master') return [identity, newKey(1)];
  // The marker alone may be that of a former cluster.
  const [{ begun }, restored] = await Promise.all([read(host, kubernetesState), read(host, wasRestored)]);
  return begun && restored ? [newKey(1), identity] : [newKey(1)];
}

function admission(level: SecurityLevel): string {
  const [enforce, warn] = level === 'strict' ? ['restricted', 'restricted'] : ['privileged', 'baseline'];
  const configuration = {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    defaults: { enforce, warn, audit: warn },
    exemptions: { namespaces: ['kube-system'] },
  };
  return writeDocument({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AdmissionConfiguration',
    plugins: [{ name: 'PodSecurity', configuration }],
  });
}
