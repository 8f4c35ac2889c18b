/** What a security level puts on the hosts: policies and keys before an apiserver starts with them, and modes afterwards. */

import { hostScript } from '../../local/host-script.ts';
import { nodes, type SecurityLevel } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { restoredMarker } from '../backup/backup-paths.ts';
import { stackedDataDirectory } from '../etcd/stacked/data-directory.ts';
import { writeDocument } from '../kubeadm/yaml-documents.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, stepsOf, userStep } from '../steps.ts';
import { keyFile } from './key-file.ts';
import { firstKeySteps, hasContent } from './key-steps.ts';
import { apiserverManifest, policiesOf, securityIn, withRunningSecurity } from './level.ts';
import { auditDirectory, hasOwnEncryption, usesKeys, verifiesKubelets } from './level-settings.ts';
import { onlyIf } from './rotation.ts';

const isRestored: Fact<boolean> = { name: 'is-restored', argv: ['test', '-e', restoredMarker], parse: ({ code }) => code === 0 };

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
    security === 'none' ? {} : { 'audit.yaml': hostScript('components/security/audit.yaml'), 'admission.yaml': admission(security) };
  const files = Object.entries(policies).map(([name, stdin]): Step => {
    const path = `${policiesOf(security)}/${name}`;
    const step = fileStep(host, `${security}-${name}`, path, stdin, { mode: 0o600 });
    if (!host.adopted) return { ...step, undo: { removes: [auditDirectory] } };
    // Without a receipt: that apiserver outlives a reset.
    const argv = ['sh', '-c', 'umask 077 && mkdir -p "$(dirname "$1")" && cat > "$1" && sync "$1"', 'write-file', path];
    return { ...step, action: { kind: 'command', argv, stdin, check: hasContent(path, stdin), timeoutSeconds: 60 } };
  });
  const losesKeys = hasOwnEncryption(cluster) && securityIn(manifest).encrypts && keys.reveal().includes('secretbox');
  return [
    ...stepsOf(phase, files),
    ...(usesKeys(cluster) ? await firstKeySteps(input, phase, phase === 'first-master' && !(await read(host, isRestored))) : []),
    ...(losesKeys ? [onlyIf(false, { id: `${phase}/keys`, host: host.name, title: "give up trivet's keys" })] : []),
  ];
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

export const fileModes: Phase = {
  name: 'file-modes',
  summary: "keep the kubelet's files and etcd's data from other users",
  usualSeconds: 1,
  hosts: nodes,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const { security } = await withRunningSecurity(cluster, read);
    if (security === 'none') return [];
    const data = host.roles.includes('master') && cluster.etcd.name === 'stacked' ? stackedDataDirectory(cluster) : '';
    const owner = data !== '' && security === 'strict' ? 'etcd' : '';
    const run = (verb: string) => ['sh', '-c', shellProgram('components/security/file-modes.sh', { data, owner }), 'file-modes', verb];
    return [
      ...(owner === '' ? [] : [userStep(host, 'file-modes/user', owner, '/nonexistent')]),
      {
        id: 'file-modes/set',
        host: host.name,
        title: `restrict the kubelet's files${data && ` and ${data}`}`,
        action: { kind: 'command', argv: run('set'), check: run('check'), timeoutSeconds: 60 },
      },
    ];
  },
};

export const kubeletCertificates: Phase = {
  name: 'kubelet-certificates',
  summary: 'wait until each kubelet has a certificate that the apiservers accept',
  usualSeconds: 1,
  hosts: nodes,
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    if (!verifiesKubelets(await withRunningSecurity(cluster, read))) return [];
    const argv = ['test', '-s', '/var/lib/kubelet/pki/kubelet-server-current.pem'];
    const hint =
      'without it, kubectl logs and exec fail there. journalctl -u trivet-approver on a control-plane node shows why. If the node has addresses that the cluster file lacks, set serverTLSBootstrap: false in spec.kubernetes.kubeadm.kubeletConfiguration';
    const action = { kind: 'wait', argv, everySeconds: 0.5, deadlineSeconds: 180, hint } as const;
    return [{ id: 'kubelet-certificates/signed', host: host.name, title: "wait for the kubelet's certificate", action }];
  },
};
