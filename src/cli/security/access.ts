/** Implements trivet access. */

import { stringify } from 'yaml';
import type { Grant } from '../../model/access.ts';
import { Failure } from '../../model/failure.ts';
import type { Operation } from '../../model/operation.ts';
import { alignColumns, listed, plural } from '../../model/text.ts';
import { yamlStyle } from '../../model/yaml-style.ts';
import { refuseOtherCluster } from '../../operations/guard/file-fits.ts';
import { adminKubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { withLivingApi } from '../../operations/kubeconfig/living-api.ts';
import { withCredentials } from '../../operations/kubeconfig/own-credentials.ts';
import { runUnlocked } from '../../operations/runner/run.ts';
import { type AccessWish, accessList, accessWish, grantAccess, validGrants } from '../../operations/security/access.ts';
import { decideConfining } from '../../operations/security/confine.ts';
import { decideRevoke } from '../../operations/security/revoke.ts';
import { changeCluster, type Report, type RunOptions } from '../change-cluster.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { clusterAccess } from '../kubeconfig/cluster-access.ts';
import { renewAccess } from '../kubeconfig/kubectl-access.ts';
import { printResult, printWarning } from '../print-result.ts';
import { confirm } from '../prompt.ts';
import { type Session, withCluster } from '../with-cluster.ts';
import { refuseExisting, writeNewFile } from '../write-new-file.ts';

interface AddOptions extends RunOptions {
  readonly role: string;
  readonly namespace?: string;
  readonly for: string;
  readonly to?: string;
}

export async function addAccess(name: string, options: AddOptions): Promise<void> {
  const wish = accessWish(name, options.role, options.namespace, options.for);
  const { to: file = `${fileName(name)}.kubeconfig` } = options;
  if (file !== '-') refuseExisting(file, '--to');
  await withCluster(options, { bundle: false, finds: true, direct: true }, async (session) => {
    const { cluster } = session;
    await refuseOtherCluster(cluster, session.reader());
    const { operation, concerns } = await decideConfining(cluster, wish, session.reader());
    process.stderr.write(fitTerminal(concerns.map((line) => `${line}\n`).join(''), process.stderr));
    if (concerns.length > 0 && !options.yes && !(await confirm(`Give ${wish.name} the role ${wish.role} in ${wish.namespace}?`)))
      throw new Failure('CONFIRMATION', 'not confirmed; nothing was changed');
    const { grant, contexts } = await issue(session, wish, operation, async (text) =>
      file === '-' ? void process.stdout.write(text) : writeNewFile(text, file, '--to', 0o600),
    );
    if (grant.role !== 'view' && grant.namespace === undefined)
      printWarning('with this role, its owner can take over the cluster, and make credentials that no revoke ends');
    if (contexts > 1)
      printWarning('each context of this kubeconfig uses one node; for one that uses all, its owner runs: trivet kubeconfig --import FILE');
    for (const other of await validGrants(cluster, session.reader()))
      if (other.name === grant.name && other.id !== grant.id) printWarning(`${other.id} stays valid too, for ${grantLine(other)}`);
    const confined = operation ? `  done: ${operation.summary}\n` : '';
    const text = `${grantLine(grant)}\n${confined}  to take it back: trivet access revoke ${grant.id}\n`;
    if (file === '-') process.stderr.write(text);
    else
      await printResult(options.output, {
        data: { cluster: cluster.name, ...grant, file },
        text: () => fitTerminal(`wrote ${file} for ${text}`, process.stdout),
      });
  });
}

/** For the entries of spec.access. Each file is new, in the current directory. */
export async function writeListedAccess(
  session: Session,
  wishes: readonly AccessWish[],
): Promise<readonly (Grant & { readonly file: string })[]> {
  const written = [];
  for (const wish of wishes) {
    const fileOf = (id: string) => `${fileName(wish.name)}-${id}.kubeconfig`;
    const { operation } = await decideConfining(session.cluster, wish, session.reader());
    const { grant } = await issue(session, wish, operation, (text, id) => writeNewFile(text, fileOf(id), '--to', 0o600));
    written.push({ ...grant, file: fileOf(grant.id) });
  }
  return written;
}

function fileName(person: string): string {
  return person.replaceAll(/^[.-]|[^\p{L}\p{N}.@-]/gu, '_');
}

/** `confine`: from decideConfining(). `keep`: stores the kubeconfig. */
function issue(session: Session, wish: AccessWish, confine: Operation | undefined, keep: (text: string, id: string) => Promise<void>) {
  const { cluster, signal } = session;
  return withLivingApi(session, async (client, _, adminConf) => {
    const access = await clusterAccess(cluster, adminConf, signal);
    const {
      key: _key,
      certificate: _certificate,
      ...grant
    } = await grantAccess(client, wish, async ({ id, certificate, key }) => {
      if (confine) await runUnlocked(session, confine);
      const own = withCredentials(adminConf, { certificate, key: btoa(key.reveal()) });
      const names = { context: cluster.name, user: `${cluster.name}-${id}`, namespace: wish.namespace };
      await keep(stringify(adminKubeconfig({ adminConf: own, ...names, ...access }), yamlStyle), id);
    });
    return { grant, contexts: access.servers.length };
  });
}

function grantLine({ id, name, role, namespace, until }: Grant): string {
  if (role === '') return `${name || id}: has no binding of trivet's now, and no restore will bring one back`;
  return `${name}: ${role} in ${namespace ?? 'the whole cluster'}, until ${until}`;
}

export async function listAccess(options: RunOptions): Promise<void> {
  await withCluster(options, { bundle: false, finds: true }, async (session) => {
    const { cluster } = session;
    const { access, revoked } = await accessList(cluster, session.reader());
    const rows = access.map(({ id, name, role, namespace = '(all)', until, expired }) => [
      id,
      role,
      namespace,
      expired ? 'expired' : until,
      name,
    ]);
    const table = alignColumns([['ID', 'ROLE', 'NAMESPACE', 'UNTIL', 'NAME'], ...rows]).join('\n');
    const none = 'nobody has a personal kubeconfig; to make one: trivet access add NAME --role view';
    await printResult(options.output, { data: { cluster: cluster.name, access }, text: () => `${rows.length === 0 ? none : table}\n` });
    for (const { id } of access) if (revoked.includes(id)) printWarning(`${id} was revoked, but has a binding: trivet access revoke ${id}`);
  });
}

export async function revokeAccess(name: string, options: RunOptions): Promise<void> {
  await changeCluster(options, {
    command: 'access-revoke',
    bundle: false,
    finds: true,
    decide: (session) => decideRevoke(session, name),
    present: ({ outcome }) => ({
      explanation: outcome.map((grant) => `${grantLine(grant)}\n`).join(''),
      question: `Revoke ${plural(outcome.length, 'kubeconfig')}?`,
      shows: 'explanation',
    }),
    report: ({ cluster, outcome }) => ({
      text: `${cluster.name}: revoked ${plural(outcome.length, 'kubeconfig')}; a watch or exec that is open goes on until it ends\n`,
      json: { cluster: cluster.name, revoked: outcome },
    }),
  });
}

/** After a restore: the hosts that knew of a revocation may be gone. */
export async function withRestoredAccess({ text: own, json }: Report, session: Session): Promise<Report> {
  const text = `${own}${(await renewAccess(session, process.env)).map((line) => `  ${line}\n`).join('')}`;
  const access = await validGrants(session.cluster, session.reader());
  const names = access.map(({ name }) => name);
  if (names.length === 0) return { text, json };
  return {
    text: `${text}  these have access: ${listed(names, 20)}; see trivet access list\n`,
    json: { ...json, access },
  };
}
