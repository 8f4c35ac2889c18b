/** The add-ons: known names, keys that go together, and addresses that nothing else has. */

import { namedAddons } from '../addons/named-addons.ts';
import { kindOf } from '../model/addon.ts';
import { didYouMean } from '../model/did-you-mean.ts';
import { isHostAddress, parseIpv4, parseSubnet } from '../model/ipv4.ts';
import { listOf } from '../model/json.ts';
import type { Draft } from './draft.ts';
import { describeValue, type Finding, type Path } from './finding.ts';
import { record } from './record.ts';
import { labelPattern } from './schema-values.ts';

type Entry = Readonly<Record<string, unknown>>;

const ownKeys = {
  manifests: ['manifests', 'namespace'],
  chart: ['chart', 'repository', 'version', 'namespace', 'values', 'valuesFiles', 'apiVersions'],
};
const specialKeys = new Set([...Object.values(ownKeys).flat(), ...namedAddons.flatMap(({ options = {} }) => Object.keys(options))]);

const finding = (path: Path, message: string, expected = ''): Finding => ({ path, at: 'value', message, expected });

export function addonFindings(data: unknown, draft: Draft): readonly Finding[] {
  const spec = record(record(data).spec);
  const entries = listOf(spec.addons).map((item): Entry => (typeof item === 'string' ? { name: item } : record(item)));
  const pods = record(record(spec.network).cni).addon;
  const network = pods === undefined ? -1 : entries.findIndex(({ name, state }) => name === pods && state !== 'absent');
  const each = entries.slice(0, 100).flatMap((entry, index) => {
    const [path, { name }] = [['spec', 'addons', index], entry];
    if (typeof name !== 'string' || !labelPattern.test(name)) return [];
    if (entries.findIndex((other) => other.name === name) < index) return [finding(path, `${name} is listed twice`, 'each name once')];
    if (entry.state === 'absent') return [];
    if (kindOf(entry) === 'named' && index <= network)
      return [finding(path, `${name} needs a pod network`, `${pods} before it, with chart or manifests`)];
    if (name === 'metrics-server' && kindOf(entry) === 'named' && record(draft.kubeadm.kubeletConfiguration).serverTLSBootstrap === false)
      return [
        finding(path, 'metrics-server cannot verify kubelets with serverTLSBootstrap: false', 'a kubeletConfiguration without that key'),
      ];
    return [
      ...keyFindings(name, entry, path),
      ...addressFindings(listOf(entry.addresses), [...path, 'addresses'], draft),
      ...poolFindings(entry, entries.slice(0, index), path),
    ];
  });
  if (typeof pods !== 'string' || network >= 0) return each;
  return [
    ...each,
    finding(['spec', 'network', 'cni', 'addon'], `the pod network ${pods} is not in spec.addons`, 'the name of an entry there'),
  ];
}

function keyFindings(name: string, entry: Entry, path: Path): readonly Finding[] {
  const kind = kindOf(entry);
  const definition = kind === 'named' ? namedAddons.find((one) => one.name === name) : undefined;
  if (kind === 'named' && definition === undefined) {
    const names = namedAddons.map((one) => one.name);
    const suggestion = /^(prometheus|alertmanager|grafana)$/.test(name) ? 'monitoring' : didYouMean(name, names);
    const expected = `one of ${names.join(', ')}; or your own, with manifests or chart`;
    return [{ ...finding(path, `unknown add-on ${describeValue(name)}`, expected), ...(suggestion && { suggestion }) }];
  }
  const allowed =
    kind === 'named' ? [...Object.keys(definition?.options ?? {}), ...(definition?.secret ? ['valuesFiles'] : [])] : ownKeys[kind];
  const isRemote = kind === 'chart' && ('repository' in entry || 'version' in entry);
  const isOci = String(entry.chart).startsWith('oci://') && !String(entry.chart).includes('@') && !('repository' in entry);
  const what = kind === 'named' ? name : `an add-on with ${kind}`;
  const urls = ['chart', 'manifests'].filter((key) => !isOci && [entry[key]].flat().some((value) => /^\w+:\/\//.test(String(value))));
  return [
    ...Object.keys(entry)
      .filter((key) => specialKeys.has(key) && !allowed.includes(key))
      .map(
        (key): Finding => ({
          ...finding([...path, key], `${what} has no ${key}`, `one of ${[...allowed, 'images', 'timeoutSeconds'].join(', ')}`),
          at: 'key',
        }),
      ),
    ...(definition?.required ?? (isOci ? ['version'] : isRemote ? ['repository', 'version'] : []))
      .filter((key) => !(key in entry))
      .map((key) => finding(path, `${name} needs ${key}; see trivet explain spec.addons.${key}`)),
    ...imageFindings(entry.image, Object.keys(definition?.images ?? {}), [...path, 'image']),
    ...urls.map((key) =>
      finding(
        [...path, key],
        'a URL is not read',
        `a file that you have downloaded${key === 'chart' ? '; or a name, with repository and version' : ''}`,
      ),
    ),
  ];
}

function imageFindings(image: unknown, keys: readonly string[], path: Path): readonly Finding[] {
  if (typeof image === 'string' && /^v?\d+\.[^/:]*$/.test(image))
    return [finding(path, `${image} is only a tag`, `the whole name, such as example.org/NAME:${image}`)];
  return Object.keys(record(image))
    .filter((key) => keys.length > 0 && !keys.includes(key))
    .map((key) => ({ ...finding([...path, key], 'it has no such image', `${keys.join(', ')}; or image: NAME:TAG`), at: 'key' }));
}

interface Range {
  readonly first: number;
  readonly last: number;
}

/** FIRST-LAST, a subnet, or one address. */
function parseRange(text: string): Range | undefined {
  if (text.includes('/')) return parseSubnet(text);
  const ends = text.split('-').map(parseIpv4);
  const [first, last] = [ends[0], ends.at(-1)];
  return first === undefined || last === undefined || first > last || ends.length > 2 ? undefined : { first, last };
}

/** Without a pool that has it, a Service would wait for its address for ever. */
function poolFindings({ address }: Entry, earlier: readonly Entry[], path: Path): readonly Finding[] {
  const number = typeof address === 'string' ? parseIpv4(address) : undefined;
  const metallb = earlier.find(({ name, state }) => name === 'metallb' && state !== 'absent');
  if (number === undefined || (metallb !== undefined && kindOf(metallb) !== 'named')) return [];
  if (metallb === undefined)
    return [
      finding(
        [...path, 'address'],
        'an address needs the add-on metallb',
        'metallb earlier in the list: trivet addon add metallb --addresses FIRST-LAST',
      ),
    ];
  const pools = listOf(metallb.addresses).flatMap((text) => parseRange(String(text).replaceAll(' ', '')) ?? []);
  if (!/\.(0|255)$/.test(String(address)) && pools.some(({ first, last }) => first <= number && number <= last)) return [];
  return [finding([...path, 'address'], `metallb does not hand out ${address}`, 'one of the addresses of the add-on metallb')];
}

function addressFindings(texts: readonly unknown[], path: Path, draft: Draft): readonly Finding[] {
  const single = (what: string, placed: Draft['endpoint']) =>
    placed === undefined ? [] : [{ what: `${what} (${placed.value.text})`, first: placed.value.number, last: placed.value.number }];
  const taken: (Range & { readonly what: string })[] = [
    ...draft.hosts.flatMap(({ label, address, internalAddress }) => [...single(label, address), ...single(label, internalAddress)]),
    ...single('the endpoint', draft.endpoint),
    ...[draft.podSubnet, draft.serviceSubnet].flatMap((subnet) =>
      subnet ? [{ ...subnet.value, what: `${subnet.path.at(-1)} ${subnet.value.text}` }] : [],
    ),
  ];
  return texts.flatMap((text, index) => {
    if (typeof text !== 'string') return [];
    const range = parseRange(text.replaceAll(' ', ''));
    if (range === undefined || !isHostAddress(range.first) || !isHostAddress(range.last))
      return [
        finding(
          [...path, index],
          `${describeValue(text)} is not valid`,
          'IPv4 addresses such as 192.0.2.240/29 or 192.0.2.240-192.0.2.250, the lower one first',
        ),
      ];
    const shared = new Set(taken.filter(({ first, last }) => first <= range.last && range.first <= last).map(({ what }) => what));
    taken.push({ ...range, what: text });
    return shared.size === 0
      ? []
      : [finding([...path, index], `${text} overlaps ${[...shared].slice(0, 6).join(', ')}`, 'addresses that nothing else uses')];
  });
}
