/** Reads an etcd member's status over its gRPC gateway, on one connection. */

import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { json } from 'node:stream/consumers';
import * as z from 'zod';
import type { AgentSamples } from './agent-plan.ts';

export interface MemberStatus {
  /** Empty until the member's name is known. */
  readonly member: string;
  readonly state: 'healthy' | 'unhealthy' | 'learner';
  readonly answers: boolean;
  readonly term: number;
  /** The name of the leader that it follows. */
  readonly leader?: string;
}

const timeoutMs = 1000;

/** The gateway encodes 64-bit numbers as strings. */
const statusSchema = z.object({
  header: z.object({ member_id: z.string(), raft_term: z.coerce.number().optional() }),
  leader: z.string().optional(),
  raftTerm: z.coerce.number().optional(),
  isLearner: z.boolean().optional(),
  errors: z.array(z.string()).optional(),
});
const membersSchema = z.object({ members: z.array(z.object({ ID: z.string(), name: z.string().optional() })) });

/** Never throws: a member that does not answer within a second is unhealthy. Reloads the certificates until the member answers. */
export function etcdMember({ url, caFile, certFile, keyFile }: NonNullable<AgentSamples['etcd']>): {
  readonly status: () => Promise<MemberStatus>;
  readonly close: () => void;
} {
  let agent: Agent | undefined;
  let names: ReadonlyMap<string, string> = new Map();
  let own = '';

  function post(path: string): Promise<unknown> {
    agent ??= new Agent({
      keepAlive: true,
      maxSockets: 1,
      ca: readFileSync(caFile),
      cert: readFileSync(certFile),
      key: readFileSync(keyFile),
    });
    const call = request(new URL(path, url), { agent, method: 'POST', signal: AbortSignal.timeout(timeoutMs) });
    return new Promise<IncomingMessage>((resolve, reject) => call.on('response', resolve).on('error', reject).end('{}')).then(json);
  }

  async function nameOf(id: string): Promise<string> {
    if (!names.has(id)) {
      // Served from the member's own data, so this works without a quorum.
      const { members } = membersSchema.parse(await post('/v3/cluster/member/list'));
      names = new Map(members.map((member) => [member.ID, member.name ?? '']));
    }
    return names.get(id) ?? id;
  }

  async function status(): Promise<MemberStatus> {
    try {
      const { header, leader, raftTerm, isLearner, errors } = statusSchema.parse(await post('/v3/maintenance/status'));
      own = await nameOf(header.member_id);
      const term = raftTerm ?? header.raft_term ?? 0;
      const learner = isLearner === true;
      const led = leader !== undefined && leader !== '0';
      const state = learner ? 'learner' : led && (errors ?? []).length === 0 ? 'healthy' : 'unhealthy';
      return { member: own, state, answers: true, term, ...(led ? { leader: await nameOf(leader) } : {}) };
    } catch {
      if (own === '') {
        agent?.destroy();
        agent = undefined;
      }
      return { member: own, state: 'unhealthy', answers: false, term: 0 };
    }
  }

  return { status, close: () => agent?.destroy() };
}
