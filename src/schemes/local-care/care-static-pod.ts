/** Renders trivet care as a static pod, for hosts that may run only containers. */

import { type CareUnitBackend, careCapabilities, careMemory } from './care-unit.ts';

export interface CareStaticPodInput {
  readonly backend: CareUnitBackend;
  /** Arguments after `trivet care`. */
  readonly arguments: readonly string[];
  /** trivet.local/care:VERSION. */
  readonly image: string;
  /** Files to mount for reading: the CA, a kubeconfig. */
  readonly files: readonly string[];
  /** Directories to mount for reading: that of the kubelet's certificates, which are renewed. */
  readonly directories: readonly string[];
  /** Directories to mount for writing: state, socket, track_file. */
  readonly writes: readonly string[];
}

interface Mount {
  readonly path: string;
  readonly type: 'File' | 'Directory' | 'DirectoryOrCreate';
  readonly volume: string;
}

export function careStaticPod({ backend, arguments: args, image, files, directories, writes }: CareStaticPodInput): string {
  const mounts: readonly Mount[] = [
    ...files.map((path) => ({ path, type: 'File' }) as const),
    ...directories.map((path) => ({ path, type: 'Directory' }) as const),
    ...[...new Set(writes)].map((path) => ({ path, type: 'DirectoryOrCreate' }) as const),
  ].map((mount, index) => ({ ...mount, volume: `files-${index + 1}` }));
  return `# Written by trivet: /etc/kubernetes/manifests/trivet-care.yaml
apiVersion: v1
kind: Pod
metadata:
  name: trivet-care
  namespace: kube-system
  labels:
    app.kubernetes.io/name: trivet-care
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  priority: 2000001000
  automountServiceAccountToken: false
  tolerations:
    - operator: Exists
  containers:
    - name: care
      image: ${quoted(image)}
      imagePullPolicy: IfNotPresent
      args:
${['care', ...args].map((arg) => `        - ${quoted(arg)}\n`).join('')}      resources:
        requests:
          cpu: 20m
          memory: 64Mi
        limits:
          memory: ${careMemory.most}Mi
      livenessProbe:
        exec:
          command: ["/usr/local/bin/trivet", "care", "status", "--alive"${socketOf(args)}]
        initialDelaySeconds: 30
        periodSeconds: 30
        timeoutSeconds: 10
        failureThreshold: 3
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: ["ALL"]
          add: [${careCapabilities[backend].map(quoted).join(', ')}]
        seccompProfile:
          type: RuntimeDefault
      volumeMounts:
${mounts.map(mountText).join('')}  volumes:
${mounts.map(volumeText).join('')}${backend === 'ipvs' ? ipvsNote : ''}`;
}

/** A container can neither load modules nor set the host's kernel parameters. */
const ipvsNote = `# The host must load IPVS and enable connection tracking for it:
#   echo ip_vs > /etc/modules-load.d/trivet-care.conf && modprobe ip_vs
#   printf 'net.ipv4.vs.%s = 1\\n' conntrack expire_nodest_conn > /etc/sysctl.d/60-trivet-care.conf && sysctl --system
`;

function mountText({ path, type, volume }: Mount): string {
  return `        - name: ${volume}
          mountPath: ${quoted(path)}
${type !== 'DirectoryOrCreate' ? '          readOnly: true\n' : ''}`;
}

function volumeText({ path, type, volume }: Mount): string {
  return `    - name: ${volume}
      hostPath:
        path: ${quoted(path)}
        type: ${type}
`;
}

function socketOf(args: readonly string[]): string {
  const socket = args.find((arg) => arg.startsWith('--socket='));
  return socket === undefined ? '' : `, ${quoted(socket)}`;
}

/** JSON strings are valid YAML. */
function quoted(text: string): string {
  return JSON.stringify(text);
}
