/** The nft data plane: one nftables table, replaced atomically, which keeps working when the daemon stops. */

import { isDeepStrictEqual } from 'node:util';
import { Failure } from '../../../model/failure.ts';
import { type Address, addressText } from '../../address.ts';
import { openFlowCutter } from '../cut-flows.ts';
import type { Dataplane, DataplaneInput, Table } from '../dataplane.ts';
import { countEstablished } from '../flows.ts';
import { watchRoutes } from '../routing-table.ts';
import { isLoopback, nftFamily, serviceName } from '../service-names.ts';
import { ensureLinkWithAddress } from '../vip-address.ts';
import { chooseRoute, ensureRoute, type VipRoute } from '../vip-route.ts';
import { type NftSession, type NftSessionOptions, openNftSession } from './nft-session.ts';
import { expectedTable, readTable, type SeenTable } from './read-table.ts';
import { renderRules } from './render-rules.ts';
import { renderTransaction } from './transaction.ts';

/** Changes nothing until apply. */
export function openNft(input: DataplaneInput, options: NftSessionOptions = {}): Dataplane {
  const { service, log } = input;
  const fellBack = (why: string) => log('warn', `starting a new nft process for each change: ${why}`);
  const session = openNftSession({ fellBack, ...options });
  const cutter = openFlowCutter(input);
  const table = nftTable(session, service);
  const logged = new Set<string>();
  const routes = watchRoutes(service);
  let route: VipRoute | undefined;

  const applyRules = (wanted: Table) => {
    const mark = input.mode === 'link' ? 2 ** input.masqueradeBit : undefined;
    return table.make(renderRules({ service, table: wanted, nodeIp: input.mode === 'link' ? undefined : route?.nodeIp, mark }));
  };

  return {
    kind: 'nft',
    detail: `nft, table ${nftFamily(service)} ${serviceName(service)}`,
    apply: async (wanted, haste) => {
      warnOfLoopback(wanted, logged, input);
      if (haste === 'haste' && route !== undefined) return await applyRules(wanted);
      // The first table needs the node's own address; later ones are applied before the route is checked.
      const way = route === undefined ? await applyWay(wanted) : undefined;
      const rules = await applyRules(wanted);
      if (way !== undefined) return [...way, ...rules];
      const before = route?.nodeIp;
      const wayNow = await applyWay(wanted);
      return [...rules, ...wayNow, ...(route?.nodeIp === before ? [] : await applyRules(wanted))];
    },
    cut: async (backend) => {
      const name = addressText(backend);
      const flows = (await cutter.flows()).filter((flow) => addressText(flow.backend) === name);
      if (flows.length === 0) return 0;
      await cutter.endClients(flows);
      await cutter.forget(backend);
      return countEstablished(flows).get(name) ?? 0;
    },
    connections: async () => countEstablished(await cutter.flows()),
    close: () => session.close(),
  };

  async function applyWay({ targets }: Table): Promise<readonly string[]> {
    if (input.mode === 'link') return ensureLinkWithAddress(input);
    const backends = targets.map(({ address }) => address);
    if (!(await routes.isDue(backends.map(addressText).join()))) return [];
    // Without a backend the route stays as it is.
    if (backends.length > 0) {
      const found = await chooseRoute(backends, input.nodeIp);
      // Keep the route to other backends when only the local one is left.
      if (found.device !== 'lo' || route?.nodeIp !== found.nodeIp) route = found;
    }
    const changes = route === undefined ? [] : await ensureRoute(service, route);
    if (changes.length === 0) routes.confirm();
    return changes;
  }
}

interface NftTable {
  readonly make: (rules: ReturnType<typeof renderRules>) => Promise<readonly string[]>;
}

function nftTable(session: NftSession, service: Address): NftTable {
  const listing = `list table ${nftFamily(service)} ${serviceName(service)}`;
  // How this version of nft lists an expected table, if it differs from what was written.
  let shownAs: { readonly expected: SeenTable; readonly seen: SeenTable } | undefined;
  let written = false;

  return {
    make: async (rules) => {
      const expected = expectedTable(rules);
      const before = readTable((await session.send(listing)).listings[0]);
      const known = shownAs !== undefined && isDeepStrictEqual(shownAs.expected, expected) ? shownAs.seen : expected;
      if (before !== undefined && isDeepStrictEqual(before, known)) return [];
      const kept = before !== undefined && isDeepStrictEqual(before.frame, known.frame);
      const answer = await session.send(renderTransaction(rules, kept ? 'rules' : 'table'), listing);
      const after = readTable(answer.listings[0]);
      if (answer.errors !== '' || after === undefined)
        throw new Failure('CARE_DATAPLANE', `nft refused the table of ${addressText(service)}: ${answer.errors.split('\n')[0] ?? ''}`);
      const foreign = written && before === undefined ? 'the table was gone' : undefined;
      written = true;
      if (!isDeepStrictEqual(after, expected)) shownAs = { expected, seen: after };
      return [
        ...(foreign === undefined ? [] : [foreign]),
        `table ${rules.family} ${rules.table}: ${describe(rules)}`,
        ...removed(before, known),
      ];
    },
  };
}

function describe({ chains }: ReturnType<typeof renderRules>): string {
  const output = chains.find(({ name }) => name === 'output')?.rules.find(({ text }) => text.includes(' dnat '));
  const to = output?.text.slice(output.text.indexOf(' dnat ') + 1);
  return to ?? 'new connections are refused';
}

/** Foreign objects in the table. */
function removed(before: SeenTable | undefined, known: SeenTable): readonly string[] {
  return (before?.frame ?? []).filter((text) => !known.frame.includes(text)).map((text) => `removed an external object: ${text}`);
}

function warnOfLoopback({ targets }: Table, logged: Set<string>, { log }: DataplaneInput): void {
  for (const { address } of targets.filter((target) => isLoopback(target.address))) {
    const name = addressText(address);
    if (logged.has(name)) continue;
    logged.add(name);
    log('warn', `${name} can be reached through nft only by programs on this host, not from pods; use --backend proxy or ipvs for pods`);
  }
}
