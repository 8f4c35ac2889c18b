/** Steps that change kubeadm's addons through the API, and wait for them. Several tries: etcd may be changing its members. */

import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import { asObject } from '../apply-difference.ts';
import { kubectl } from '../kubeadm/kubectl.ts';

export type Kind = 'deployment' | 'daemonset';

/** Fails at once on a host that is not a control-plane node yet. */
const prelude = `test -s /etc/kubernetes/admin.conf || exit 1
k() { ${kubectl} -n kube-system "$@"; }
try() { for i in 1 2 3 4; do "$@" && return; sleep 1; done; "$@"; }
`;

const hint = 'kubectl -n kube-system get pods -o wide; kubectl -n kube-system describe pod NAME shows the reason';

/**
 * `target`: for example deployment/coredns; the patch is a strategic merge. Done when a server-side dry run yields no new generation or record:
 * kubectl's "(no change)" is unreliable while a controller writes the object's status.
 */
export function patchStep(host: Host, id: string, title: string, target: string, patch: JsonObject): Step {
  const step = command(host, id, title, {
    argv: [...script('try k patch "$1" -p "$2"'), target, JSON.stringify(patch)],
    check: [
      ...script(
        `generation='jsonpath={.metadata.generation} {.metadata.annotations.trivet\\.dev/dns}'
have=$(try k get "$1" -o "$generation") && would=$(try k patch "$1" -p "$2" --dry-run=server -o "$generation") && test "$have" = "$would"`,
      ),
      target,
      JSON.stringify(patch),
    ],
  });
  const restarts = 'template' in asObject(patch.spec) ? [{ what: `the pods of ${target.replace(/.*\//, '')}`, hosts: [] }] : [];
  return { ...step, effects: { restarts } };
}

/** Deletes pods that wait for a first node: they would start beside the ones that replace them. */
export function scaleDownStep(host: Host, id: string, title: string, target: string): Step {
  return command(host, id, title, {
    argv: [...script('try k scale "$1" --replicas=0'), target],
    // Also done when some serve by now.
    check: [
      ...script(
        `have=$(try k get "$1" -o 'jsonpath={.spec.replicas}/{.status.availableReplicas}') && case $have in 0/* | */[1-9]*) ;; *) exit 1 ;; esac`,
      ),
      target,
    ],
  });
}

/** Creates a missing object. */
export function createStep(host: Host, id: string, title: string, target: string, object: JsonObject): Step {
  return command(host, id, title, {
    argv: [...script('object=$(cat); create() { printf %s "$object" | k create -f - || k get "$1" -o name; }; try create "$1"'), target],
    stdin: JSON.stringify(object),
    check: [...script('test -n "$(try k get "$1" -o name --ignore-not-found)"'), target],
  });
}

/** Applies several objects, each in its own namespace. Done when the apiserver would change nothing. */
export function applyStep(host: Host, id: string, title: string, objects: readonly JsonObject[]): Step {
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
  const piped = `printf %s "$1" | ${kubectl}`;
  return command(host, id, title, {
    // For its validation, kubectl makes the apiserver build its whole schema: on a busy host, that took over 20 s.
    argv: [...script(`apply() { ${piped} apply -f - --validate=false; }; try apply "$1"`), list],
    check: [...script(`${piped} diff -f - > /dev/null`), list],
  });
}

export function deleteStep(host: Host, id: string, title: string, target: string): Step {
  return command(host, id, title, {
    argv: [...script('try k delete "$1" --ignore-not-found --wait=false'), target],
    check: [...script('left=$(try k get "$1" -o name --ignore-not-found) && test -z "$left"'), target],
  });
}

/** Waits until the controller has observed the current object, and at least so many of its pods are updated and available. */
export function availableStep(host: Host, id: string, title: string, kind: Kind, pods: number): Step {
  const fields =
    kind === 'daemonset'
      ? '{.status.updatedNumberScheduled} {.status.numberAvailable}'
      : '{.status.updatedReplicas} {.status.availableReplicas}';
  return {
    id,
    host: host.name,
    title,
    action: {
      kind: 'wait',
      argv: [
        ...script(`have=$(k get "$1/coredns" -o 'jsonpath={.metadata.generation} {.status.observedGeneration} ${fields}') || exit 1
echo "generation, observed, updated, available: $have"
pods=$2; set -- $have; test "$1" = "$2" && test "\${3:-0}" -ge "$pods" && test "\${4:-0}" -ge "$pods"`),
        kind,
        String(pods),
      ],
      everySeconds: 0.5,
      deadlineSeconds: 600,
      hint,
    },
  };
}

function command(host: Host, id: string, title: string, action: Pick<CommandAction, 'argv' | 'check' | 'stdin'>): Step {
  return { id, host: host.name, title, action: { kind: 'command', timeoutSeconds: 120, hint, ...action } };
}

function script(text: string): readonly string[] {
  return ['sh', '-c', prelude + text, 'addons'];
}
