/** Implements trivet access. */

import { stringify } from 'yaml';
import { type Grant, isValid, revokedIds } from '../../components/access/grants.ts';
import { batchingFactReader } from '../../engine/fact-reader.ts';
import { runOperation } from '../../engine/run-operation.ts';
import { Failure, unlessUnreadable } from '../../model/failure.ts';
import { alignColumns, listed, plural } from '../../model/text.ts';
import { yamlStyle } from '../../model/yaml-style.ts';
import { refuseOtherCluster } from '../../operations/guard/file-fits.ts';
import { adminKubeconfig } from '../../operations/kubeconfig/admin-kubeconfig.ts';
import { withLivingApi } from '../../operations/kubeconfig/living-api.ts';
import { accessWish, findGrants, grantAccess } from '../../operations/security/access.ts';
import { decideConfining } from '../../operations/security/confine.ts';
import { decideRevoke } from '../../operations/security/revoke.ts';
import { changeCluster, operator, type Report, type RunOptions } from '../change-cluster.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { clusterAccess } from '../kubeconfig/cluster-access.ts';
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
  const { to: file = `${name.replaceAll(/^[.-]|[^\p{L}\p{N}.@-]/gu, '_')}.kubeconfig` } = options;
  if (file !== '-') refuseExisting(file, '--to');
  await withCluster(options, { bundle: false, finds: true, direct: true }, async (session) => {
    const { cluster, signal } = session;
    await refuseOtherCluster(cluster, batchingFactReader(session));
    const { operation, concerns } = await decideConfining(cluster, wish, batchingFactReader(session));
    process.stderr.write(fitTerminal(concerns.map((line) => `${line}\n`).join(''), process.stderr));
    if (concerns.length > 0 && !options.yes && !(await confirm(`Give ${wish.name} the role ${wish.role} in ${wish.namespace}?`)))
      throw new Failure('CONFIRMATION', 'not confirmed; nothing was changed');
    await withLivingApi(session, async (client, _, adminConf) => {
      const admin = adminKubeconfig({ adminConf, context: cluster.name, ...(await clusterAccess(cluster, adminConf, signal)) });
      const {
        key: _key,
        certificate: _certificate,
        ...grant
      } = await grantAccess(client, wish, async ({ id, certificate, key }) => {
        if (operation) await runOperation({ ...session, operation, mode: 'apply', operator });
        const user = `${cluster.name}-${id}`;
        const users = [
          { name: user, user: { 'client-certificate-data': certificate, 'client-key-data': Buffer.from(key.reveal()).toString('base64') } },
        ];
        const contexts = admin.contexts.map((one) => ({ ...one, context: { ...one.context, user, namespace: wish.namespace } }));
        const text = stringify({ ...admin, contexts, users }, yamlStyle);
        if (file === '-') process.stdout.write(text);
        else await writeNewFile(text, file, '--to', 0o600);
      });
      if (grant.role !== 'view' && grant.namespace === undefined)
        printWarning('with this role, its owner can take over the cluster, and make credentials that no revoke ends');
      if (admin.contexts.length > 1) printWarning('each context of this kubeconfig uses one node: if that is down, choose another context');
      const others = (await unlessUnreadable(findGrants(cluster, batchingFactReader(session))))?.grants ?? [];
      for (const other of others)
        if (other.name === grant.name && other.id !== grant.id && isValid(other))
          printWarning(`${other.id} stays valid too, for ${grantLine(other)}`);
      const confined = operation ? `  done: ${operation.summary}\n` : '';
      const text = `${grantLine(grant)}\n${confined}  to take it back: trivet access revoke ${grant.id}\n`;
      if (file === '-') process.stderr.write(text);
      else
        await printResult(options.output, {
          data: { cluster: cluster.name, ...grant, file },
          text: () => fitTerminal(`wrote ${file} for ${text}`, process.stdout),
        });
    });
  });
}

function grantLine({ id, name, role, namespace, until }: Grant): string {
  if (role === '') return `${name || id}: has no binding of trivet's now, and no restore will bring one back`;
  return `${name}: ${role} in ${namespace ?? 'the whole cluster'}, until ${until}`;
}

export async function listAccess(options: RunOptions): Promise<void> {
  await withCluster(options, { bundle: false, finds: true }, async (session) => {
    const { cluster } = session;
    const read = batchingFactReader(session);
    const [{ grants }, revoked] = await Promise.all([findGrants(cluster, read), revokedIds(cluster, read)]);
    const access = grants.map((grant) => ({ ...grant, expired: !isValid(grant) }));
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
    for (const { id } of grants) if (revoked.includes(id)) printWarning(`${id} was revoked, but has a binding: trivet access revoke ${id}`);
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
export async function withRestoredAccess({ text, json }: Report, session: Session): Promise<Report> {
  const access = (await unlessUnreadable(findGrants(session.cluster, batchingFactReader(session))))?.grants.filter(isValid) ?? [];
  const names = access.map(({ name }) => name);
  if (names.length === 0) return { text, json };
  return {
    text: `${text}  these have access, as in the backup: ${listed(names, 20)}; see trivet access list\n`,
    json: { ...json, access },
  };
}
