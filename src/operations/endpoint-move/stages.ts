/**
 * trivet endpoint move: leads the clients of a running cluster to another endpoint. Both serve until the last client has moved, so it can stop
 * anywhere, go on, and go back: a rollback is the same operation with the endpoints exchanged.
 */

import type { BackupRequest } from '../../components/backup/take-backup.ts';
import { bindApiservers } from '../../components/endpoint-move/bind-apiservers.ts';
import { type EndpointLayout, type EndpointMove, membersAt, urlFirst } from '../../components/endpoint-move/endpoint-move.ts';
import {
  endpointAnswers,
  endpointName,
  kubeconfigServers,
  kubeletConnections,
  kubeProxyConnected,
  kubeProxyEndpoint,
  ownApiservers,
  podsReachEndpoint,
} from '../../components/endpoint-move/move-clients.ts';
import { completeLeg, recordMove } from '../../components/endpoint-move/move-record.ts';
import { endpointAsBuilt } from '../../components/host/endpoint-as-built.ts';
import { machine, machineSteps } from '../../components/host/host.ts';
import { kubernetesState } from '../../components/kubeadm/kubernetes-state.ts';
import { certificateSteps } from '../../components/settings/certificate-names.ts';
import { controlPlaneSettings } from '../../components/settings/phases.ts';
import { publishSettings } from '../../components/settings/publish-settings.ts';
import { clusterChecks } from '../../health/checks.ts';
import type { Check } from '../../model/check.ts';
import { type Cluster, masters } from '../../model/cluster.ts';
import { type Operation, parallel, rolling, type Stage } from '../../model/operation.ts';
import type { Phase } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { endpoint } from '../../schemes/endpoint.ts';
import { backupFirst } from '../backup.ts';
import { undoEverything } from '../reset/phases.ts';
import { up } from '../up/stages.ts';
import { countClients, endpointUnused } from './former-clients.ts';
import { closeEndpoint, retireEndpoint } from './retire-endpoint.ts';

export interface MoveOptions {
  /** undefined: an interrupted move goes on, which has made one. */
  readonly backup: BackupRequest | undefined;
  /** Where the URL changes: a restore of the newest backup must not lead kube-proxy back to the old one. */
  readonly backupAfter?: BackupRequest | undefined;
  /** when-unused: waits until no client is left. now: closes their connections. later: both endpoints stay, until `endpoint retire`. */
  readonly retire: 'when-unused' | 'now' | 'later';
  /** An earlier run has kept the former endpoint. If this one fails to retire it, `up` must not. */
  readonly wasKept?: boolean;
  /** How long no client must have used the former endpoint. Default: 90. */
  readonly unusedSeconds?: number | undefined;
  readonly skipPodCheck?: boolean | undefined;
}

export interface MovePart {
  readonly title: string;
  readonly stages: readonly Stage[];
}

export function endpointMove(move: EndpointMove, options: MoveOptions): Operation {
  return {
    name: 'endpoint move',
    summary: 'lead all clients to another endpoint while they use the cluster',
    needs: 'every-host',
    stages: moveParts(move, options).flatMap(({ stages }) => stages),
  };
}

/** The table of contents: each part is verified before the next begins. */
export function moveParts(
  move: EndpointMove,
  { backup, backupAfter, retire, wasKept = false, unusedSeconds, skipPodCheck }: MoveOptions,
): readonly MovePart[] {
  const { from, to, former } = move;
  const index = up.stages.findIndex(({ phases }) => phases.includes(endpoint));
  const before = up.stages.slice(0, index);
  const beside = up.stages.slice(index, index + 1);
  const after = up.stages.slice(index + 1);
  // A rollback may leave an endpoint that has failed: nodes are not Ready, and kubectl does not work, until they have their former URL.
  const served = amongMembers(move, to, move.back ? apiserversServe : clientsServed);
  const urls = rolling([kubeconfigServers(move)], served);
  const kubeProxy = [parallel(kubeProxyEndpoint(move)), parallel(kubeProxyConnected(move))];
  const kubelets = [...(urlFirst(move) ? [] : [urls]), rolling([kubeletConnections(move)], [])];
  const binds = rolling([bindApiservers], amongMembers(move, from, move.back ? apiserversServe : endpointServed));
  const leftBalancers = undoEverything(() => former);
  return [
    {
      title: 'back up etcd and the keys; record both endpoints',
      stages: [
        ...(backup === undefined ? [] : [backupFirst(backup)]),
        parallel(recordMove(move, { keepsFormer: retire === 'later' || wasKept })),
      ],
    },
    {
      title: "add the new names to the apiservers' certificates, beside the old ones",
      stages: [rolling([endpointNames(move)], amongMembers(move, from, apiserversServe))],
    },
    {
      title: 'set up the new endpoint beside the old one, and check it from every node and from pods',
      stages: [
        ...before.map(replaced(machine, withoutOwnName(move))),
        ...(to.scheme.bindsApiservers ? [binds] : []),
        ...beside.map(replaced(endpoint, besideTheFormer)),
        parallel(endpointAnswers(move)),
        ...(skipPodCheck || move.back ? [] : [parallel(podsReachEndpoint(move))]),
      ],
    },
    {
      title: 'lead the clients on every node to it: names, kube-proxy, kubeconfigs, kubelets',
      stages: [
        rolling([ownApiservers(move)], served),
        ...(urlFirst(move) ? [urls] : []),
        parallel(endpointName(move)),
        ...(move.back ? [...kubelets, ...kubeProxy] : [...kubeProxy, ...kubelets]),
        ...(retire === 'now' ? [] : [parallel(countClients(move, unusedSeconds))]),
      ],
    },
    {
      title: 'store the new settings, and join the hosts that are new in the cluster file',
      stages: [
        ...after
          .map(replaced(controlPlaneSettings, seeing(controlPlaneSettings, withBothNames(move))))
          .map(replaced(publishSettings, seeing(publishSettings, withBothNames(move))))
          .map((stage) =>
            stage.kind === 'rolling'
              ? { ...stage, gate: amongMembers(move, to, stage.gate).filter(({ name }) => name !== 'balancers') }
              : stage,
          ),
        ...(backupAfter === undefined ? [] : [backupFirst(backupAfter)]),
      ],
    },
    retire === 'later'
      ? {
          title: 'keep the old endpoint until trivet endpoint retire',
          stages: [parallel(besideTheFormer)],
        }
      : {
          title: retire === 'now' ? 'retire the old endpoint' : 'retire the old endpoint once no connection uses it',
          stages: [
            parallel(retire === 'now' ? closeEndpoint(move) : endpointUnused(move, unusedSeconds)),
            parallel(retireEndpoint(move)),
            ...(former.length === 0 ? [] : [parallel(leftBalancers.undo), parallel(leftBalancers.proveGone)]),
            ...(from.scheme.bindsApiservers && !to.scheme.bindsApiservers ? [rolling([bindApiservers], endpointServed)] : []),
            parallel(machine, endpoint),
            parallel(completeLeg(move)),
          ],
        },
  ];
}

/** Everything that the certificate has now stays, also names that were added by hand. */
function endpointNames(move: EndpointMove): Phase {
  return {
    name: 'endpoint-names',
    summary: "add names to the apiservers' certificates",
    usualSeconds: 3,
    hosts: (cluster) => masters(cluster).filter(({ name }) => move.members.includes(name)),
    adopted: true,
    plan: async (input) => {
      const { cluster, host, read } = input;
      if (!(await read(host, kubernetesState)).completed) return [];
      const { certificate } = await read(host, endpointAsBuilt(host.internalAddress));
      const view = withBothNames(move)(cluster);
      // One that was issued by hand may lack the host's own address.
      const extraSans = [...new Set([...view.endpoint.extraSans, ...(certificate?.names ?? []), host.internalAddress])];
      return certificateSteps({ ...input, cluster: { ...view, endpoint: { ...view.endpoint, extraSans } } });
    },
  };
}

/** Control-plane nodes that join later get these names too: some clients may still use the former endpoint. */
function withBothNames({ from, to }: EndpointMove): (cluster: Cluster) => Cluster {
  return (cluster) => {
    const names = [from, to].flatMap(({ scheme, endpoint: { domain, address } }) => [domain, address, ...scheme.certificateNames(cluster)]);
    return { ...cluster, endpoint: { ...cluster.endpoint, extraSans: [...new Set([...cluster.endpoint.extraSans, ...names])] } };
  };
}

/** The endpoint's name changes later, and the record of the scheme last. */
function withoutOwnName({ members }: EndpointMove): Phase {
  return { ...machine, plan: (input) => machineSteps(input, { withEndpoint: !members.includes(input.host.name) }) };
}

const besideTheFormer: Phase = { ...endpoint, plan: async (input) => (await endpoint.plan(input)).filter(adds) };

/** What a scheme removes may belong to the former endpoint. */
function adds({ action }: Step): boolean {
  return action.kind !== 'remove' && !(action.kind === 'service' && !action.enabled);
}

function replaced(phase: Phase, by: Phase): (stage: Stage) => Stage {
  return (stage) => ({ ...stage, phases: stage.phases.map((one) => (one === phase ? by : one)) });
}

/** The phase with another view of the cluster. */
function seeing(phase: Phase, view: (cluster: Cluster) => Cluster): Phase {
  return { ...phase, plan: (input) => phase.plan({ ...input, cluster: view(input.cluster) }) };
}

/** An apiserver keeps running while its certificate changes. A rollback leaves an endpoint that may never have answered. */
const apiserversServe = clusterChecks.filter(({ name }) => ['apiservers', 'leaders'].includes(name));
const endpointServed = clusterChecks.filter(({ name }) => ['apiservers', 'virtual-ip', 'endpoint', 'balancers', 'leaders'].includes(name));
const clientsServed = clusterChecks.filter(({ name }) => ['apiservers', 'nodes', 'leaders'].includes(name));

/**
 * The checks judge the cluster with this endpoint, and without hosts that are still to join. The new balancers know these already. A gate leaves
 * out the host that changes next; but the only control-plane node serves all the time, and only it can report the state of the others.
 */
function amongMembers(move: EndpointMove, layout: EndpointLayout, checks: readonly Check[]): readonly Check[] {
  return checks.map(({ name, run }) => ({
    name,
    run: (input) => {
      const cluster = membersAt(input.cluster, move, layout);
      const control = masters(cluster);
      const alone = !control.some((host) => input.hosts.includes(host));
      const hosts = cluster.hosts.filter(
        (host) => input.hosts.includes(host) || move.former.includes(host) || (alone && control.includes(host)),
      );
      return run({ ...input, cluster, hosts });
    },
  }));
}
