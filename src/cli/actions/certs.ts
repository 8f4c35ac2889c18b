/** Implements trivet certs status and trivet certs renew. */

import { timeOf } from '../../model/text.ts';
import { certificatesText, timeLeft } from '../../operations/certificates/certificates-text.ts';
import { decideRenewal, isOurs } from '../../operations/certificates/decide.ts';
import { type ClusterCertificates, readCertificates } from '../../operations/certificates/read-certificates.ts';
import { renewedCertificates } from '../../operations/certificates/renewed-certificates.ts';
import { kubeconfigPath, readKubeconfigFile } from '../../operations/kubeconfig/kubeconfig-file.ts';
import { type OwnAccess, ownAccess } from '../../operations/kubeconfig/own-access.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { problemLines } from '../status-text.ts';
import { withCluster } from '../with-cluster.ts';

/** Sets exit status 1 if a certificate has expired or is about to. */
export async function certsStatus(options: ClusterOptions & { readonly output?: OutputFormat }): Promise<void> {
  await withCluster(options, { bundle: false }, async (session) => {
    const { cluster } = session;
    const { hosts, problems, unreachable } = await readCertificates(cluster, session);
    const own = await accessFromHere(hosts);
    const iso = (milliseconds: number) => new Date(milliseconds).toISOString();
    const certificates = [...hosts].flatMap(([host, seen]) =>
      seen.certificates.map(({ from, until, ...rest }) => ({ host, ...rest, from: iso(from), until: iso(until) })),
    );
    const kubeconfigs = own.contexts.map(({ context, until }) => ({ file: own.file, context, until: iso(until) }));
    const missing = unreachable.map(({ host }) => host.name);
    await printResult(options.output, {
      data: { cluster: cluster.name, certificates, kubeconfigs, problems, unreachable: missing },
      text: () => {
        const silent = unreachable.map(({ host, message }) => `${host.name}: not read: ${message}\n`).join('');
        const found = problems.length === 0 ? '' : `\n${problemLines(problems)}`;
        return `${certificatesText(hosts)}\n${silent}${accessText(own)}${found}`;
      },
    });
    if (problems.some(({ severity }) => severity === 'error')) process.exitCode = 1;
  });
}

export async function certsRenew(options: RunOptions): Promise<void> {
  await changeCluster(options, {
    command: 'certs-renew',
    bundle: false,
    decide: (session) => decideRenewal(session, undefined),
    present: ({ cluster, outcome: { kubelets, validSeconds } }) => {
      const { skipped = [] } = cluster;
      const renewing = skipped.length === 0 ? '' : `; not on ${skipped.map(({ name }) => name).join(', ')}, which cannot be reached`;
      const requesting = kubelets.length === 0 ? '' : `Kubelets with expired certificates request new ones: ${kubelets.join(', ')}.\n`;
      const validity = timeLeft(validSeconds * 1000);
      return {
        explanation: `New certificates are valid for ${validity}${renewing}. Controller managers and schedulers restart; apiservers only if their loopback certificate ends within a year.\n${requesting}`,
        question: 'Renew the certificates?',
        whyEmpty: 'all certificates are new already',
      };
    },
    report: async ({ cluster, outcome: { before } }, { changed, seconds, skipped }, session) => {
      const { hosts } = await readCertificates(cluster, session);
      const until = Math.min(...[...hosts.values()].flatMap(({ certificates }) => certificates.filter(isOurs).map((each) => each.until)));
      const renewed = renewedCertificates(before, hosts).length;
      const done = renewed === 0 ? 'all certificates are new already' : 'certificates renewed';
      const left =
        skipped.length === 0
          ? ''
          : `  skipped: ${skipped.join(', ')} cannot be reached; its timer renews them when it is back, except for those of kubelets\n`;
      return {
        text: `${cluster.name}: ${done} in ${seconds.toFixed(1)} s; valid until ${timeOf(until)}\n${left}${accessText(await accessFromHere(hosts), '  ')}`,
        json: { cluster: cluster.name, changed, renewed, seconds, skipped, until: new Date(until).toISOString() },
      };
    },
  });
}

interface AccessFromHere {
  readonly file: string;
  readonly contexts: readonly OwnAccess[];
}

/** The access that kubectl on this computer has to the cluster. */
async function accessFromHere(hosts: ClusterCertificates['hosts']): Promise<AccessFromHere> {
  const file = kubeconfigPath(process.env);
  const text = await readKubeconfigFile(file);
  const ca = [...hosts.values()].flatMap(({ certificates }) => certificates).find(({ name }) => name === 'ca');
  return { file, contexts: ca === undefined ? [] : ownAccess(text, ca.sha256) };
}

function accessText({ file, contexts }: AccessFromHere, indent = ''): string {
  return contexts
    .map(
      ({ context, until }) =>
        `${indent}kubectl here (${file}, context ${context}): ${until < Date.now() ? 'expired at' : 'valid until'} ${timeOf(until)}; trivet kubeconfig renews it\n`,
    )
    .join('');
}
