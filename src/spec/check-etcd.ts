/** External etcd: an odd number of members, on hosts of role etcd or at the user's endpoints, which need client certificates. */

import type { Draft, DraftEtcd } from './draft.ts';
import { describeEndpoint } from './etcd-endpoint.ts';
import { oddCount } from './even-arithmetic.ts';
import { describeValue, type Finding, type Meaning, type Path } from './finding.ts';

const nothing: Meaning = { findings: [], warnings: [] };

export function etcdFindings(draft: Draft, allowEven: boolean): Meaning {
  const { etcd } = draft;
  if (etcd === undefined || etcd.topology === 'stacked') return nothing;
  return etcd.endpoints === undefined ? hosted(draft, etcd, allowEven) : userProvided(draft, etcd, allowEven);
}

function hosted(draft: Draft, etcd: DraftEtcd, allowEven: boolean): Meaning {
  const files = Object.entries(etcd.files).flatMap(([key, value]): readonly Finding[] =>
    value === undefined
      ? []
      : [
          {
            path: ['spec', 'etcd', key],
            at: 'key',
            message: 'without endpoints trivet creates the certificates itself',
            expected: 'also the endpoints of your etcd, or leave this out',
          },
        ],
  );
  const members = draft.hosts.filter((host) => host.isEtcd);
  if (!draft.rolesAreKnown) return { ...nothing, findings: files };
  if (members.length === 0) {
    // A file that names certificates means the user's own etcd; the missing endpoints are reported already.
    const expected = 'three hosts of role etcd (control-plane nodes can have it too), or the endpoints of your own etcd';
    const none: Finding = { path: etcd.path, at: 'value', message: 'no host has the role etcd', expected };
    return { ...nothing, findings: files.length === 0 ? [none] : files };
  }
  const counted = oddCount(members.length, 'etcd members', { path: members.at(-1)?.path ?? etcd.path, code: 'EVEN_ETCD' }, allowEven);
  return { ...counted, findings: [...files, ...counted.findings] };
}

function userProvided({ profile }: Draft, { endpoints, ...etcd }: DraftEtcd, allowEven: boolean): Meaning {
  const path = ['spec', 'etcd', 'endpoints'];
  const files = Object.entries(etcd.files).flatMap(([key, value]): readonly Finding[] => {
    if (value !== undefined) return [];
    return [{ path: ['spec', 'etcd', key], at: 'value', message: 'missing', expected: `the path of ${fileTexts.get(key)}` }];
  });
  if (!Array.isArray(endpoints)) return { ...nothing, findings: files };
  const texts: readonly unknown[] = endpoints;
  if (texts.length === 0) {
    const expected = 'a client URL for each member, such as https://192.0.2.31:2379; or leave it out and give hosts the role etcd';
    return { ...nothing, findings: [{ path, at: 'value', message: 'there are no endpoints', expected }, ...files] };
  }
  const wrong = texts.flatMap((text, index) => wrongEndpoint(text, texts.slice(0, index), [...path, index]));
  const timing =
    profile === 'good-lan' ? ['profile good-lan does not change your own etcd: its heartbeat and election timeout stay as they are.'] : [];
  // A malformed endpoint may be the one too many.
  const counted = wrong.length > 0 ? nothing : oddCount(texts.length, 'etcd endpoints', { path, code: 'EVEN_ETCD' }, allowEven);
  const quota: Finding = {
    path: ['spec', 'etcd', 'quota'],
    at: 'key',
    message: 'trivet never changes your own etcd',
    expected: 'set its --quota-backend-bytes, and leave this out',
  };
  return {
    findings: [...wrong, ...counted.findings, ...files, ...(etcd.quota === undefined ? [] : [quota])],
    warnings: [...counted.warnings, ...timing],
  };
}

const fileTexts: ReadonlyMap<string, string> = new Map([
  ['caFile', "your etcd's CA certificate"],
  ['certFile', 'a client certificate for your etcd'],
  ['keyFile', "the client certificate's private key"],
]);

function wrongEndpoint(text: unknown, before: readonly unknown[], path: Path): readonly Finding[] {
  // The schema reports these.
  if (typeof text !== 'string' || text === '') return [];
  const endpoint = describeEndpoint(text);
  if (endpoint.kind === 'wrong') {
    const { message = `${describeValue(text)} is not valid`, suggestion } = endpoint;
    const expected = 'a URL such as https://192.0.2.31:2379';
    return [{ path, at: 'value', message, expected, ...(suggestion === undefined ? {} : { suggestion }) }];
  }
  const same = before.findIndex((other) => {
    const known = typeof other === 'string' ? describeEndpoint(other) : undefined;
    return known?.kind === 'ok' && known.address === endpoint.address;
  });
  if (same === -1) return [];
  return [{ path, at: 'value', message: `${text} is already endpoint ${same + 1}`, expected: 'each member once' }];
}
