/** Phases: renew the certificates of kubelets that have expired. Valid ones are renewed by the kubelets themselves. */

import { masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { shellProgram } from '../shell-program.ts';
import { removeStep } from '../steps.ts';
import { type Certificate, type HostCertificates, hostCertificates } from './host-certificates.ts';
import { renewalConfigPath } from './renewal-script.ts';

const bootstrapKubeconfig = '/etc/kubernetes/bootstrap-kubelet.conf';
const bootstrapper = ['--client-name', 'system:bootstrap:trivet', '--org', 'system:bootstrappers:kubeadm:default-node-token'];
const notYet = new Secret('created when needed');

/**
 * Before the control plane is renewed: after a reboot, a kubelet with an expired certificate does not start, and without it there are no
 * static pods. With a bootstrap kubeconfig it runs them, long before it has a certificate.
 */
export const startKubelets: Phase = {
  name: 'start-kubelets',
  summary: 'let kubelets with an expired certificate run the control plane',
  usualSeconds: 1,
  hosts: masters,
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    if (!clientHasExpired(await read(host, hostCertificates(cluster, host)))) return [];
    return [
      step(input, 'start-kubelets/start', 'start the kubelet without a certificate', {
        argv: kubeletProgram(input, 'start'),
        check: ['test', '-s', bootstrapKubeconfig],
      }),
    ];
  },
};

/** Once the API answers. Signs a bootstrap certificate only if a client certificate has expired. */
export const renewKubelets: Phase = {
  name: 'renew-kubelets',
  summary: 'renew the expired certificates of kubelets',
  usualSeconds: 10,
  hosts: nodes,
  adopted: true,
  plan: async (input) => {
    const { cluster, host, read } = input;
    const seen = await read(host, hostCertificates(cluster, host));
    if (kubeletClient(seen) === undefined) return [];
    const serving = seen.certificates.find(({ renewedBy, until }) => renewedBy === 'restart' && until <= seen.now);
    return [
      ...(clientHasExpired(seen)
        ? [
            step(input, 'renew-kubelets/client', 'let the kubelet request a new client certificate', {
              argv: kubeletProgram(input, 'renew'),
              stdin: await bootstrapUser(input),
              check: kubeletProgram(input, 'renewed'),
            }),
          ]
        : []),
      // These two are planned on every node: they also complete an interrupted run.
      step(input, 'renew-kubelets/serving', 'let the kubelet create a new serving certificate', {
        argv: kubeletProgram(input, 'serve'),
        check: kubeletProgram(input, 'served', digestOf(serving)),
      }),
      removeStep(host, 'renew-kubelets/clean', bootstrapKubeconfig, 'remove the bootstrap kubeconfig'),
    ];
  },
};

/** Whether the kubelet cannot use the API, and cannot renew its certificate by itself. False for a host that has not joined. */
export function clientHasExpired(seen: HostCertificates): boolean {
  const client = kubeletClient(seen);
  return client !== undefined && client.until <= seen.now;
}

function kubeletClient({ certificates }: HostCertificates): Certificate | undefined {
  return certificates.find(({ name }) => name === 'kubelet client');
}

export async function bootstrapUser({ cluster, read }: PlanInput): Promise<Secret> {
  const master = await completedMaster(cluster, read);
  return master === undefined ? notYet : read(master, bootstrapCertificate);
}

/**
 * With the rights of a join token, for an hour, as the fields of a kubeconfig's user. A token is a Secret: a webhook may have to admit it,
 * which cannot run before the kubelets do.
 */
const bootstrapCertificate: Fact<Secret> = {
  name: 'bootstrap-certificate',
  argv: ['kubeadm', 'kubeconfig', 'user', '--config', renewalConfigPath, '--validity-period', '1h', ...bootstrapper],
  timeoutSeconds: 60,
  secret: true,
  instead: notYet,
  parse: ({ stdout, stderr }) => {
    const fields = stdout.match(/client-(certificate|key)-data: \S+/g);
    if (fields?.length === 2) return new Secret(`${fields.join(', ')}\n`);
    throw new Failure('KUBERNETES', `kubeadm signed no certificate for the kubelets: ${stderr.trim()}`, {
      remedy: 'check /etc/kubernetes/pki/ca.key on that host; then run trivet certs renew again',
    });
  },
};

function step({ host }: PlanInput, id: string, title: string, action: Pick<CommandAction, 'argv' | 'check' | 'stdin'>): Step {
  const hint = `on ${host.name}: journalctl -u kubelet -n 50; on a control-plane node: kubectl get csr. Then run trivet certs renew again`;
  return { id, host: host.name, title, action: { kind: 'command', ...action, timeoutSeconds: 300, hint } };
}

export function kubeletProgram({ cluster, host }: PlanInput, ...args: readonly string[]): readonly string[] {
  const text = shellProgram('components/certificates/renew-kubelet.sh', { server: apiOf(host, cluster.endpoint), patience: 240 });
  return ['sh', '-c', text, 'renew-kubelet', ...args];
}

/** Kubelets of control-plane nodes use the apiserver beside them. */
function apiOf(host: Host, { domain, port }: { readonly domain: string; readonly port: number }): string {
  return host.roles.includes('master') ? `https://${host.internalAddress}:6443` : `https://${domain}:${port}`;
}

/** As sha256sum prints it. */
function digestOf(certificate: Certificate | undefined): string {
  return certificate?.sha256.replaceAll(':', '').toLowerCase() ?? '';
}
