/** Tries writes as dry runs, and names what would refuse them. */

import type { Webhooks } from '../../model/api-objects.ts';
import type { Problem } from '../../model/check.ts';
import type { Fact, ReadFact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import { apiCurl } from '../kubeadm/api-curl.ts';
import { apiList } from '../kubeadm/api-list.ts';
import { shellProgram } from '../shell-program.ts';
import type { Write } from './writes.ts';

interface Refusal {
  readonly write: Write;
  /** Of HTTP; 000: no answer; held: the object has finalizers. */
  readonly status: string;
  readonly message: string;
}

/** The annotation by which the owner of a node says that controllers will remove its finalizers. */
export const awaitFinalizers = 'trivet.dev/await-finalizers';

/** As many as fit into one command. */
export const writesAtOnce = 160;

/** `master`: one whose own apiserver answers. `awaited`: nodes whose finalizers are no problem. Throws if the apiserver is busy. */
export async function refusedWrites(
  master: Host,
  writes: readonly Write[],
  awaited: ReadonlySet<string>,
  read: ReadFact,
): Promise<readonly Problem[]> {
  const refusals: Refusal[] = [];
  for (let start = 0; start < writes.length; start += writesAtOnce) {
    refusals.push(...(await read(master, trial(master, writes.slice(start, start + writesAtOnce)))));
  }
  const relevant = refusals.filter(({ write, status }) => status !== 'held' || !awaited.has(nodeOf(write)));
  const problems = await Promise.all(relevant.map((refusal) => problemOf(refusal, master, read)));
  // One webhook may refuse them all.
  return [...Map.groupBy(problems.flat(), ({ remedy, severity }) => `${severity} ${remedy}`).values()].flatMap((same) => same.slice(0, 1));
}

/** Prints a line for each write that fails. */
export function trialArgv({ internalAddress }: Host, writes: readonly Write[]): readonly string[] {
  const program = shellProgram('components/admission/trial-writes.sh', { address: internalAddress });
  return [
    'sh',
    '-c',
    `api_curl() { ${apiCurl} "$@"; }\n${program}`,
    'trial-writes',
    ...writes.flatMap(({ method, path, body }) => [method, path, JSON.stringify(body)]),
  ];
}

function trial(master: Host, writes: readonly Write[]): Fact<readonly Refusal[]> {
  return {
    name: `trial-writes ${writes.map(({ method, path }) => `${method} ${path}`).join(' ')}`,
    argv: trialArgv(master, writes),
    slow: true,
    timeoutSeconds: 30 * Math.ceil(writes.length / 16),
    parse: ({ stdout }) =>
      writes.flatMap((write, index) => {
        const [, status, answer = ''] = new RegExp(`^${index} (\\S+) ?(.*)$`, 'm').exec(stdout) ?? [];
        return status === undefined ? [] : [{ write, status, message: status === 'held' ? answer : messageOf(answer) }];
      }),
  };
}

/** Of a Status, which may be cut off. */
function messageOf(answer: string): string {
  const text = /"message":"((?:[^"\\]|\\.)*)/.exec(answer)?.[1] ?? answer;
  return text
    .replaceAll(/\\[nt]|\p{Cc}/gu, ' ')
    .replaceAll('\\"', '"')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

async function problemOf({ write, status, message }: Refusal, master: Host, read: ReadFact): Promise<readonly Problem[]> {
  const problem = (why: string, remedy: string, severity: Problem['severity'] = 'error'): readonly Problem[] => [
    {
      severity,
      check: 'admission',
      message: `the cluster ${severity === 'error' ? 'would' : 'may'} refuse to ${write.what}: ${why}`,
      remedy,
    },
  ];
  if (status === 'held') {
    const node = nodeOf(write);
    return problem(
      `it has the finalizers ${message}`,
      `if their controllers run and will remove them: kubectl annotate node ${node} ${awaitFinalizers}=true. Otherwise: kubectl patch node ${node} --type=merge -p '{"metadata":{"finalizers":null}}'`,
    );
  }
  const [, down, cause = ''] = /failed calling webhook "([^"]+)": (?:failed to call webhook: )?(.*)/.exec(message) ?? [];
  if (down !== undefined) {
    const object = await configurationOf(down, master, read);
    const ignore = JSON.stringify({ webhooks: [{ name: down, failurePolicy: 'Ignore' }] });
    return problem(
      `the webhook ${down} does not answer (${cause.slice(-160)})`,
      `repair it (kubectl describe ${object}), or let requests pass while it is down: kubectl patch ${object} -p '${ignore}'`,
    );
  }
  // Without an answer, a webhook may be hanging.
  if (write.onlyAsks && !['000', '429', '504'].includes(status)) return [];
  const quota = /exceeded quota: ([^,\s]+)/.exec(message)?.[1];
  if (quota !== undefined) return problem(message, `raise it: kubectl -n kube-system edit resourcequota ${quota}`);
  if (['000', '429'].includes(status) || status.startsWith('5')) {
    throw new Failure('KUBERNETES_BUSY', `the apiserver on ${master.name} did not answer a trial to ${write.what} (${message || status})`, {
      remedy:
        'trivet status shows the apiservers. A webhook may hang: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations',
    });
  }
  const severity = write.sample ? 'warning' : 'error';
  const webhook = /admission webhook "([^"]+)"/.exec(message)?.[1];
  const binding = /ValidatingAdmissionPolicy '[^']+' with binding '([^']+)'/.exec(message)?.[1];
  // A join deletes the policy that bars a removed worker.
  if (binding?.startsWith('trivet-removed-')) return [];
  if (binding !== undefined)
    return problem(message, `exempt this request: kubectl edit validatingadmissionpolicybinding ${binding}`, severity);
  if (webhook !== undefined)
    return problem(message, `exempt this request: kubectl edit ${await configurationOf(webhook, master, read)}`, severity);
  return write.sample
    ? []
    : problem(message, `check the rights of /etc/kubernetes/admin.conf on ${master.name}: kubectl auth can-i --list`);
}

function nodeOf({ path }: Write): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** KIND/NAME, for kubectl. */
async function configurationOf(webhook: string, master: Host, read: ReadFact): Promise<string> {
  for (const kind of ['validatingwebhookconfiguration', 'mutatingwebhookconfiguration']) {
    const list = await read(master, apiList<Webhooks>(`/apis/admissionregistration.k8s.io/v1/${kind}s`, master.internalAddress));
    const found =
      list.kind === 'listed' ? list.items.find(({ webhooks = [] }) => webhooks.some(({ name }) => name === webhook)) : undefined;
    if (found !== undefined) return `${kind}/${found.metadata.name}`;
  }
  return 'validatingwebhookconfiguration/NAME';
}
