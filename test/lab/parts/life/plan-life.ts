/** Picks the steps of a cluster's life from a seed. The choice depends on nothing that happens, so a life can be resumed at any step. */

import { seededRandom } from '../../../parts/seeded-random.ts';

interface State {
  /** The host that is off, or in maintenance. */
  readonly off?: string | undefined;
  readonly away?: string | undefined;
  readonly hasW2: boolean;
  readonly hasVip: boolean;
  readonly isUpgraded: boolean;
  readonly hasAddon: boolean;
  /** The life has made a backup, and has forbidden no traffic since. */
  readonly hasBackup: boolean;
}

export interface LifeStep {
  readonly kind: 'command' | 'fault' | 'user';
  /** Its key in steps.ts. */
  readonly name: string;
  readonly host: string;
  /** A host is missing, so a command may be refused. */
  readonly absent: string | undefined;
  /** The command is killed after so many events of its steps. Another one follows before it is repeated. */
  readonly interruption?: { readonly events: number; readonly other: string };
}

interface Choice {
  readonly kind: LifeStep['kind'];
  readonly hosts?: (state: State) => readonly string[];
  /** Default: if no host is missing. */
  readonly when?: (state: State) => boolean;
  readonly leaves?: (state: State, host: string) => Partial<State>;
  /** The command that takes it back after an interruption. */
  readonly back?: string;
}

const masters = ['m1', 'm2', 'm3'];
const anyHost = ({ hasW2 }: State) => [...masters, 'w1', ...(hasW2 ? ['w2'] : [])];
const isComplete = ({ off, away }: State) => off === undefined && away === undefined;
const also = (holds: (state: State) => boolean) => (state: State) => isComplete(state) && holds(state);
const always = () => true;

const choices: Readonly<Record<string, Choice>> = {
  up: { kind: 'command', when: always },
  'doctor --fix': { kind: 'command', when: always },
  'certs renew': { kind: 'command', when: always },
  'etcd defrag': { kind: 'command', when: always },
  'secrets rotate': { kind: 'command', when: always },
  'certs rotate': { kind: 'command', back: 'certs rotate --rollback' },
  'doctor --production': { kind: 'user' },
  'backup now': { kind: 'command', leaves: () => ({ hasBackup: true }) },
  'change the apiserver': { kind: 'command' },
  'change the kubelet': { kind: 'command' },
  'change an add-on': { kind: 'command', leaves: () => ({ hasAddon: true }) },
  'addon remove': { kind: 'command', when: also(({ hasAddon }) => hasAddon), leaves: () => ({ hasAddon: false }) },
  reboot: { kind: 'command', hosts: anyHost },
  'maintenance start': { kind: 'command', hosts: anyHost, leaves: (_, away) => ({ away }) },
  'maintenance end': {
    kind: 'command',
    hosts: ({ away = '' }) => [away],
    when: ({ away }) => away !== undefined,
    leaves: () => ({ away: undefined }),
  },
  'stop and start': { kind: 'fault' },
  join: { kind: 'command', when: also(({ hasW2 }) => !hasW2), leaves: () => ({ hasW2: true }) },
  remove: { kind: 'command', when: also(({ hasW2 }) => hasW2), leaves: () => ({ hasW2: false }) },
  replace: { kind: 'command', hosts: () => masters },
  'clean and join': { kind: 'command', hosts: (state) => anyHost(state).filter((host) => host !== 'w1') },
  'renumber and back': { kind: 'command', hosts: (state) => anyHost(state).filter((host) => host !== 'w1') },
  'move to a VIP': { kind: 'command', when: also(({ hasVip }) => !hasVip), leaves: () => ({ hasVip: true }), back: 'endpoint rollback' },
  'move to local-care': {
    kind: 'command',
    when: also(({ hasVip }) => hasVip),
    leaves: () => ({ hasVip: false }),
    back: 'endpoint rollback',
  },
  upgrade: {
    kind: 'command',
    when: also(({ isUpgraded }) => !isUpgraded),
    leaves: () => ({ isUpgraded: true }),
    back: 'upgrade --rollback',
  },
  restore: { kind: 'command', when: also(({ hasBackup }) => hasBackup), back: 'restore --abandon' },
  'reset and restore': { kind: 'fault', leaves: () => ({ hasBackup: true }) },
  'power off': { kind: 'fault', hosts: anyHost, leaves: (_, off) => ({ off }) },
  'power on': { kind: 'fault', hosts: ({ off = '' }) => [off], when: ({ off }) => off !== undefined, leaves: () => ({ off: undefined }) },
  'fence and power on': {
    kind: 'fault',
    hosts: ({ off = '' }) => [off],
    when: ({ off }) => off !== undefined,
    leaves: () => ({ off: undefined }),
  },
  drill: { kind: 'fault', hosts: anyHost },
  'power cut': { kind: 'fault' },
  'pause an apiserver': { kind: 'fault', hosts: () => masters, when: also(({ hasVip }) => !hasVip) },
  'reload a firewall': { kind: 'fault', hosts: anyHost },
  'lose the data of etcd': { kind: 'fault', hosts: () => masters },
  'hang a kubelet': { kind: 'fault', hosts: anyHost },
  'shut down and boot': { kind: 'fault', hosts: anyHost },
  'create objects': { kind: 'user' },
  'delete and bring back': { kind: 'user' },
  'grant and revoke': { kind: 'user' },
  'deny traffic': { kind: 'user', leaves: () => ({ hasBackup: false }) },
};

/** None of them changes the state. */
const afterInterruption = ['up', 'doctor --fix', 'certs renew', 'etcd defrag', 'secrets rotate', 'another backup'];

export function planLife(seed: number, count: number): readonly LifeStep[] {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  let state: State = { hasW2: true, hasVip: false, isUpgraded: false, hasAddon: false, hasBackup: false };
  return Array.from({ length: count }, (_, index) => {
    const possible = Object.entries(choices).filter(([, { when = isComplete }]) => when(state));
    // A missing host returns after two steps on average, and before the end.
    const returns = !isComplete(state) && (random() < 0.4 || index === count - 1);
    const [name, { kind, hosts, leaves, back }] = pick(returns ? possible.filter(([, { when }]) => when !== always) : possible);
    const host = pick(hosts?.(state) ?? ['']);
    const absent = state.off ?? state.away;
    const isInterrupted = kind === 'command' && absent === undefined && random() < 0.35;
    const interruption = isInterrupted && {
      events: 1 + Math.floor(random() ** 2 * 30),
      other: back !== undefined && random() < 0.5 ? back : pick(afterInterruption.filter((one) => one !== name)),
    };
    state = { ...state, ...leaves?.(state, host) };
    return { kind, name, host, absent, ...(interruption && { interruption }) };
  });
}

export function stepText({ name, host, absent, interruption }: LifeStep): string {
  const killed = interruption ? `, killed after ${interruption.events} events, then ${interruption.other}` : '';
  return `${name}${host && ` ${host}`}${absent === undefined || absent === host ? '' : ` without ${absent}`}${killed}`;
}

/** The reverse of stepText(). */
export function stepOfText(text: string): LifeStep {
  const [, name = '', host = '', without, events, other = ''] =
    /^(.+?)(?: ([mw]\d))?(?: without (\w+))?(?:, killed after (\d+) events, then (.+))?$/.exec(text.trim()) ?? [];
  const absent = without ?? (/^((fence and )?power on|maintenance end)$/.test(name) ? host : undefined);
  return { kind: choices[name]?.kind ?? 'command', name, host, absent, ...(events && { interruption: { events: Number(events), other } }) };
}
