/** Watches during a move that the nodes can open connections to the API, and reports those that cannot. */

import { shellProgram } from '../../components/shell-program.ts';
import type { Connect } from '../../model/connection.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { RunWatch } from '../../model/operation.ts';
import { readEach } from '../read-each.ts';

export interface WatchInput {
  /** Those that have joined. */
  readonly hosts: readonly Host[];
  /** How long a node may be without the API. */
  readonly budgetSeconds?: number | undefined;
  readonly connect: Connect;
  readonly signal: AbortSignal;
}

/** Longer than a kubelet's resolver keeps an address, and than a virtual IP needs to move. */
const usualBudgetSeconds = 20;
/** Each is a process on the operator's computer. More nodes find the same faults. */
const atMost = 10;

export async function watchClients({ hosts, budgetSeconds = usualBudgetSeconds, connect, signal }: WatchInput): Promise<RunWatch> {
  const lost = Promise.withResolvers<Failure>();
  const control = hosts.filter(({ roles }) => roles.includes('master'));
  const workers = hosts.filter((host) => host.roles.includes('worker') && !control.includes(host));
  // The kubelets of control-plane nodes use their own apiservers.
  const [watched, kubeconfig] = workers.length > 0 ? [workers, '/etc/kubernetes/kubelet.conf'] : [control, '/etc/kubernetes/admin.conf'];
  const program = shellProgram('components/endpoint-move/watch-clients.sh', { budget: budgetSeconds, kubeconfig });
  const argv = ['bash', '-c', program, 'watch-clients'];
  // The move itself reports a host that is off.
  const { found } = await readEach(watched.slice(0, atMost), async (host) => {
    const held = await (await connect(host, signal)).hold(argv);
    void held.ended.then((code) => (code === 3 ? lost.resolve(unserved(host, budgetSeconds)) : undefined));
    return held;
  });
  return { lost: lost.promise, release: async () => void (await Promise.allSettled(Array.from(found.values(), (held) => held.release()))) };
}

function unserved({ name }: Host, seconds: number): Failure {
  return new Failure('KUBERNETES_UNREACHABLE', `${name} could not connect to the API for ${seconds} s, so the move has stopped`, {
    host: name,
    remedy:
      'both endpoints stay as they are. trivet endpoint check shows which nodes are affected; trivet endpoint rollback goes back, and the same command goes on',
  });
}
