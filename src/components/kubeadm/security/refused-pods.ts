/** The pods that Pod Security would no longer admit. The apiserver judges them, in a dry run of the namespaces' label. */

import type { PodObject } from '../../../model/api-objects.ts';
import type { ReadFact } from '../../../model/fact.ts';
import { Failure } from '../../../model/failure.ts';
import type { Host } from '../../../model/host.ts';
import { lastLine, listed } from '../../../model/text.ts';
import { apiList, itemsOf } from '../api-list.ts';
import { kubectlArgv } from '../kubectl.ts';

export const enforceLabel = 'pod-security.kubernetes.io/enforce';

/** A line for each namespace. */
export async function refusedPods(master: Host, read: ReadFact): Promise<readonly string[]> {
  const selector = `!${enforceLabel},kubernetes.io/metadata.name!=kube-system`;
  const argv = [...kubectlArgv, 'label', 'namespaces', '-l', selector, '--dry-run=server', `${enforceLabel}=restricted`];
  const { code, stderr } = await read(master, { name: 'refused-pods', argv, slow: true, timeoutSeconds: 600, parse: (result) => result });
  if (code !== 0) throw new Failure('KUBERNETES', `Pod Security cannot be tried: ${lastLine(stderr)}`, { remedy: 'trivet status' });
  const found = stderr
    .split('existing pods in namespace "')
    .slice(1)
    .map(async (part) => {
      const [namespace = ''] = part.split('"', 1);
      const pods = await namedPods(master, namespace, part, 'restricted', read);
      return `the right of these pods in ${namespace} to be created again: ${pods}. To keep it: kubectl label namespace ${namespace} ${enforceLabel}=privileged`;
    });
  return Promise.all(found);
}

/** `warnings`: the apiserver's about one namespace. Of pods with the same reasons, it names only one. */
export async function namedPods(master: Host, namespace: string, warnings: string, level: Level, read: ReadFact): Promise<string> {
  const groups = [...warnings.matchAll(/^Warning: ([\w.-]+)(?: \(and (\d+) other pods?\))?: (.*)/gm)];
  const count = groups.reduce((sum, [, , others = 0]) => sum + 1 + Number(others), 0);
  const pods = itemsOf(await read(master, apiList<PodObject>(`/api/v1/namespaces/${namespace}/pods`)), 'the pods');
  const plain = pods.filter(plainlyViolates[level]).map(({ metadata }) => metadata.name);
  const names = [...new Set([...groups.map(([, name = '']) => name), ...plain])].sort();
  const reasons = [...new Set(groups.flatMap(([, , , why = '']) => why.split(', ')))].join(', ');
  const unnamed = count > names.length ? ` and ${count - names.length} like them` : '';
  return `${listed(names, 30)}${unnamed}${reasons && ` (${reasons})`}`;
}

type Level = 'baseline' | 'restricted';

const plainlyViolates: Readonly<Record<Level, (pod: PodObject) => boolean>> = {
  baseline: ({ spec }) => /"(hostPath|hostPort)":|"(hostNetwork|hostPID|hostIPC|privileged)":true/.test(JSON.stringify(spec)),
  restricted: ({ spec }) => spec.containers.some(({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false),
};
