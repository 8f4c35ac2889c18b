/** Implements trivet past restore. */

import { objectsAt } from '../../archive/past/history.ts';
import type { ReturnPlan } from '../../archive/past/plan-return.ts';
import { kindAndName, objectName } from '../../archive/past/resources.ts';
import { Failure } from '../../model/failure.ts';
import { listed, plural } from '../../model/text.ts';
import { withLivingApi } from '../../operations/kubeconfig/living-api.ts';
import { decidePastRestore, restorePast } from '../../operations/past/decide.ts';
import { run } from '../../operations/runner/run.ts';
import { momentFlag } from '../backup/with-storage.ts';
import type { RunOptions } from '../change-cluster.ts';
import { isForPrograms, printResult, printWarning } from '../print-result.ts';
import { confirm } from '../prompt.ts';
import { type Session, withCluster } from '../with-cluster.ts';
import { type PastOptions, pastSpec, withPast } from './past.ts';

type Options = PastOptions &
  Pick<RunOptions, 'yes' | 'dryRun'> & { readonly namespace: string; readonly workloadTimeout: number; readonly emptyVolumes?: boolean };

export async function pastRestore(wanted: string | undefined, options: Options): Promise<void> {
  const { namespace, emptyVolumes = false } = options;
  const spec = await pastSpec(options);
  const at = momentFlag(options.at);
  if (wanted !== undefined) kindAndName(wanted);
  const emit: Session['emit'] = (event) => {
    if (event.kind === 'warning') printWarning(event.message);
    if (event.kind === 'progress' && !isForPrograms(options.output)) process.stderr.write(`${event.message}\n`);
  };
  await withCluster(options, { bundle: false }, (session) =>
    withLivingApi(session, async (client, authority) => {
      const unread: string[] = [];
      const query = { serviceSubnet: spec.network.serviceSubnet, namespace, warn: printWarning };
      const past = await withPast(options, spec, [authority], (archive) =>
        objectsAt(archive, at, query, ({ name }, why) => unread.push(`${name} cannot be read in the past: ${why}`)),
      );
      const site = { ...session, emit };
      const dataOf = (plan: ReturnPlan) => {
        const create = plan.create.map(({ past: one, note }) => ({ object: objectName(one), note }));
        return { namespace, create, leftOut: plan.leftOut, strayed: plan.strayed };
      };
      await run(site, (given) => decidePastRestore(given, { client, namespace, wanted, past, unread, emptyVolumes }), {
        confirm: async ({
          decision: {
            outcome: { plan },
          },
        }) => {
          const text = () => returnText(namespace, plan);
          if (options.dryRun) return printResult(options.output, { data: dataOf(plan), text }).then(() => false);
          if (plan.create.length === 0) return true;
          if (!options.yes || !isForPrograms(options.output)) process.stderr.write(text());
          if (options.yes || (await confirm(`Create ${plural(plan.create.length, 'object')} in ${spec.name}?`))) return true;
          throw new Failure('CONFIRMATION', 'not confirmed; nothing was changed');
        },
        finished: async (decision) => {
          const { plan } = decision.outcome;
          const { created, running } = await restorePast(site, decision, options.workloadTimeout);
          const result =
            plan.create.length === 0 ? returnText(namespace, plan) : `${namespace}: brought back ${plural(created.length, 'object')}\n`;
          await printResult(options.output, {
            data: { ...dataOf(plan), created, running },
            text: () => `${result}${running.length === 0 ? '' : `  ready: ${listed(running, 10)}\n`}`,
          });
        },
      });
    }),
  );
}

function returnText(namespace: string, { create, leftOut, strayed }: ReturnPlan): string {
  const some = (names: readonly string[]) => listed(names, 3);
  const plain = Map.groupBy(
    create.filter(({ note }) => !note),
    ({ past }) => past.resource,
  );
  const lines = [
    create.length === 0
      ? `${namespace}: nothing to bring back; existing objects are not replaced. trivet past diff shows how they have changed`
      : `Plan for the namespace ${namespace}; nothing is changed yet`,
    ...[...plain.values()].map((kind) => `  + ${some(kind.map(({ past }) => objectName(past)))}`),
    ...create.flatMap(({ past, note }) => (note ? `  + ${objectName(past)}, ${note}` : [])),
    ...[...Map.groupBy(leftOut, ({ reason }) => reason)].map(
      ([reason, all]) => `  left out (${reason}): ${some(all.map(({ object }) => object))}`,
    ),
    ...strayed.map((line) => `  ! ${line}`),
  ];
  return `${lines.join('\n')}\n`;
}
