/** Simulates kubectl on a control-plane node of a fake cluster: nodes, labels, taints, readiness, manifests. */

import { kubectl, kubectlArgv } from '../../src/components/kubeadm/kubectl.ts';
import { clusterNodes } from '../../src/components/nodes/cluster-nodes.ts';
import type { RunResult } from '../../src/model/connection.ts';
import { type FakeCluster, type FakeNode, readyNodes, serves } from './fake-cluster.ts';
import type { Answer } from './fake-machine.ts';

const nodesScript = clusterNodes([]).argv[2];

export function kubectlAnswers(cluster: FakeCluster): Answer {
  return (argv, machine, stdin) => {
    const line = argv.join(' ');
    const [shell, flags, script = '', name, ...args] = argv;
    const inScript = shell === 'sh' && flags === '-c';
    // The fake hosts have a name server.
    if (inScript && name === 'has-name-server') return { stdout: 'nameserver 192.0.2.53\n' };
    if (inScript && name === 'dns-serves') return { code: serves(cluster) && readyNodes(cluster).length > 0 ? 0 : 1 };
    // The Secret with the cluster file: applied, or compared by its digest.
    if (name === 'cluster-file') {
      const digest = /[0-9a-f]{64}/.exec(args.length === 0 ? stdin : script)?.[0] ?? '';
      if (args.length === 0) cluster.keptFiles.add(digest);
      return { code: cluster.keptFiles.has(digest) ? 0 : 1 };
    }
    if (
      !line.startsWith(kubectl) &&
      !(
        inScript &&
        (name === 'nodes-at' ||
          name === 'nodes-ready' ||
          script === nodesScript ||
          script.startsWith(kubectl) ||
          script.startsWith(`have=$(${kubectl}`))
      )
    )
      return undefined;
    if (!machine.files.has('/etc/kubernetes/admin.conf') || !serves(cluster))
      return { code: 1, stdout: name === 'nodes' ? '==list silent connection refused\n' : '', stderr: 'connection refused\n' };
    if (line.endsWith(' get configmaps -o name')) return { stdout: [...cluster.applied].map((name) => `configmap/${name}\n`).join('') };
    if (line.includes(' delete configmap,')) {
      for (const name of argv) cluster.applied.delete(name);
      return {};
    }
    // The apiserver's certificate has the address with which the node joined.
    if (name === 'nodes-at' && cluster.nodes.get(machine.host.name)?.address !== args[0]) return { code: 60 };
    if (script === nodesScript || name === 'nodes-at') return { stdout: nodesJson(cluster) };
    if (name === 'nodes-ready') {
      const ready = new Set(readyNodes(cluster));
      const waiting = args.filter((node) => !ready.has(node));
      return waiting.length === 0 ? {} : { code: 1, stdout: `not Ready: ${waiting.join(' ')}\n` };
    }
    if (inScript && name === 'annotated') {
      const annotations = cluster.nodes.get(args[0] ?? '')?.annotations ?? {};
      return { code: ['labels', 'taints', 'applied'].map((key) => annotations[`trivet.dev/${key}`] ?? '').join(' ') === args[1] ? 0 : 1 };
    }
    if (inScript && name === 'labelled') return { code: labelled(cluster, args) ? 0 : 1 };
    if (inScript && (name === 'tainted' || name === 'untainted')) return { code: tainted(cluster, args) === (name === 'tainted') ? 0 : 1 };
    return run(cluster, argv.slice(kubectlArgv.length));
  };
}

function run(cluster: FakeCluster, [verb, ...args]: readonly string[]): Partial<RunResult> | undefined {
  const rest = args.filter((arg) => !arg.startsWith('--'));
  switch (verb) {
    case 'annotate': {
      const node = cluster.nodes.get(rest[1] ?? '');
      if (node === undefined) return { code: 1, stderr: 'not found\n' };
      Object.assign(node.annotations, Object.fromEntries(rest.slice(2).map(keyAndValue)));
      return {};
    }
    case 'label': {
      const removed = rest.filter((arg) => arg.endsWith('-')).map((arg) => arg.slice(0, -1));
      for (const key of removed) delete cluster.nodes.get(rest[1] ?? '')?.labels[key];
      const names = rest.slice(1).filter((arg) => !arg.includes('=') && !arg.endsWith('-'));
      if (names.some((name) => !cluster.nodes.has(name))) return { code: 1, stderr: 'not found\n' };
      for (const name of names)
        Object.assign(cluster.nodes.get(name)?.labels ?? {}, Object.fromEntries(rest.filter((arg) => arg.includes('=')).map(keyAndValue)));
      return {};
    }
    case 'taint': {
      const taints = cluster.nodes.get(rest[1] ?? '')?.taints;
      const taint = rest[2] ?? '';
      if (taints === undefined) return { code: 1, stderr: 'not found\n' };
      if (taint.endsWith('-')) taints.splice(taints.indexOf(taint.slice(0, -1)), 1);
      else taints.push(taint);
      return {};
    }
    default:
      return undefined;
  }
}

function keyAndValue(text: string): readonly [string, string] {
  const [key = '', ...value] = text.split('=');
  return [key, value.join('=')];
}

function labelled(cluster: FakeCluster, [labels = '', ...names]: readonly string[]): boolean {
  return names.every((name) =>
    labels.split(',').every((label) => {
      const [key, value] = label.startsWith('!') ? [label.slice(1), undefined] : keyAndValue(label);
      return cluster.nodes.get(name)?.labels[key] === value;
    }),
  );
}

/** Returns undefined if there is no such node. */
function tainted(cluster: FakeCluster, [name = '', taint = '']: readonly string[]): boolean | undefined {
  return cluster.nodes.get(name)?.taints.includes(taint);
}

function nodesJson(cluster: FakeCluster): string {
  const ready = new Set(readyNodes(cluster));
  return `${JSON.stringify({ items: [...cluster.nodes].map(([name, node]) => nodeObject(name, node, ready.has(name))) })}\n==list listed\n`;
}

function nodeObject(name: string, { podCidr, labels, annotations, taints, address, machineId }: FakeNode, ready: boolean) {
  return {
    metadata: { name, labels, annotations },
    spec: {
      podCIDR: podCidr,
      taints: taints.map((taint) => {
        const [, key, value, effect] = /^([^=:]+)(?:=([^:]*))?:(.*)$/.exec(taint) ?? [];
        return { key, effect, ...(value === undefined ? {} : { value }) };
      }),
    },
    status: {
      nodeInfo: { machineID: machineId },
      addresses: [{ type: 'InternalIP', address }],
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
    },
  };
}
