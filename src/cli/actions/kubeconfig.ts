/** Implements trivet kubeconfig: gives kubectl on this computer access to the cluster. */

import { stringify } from 'yaml';
import { Failure } from '../../model/failure.ts';
import { quote } from '../../model/quote.ts';
import { yamlStyle } from '../../model/yaml-style.ts';
import type { Site } from '../../operations/decision.ts';
import { adminKubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { findControlPlaneNode } from '../../operations/kubeconfig/find-control-plane-node.ts';
import { readImported } from '../../operations/kubeconfig/import-kubeconfig.ts';
import { changeKubeconfig, kubeconfigPath, kubeconfigPaths, readKubeconfigFile } from '../../operations/kubeconfig/kubeconfig-file.ts';
import { freeContextName, kubeconfigContents, mergeKubeconfig } from '../../operations/kubeconfig/merge-kubeconfig.ts';
import { authoritiesOf, flawOf, idOf, issueCredentials, withCredentials } from '../../operations/kubeconfig/own-credentials.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { type Access, adminConfPath, clusterAccess } from '../kubeconfig/cluster-access.ts';
import { type Forwarded, withForwarder } from '../kubeconfig/forwarder-files.ts';
import { startForwarderOf } from '../kubeconfig/start-forwarder.ts';
import { isForPrograms } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';

export interface KubeconfigOptions extends ClusterOptions {
  /** A file; `-`: standard output. Default: kubectl's own file. */
  readonly output?: string;
  /** Default: the cluster's name. */
  readonly context?: string;
  /** With the certificate of admin.conf. */
  readonly shared?: boolean;
  /** A file of `access add`. */
  readonly import?: string;
}

const onlyOnRequest = 'the kubeconfig is not printed: trivet kubeconfig -o FILE writes it to a file, and -o - prints it\n';

export async function kubeconfig(options: KubeconfigOptions): Promise<void> {
  // Elsewhere, -o chooses a format. Here it would leave the admin's key in a file of that name.
  if (isForPrograms(options.output)) {
    throw new Failure('USAGE', '-o names a file here, not a format', { remedy: 'trivet kubeconfig -o - prints the kubeconfig as YAML' });
  }
  if (options.import !== undefined) {
    const { text, cluster, name, make } = await readImported(options.import);
    const next = `next: kubectl get pods. ${options.import} is no longer needed, and holds your key\n`;
    return merge(options, options.context || name, make, {
      cluster: { name: cluster, lab: undefined },
      adminConf: text,
      next,
      isOurs: () => false,
    });
  }
  await withCluster(options, { bundle: false, finds: true, direct: true }, async (session) => {
    const { cluster, connect, signal } = session;
    const master = await findControlPlaneNode(cluster, connect);
    const shared = await (await connect(master)).read(adminConfPath);
    if (shared === undefined) {
      throw new Failure('KUBERNETES', `there is no ${adminConfPath}`, { host: master.name, remedy: 'trivet up' });
    }
    const isOurs = await authoritiesOf(session, shared);
    const adminConf = options.shared ? shared : await personal(session, shared, isOurs, options.output);
    const access = await clusterAccess(cluster, adminConf, signal);
    const make = (context: string) => adminKubeconfig({ adminConf, context, ...access });
    const wanted = options.context || cluster.name;
    if (options.output === '-') {
      process.stdout.write(stringify(make(wanted), yamlStyle));
      return;
    }
    const printing = options.output === undefined && !process.stdout.isTTY ? onlyOnRequest : '';
    const next = `${printing}${nextSteps(access, cluster.lab, options.output === undefined, options.output)}`;
    await merge(options, wanted, make, { cluster, adminConf, next, isOurs });
  });
}

/** admin.conf with the operator's own certificate: the one in the file, if it serves. */
async function personal(
  session: Site,
  shared: string,
  isOurs: (ca: string) => boolean,
  output = kubeconfigPath(process.env),
): Promise<string> {
  const { contexts } = kubeconfigContents([output === '-' ? '' : await readKubeconfigFile(output)]);
  const own = contexts.find(({ ca, user, certificate }) => isOurs(ca) && user.endsWith('-admin') && idOf(certificate) !== undefined);
  const flaw = own && (await flawOf(session, shared, own));
  if (own !== undefined && flaw === undefined) return withCredentials(shared, own);
  try {
    return withCredentials(shared, await issueCredentials(session, flaw === 'was of a replaced CA'));
  } catch (cause) {
    if (!(cause instanceof Failure) || !cause.code.startsWith('KUBERNETES')) throw cause;
    const remedy = "trivet status shows why. Without a working API, or without the CA's key: trivet kubeconfig --shared";
    throw new Failure(cause.code, `cannot issue your personal certificate: ${cause.message}`, { remedy, cause });
  }
}

async function merge(
  options: KubeconfigOptions,
  wanted: string,
  make: (context: string) => ReturnType<typeof adminKubeconfig>,
  {
    next,
    isOurs,
    ...forwarded
  }: Pick<Forwarded, 'cluster' | 'adminConf'> & { readonly next: string; readonly isOurs: (ca: string) => boolean },
): Promise<void> {
  const path = options.output ?? kubeconfigPath(process.env);
  const read = options.output === undefined ? kubeconfigPaths(process.env) : [];
  const others = await Promise.all(read.filter((other) => other !== path).map(readKubeconfigFile));
  let [done, current] = ['', ''];
  await changeKubeconfig(path, async (text) => {
    const name = freeContextName(text, wanted, make, others, isOurs);
    if (options.context !== undefined && name !== wanted) {
      throw new Failure('KUBECONFIG', `${path} uses the name ${wanted} for another cluster`, {
        remedy: `choose another one: trivet kubeconfig --context ${name}`,
      });
    }
    // A file that is named may be for another computer.
    const own = options.output === undefined ? await withForwarder(make(name), { ...forwarded, path, name }) : make(name);
    current = own['current-context'];
    const verb = kubeconfigContents([text]).contexts.some((context) => context.name === current) ? 'updated' : 'added';
    const why = name === wanted ? '' : `; the name ${wanted} belongs to another cluster`;
    done = `${verb} the context ${current} and made it the current one${why}`;
    return mergeKubeconfig(text, own);
  });
  await startForwarderOf(path, current, forwarded.cluster.lab);
  process.stderr.write(fitTerminal(`${path}: ${done}\n${next}`, process.stderr));
}

/** Where each context uses one control-plane node, kubectl cannot move to another by itself. */
export function nextSteps(
  { servers, current, answers }: Pick<Access, 'servers' | 'current' | 'answers'>,
  lab?: string,
  forwards = false,
  file?: string,
): string {
  const node = servers[current]?.node;
  const again =
    forwards || node === undefined || servers.length < 2
      ? ''
      : `this context uses ${node}: if ${node} is down, choose the context of another node\n`;
  const inLab = lab === undefined ? '' : `trivet lab exec --name ${lab} -- `;
  return answers === false
    ? 'warning: no apiserver answered, so kubectl will not work yet\nnext: trivet status; once an apiserver is ready, run trivet kubeconfig again\n'
    : `${again}next: ${inLab}kubectl ${file === undefined ? '' : `--kubeconfig ${quote([file])} `}get nodes\n`;
}
