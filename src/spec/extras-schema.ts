/** The schemas of spec.proxy, spec.files and spec.hooks. */

import * as z from 'zod';
import { roleWords } from '../model/host-extras.ts';
import { listOf } from '../model/json.ts';
import type { Draft, DraftHost } from './draft.ts';
import { type Finding, formatPath, type Meaning, type Path } from './finding.ts';
import { record } from './record.ts';
import { login } from './registry-schema.ts';
import { expects, integer, list, map, orNone, path, text } from './schema-values.ts';

const urlText = 'a URL such as http://proxy.example.org:3128; a user and a password belong in login';

const proxyOptions = z.strictObject(
  {
    url: text(urlText, /^https?:\/\/[A-Za-z0-9][\w.-]*(:[1-9]\d{0,4})?\/?$/)
      .refine((url) => URL.canParse(url), expects(urlText))
      .describe('The proxy, for HTTP and HTTPS.'),
    login: login.optional().describe('Credentials. Hosts keep them in a file that only root can read.'),
    noProxy: z
      .array(
        text('one domain, address or subnet, such as .example.org or 10.0.0.0/8', /^(\*?\.)?\w[\w.-]*(:\d+|\/([12]?\d|3[0-2]))?$/),
        list,
      )
      .max(500, expects('at most 500 entries'))
      .optional()
      .describe('Reached directly, beside the names and networks of the cluster and the /24 of each host.'),
    caFile: path().optional().describe('CA certificate of a proxy that inspects TLS, a file on this computer.'),
  },
  map('a map with url'),
);

export const proxy = orNone(proxyOptions, 'a map with url')
  .optional()
  .describe('HTTP proxy through which containerd pulls images; none removes it. Kubernetes and pods do not get it.');

const hosts = z
  .array(text('a role or the name of a host', /^[a-z0-9][a-z0-9.-]*$/), expects('a list such as [worker, m1]'))
  .min(1, expects('at least one role or host'))
  .optional()
  .describe('Roles, names and addresses. Default: all hosts. Hooks run only on nodes.');

/** trivet and kubeadm write there, or it does not last. */
const reserved = new RegExp(
  [
    '^/(dev|proc|run|sys|var/run|etc/kubernetes|opt/trivet|var/lib/(etcd|containerd|kubelet(?!/(seccomp/|config.json$))))(/|$)',
    '^/etc/(hosts|crictl.yaml|containerd/config.toml|keepalived/keepalived.conf)$',
    '^/etc/systemd/system/(containerd.service|kubelet.service(.d/10-kubeadm.conf)?)$',
    '^/usr/local/bin/(kube(adm|ctl|let)|etcd(ctl|utl)?|containerd|ctr|crictl|runc)$',
    '^/(etc|usr|var)/(.*[/-])?trivet',
  ].join('|'),
);

const logins = /^\/etc\/(passwd|shadow|group|sudoers)$|\/\.ssh\/authorized_keys$/;

const file = z.strictObject(
  {
    path: text('the absolute path of a file, such as /etc/multipath.conf', /^(?!.*\/\.{1,2}(\/|$))(\/[^\s\p{Cc}/\\]+)+$/u)
      .refine((given) => !reserved.test(given), expects('a lasting path that trivet and Kubernetes do not write themselves'))
      .refine((given) => !logins.test(given), expects('another path: a mistake in this file would lock trivet out of every host'))
      .describe('On the host. A file that is there is kept, and trivet reset puts it back.'),
    source: path().describe('The file on this computer, relative to the cluster file. It is copied unchanged.'),
    mode: text('octal digits in quotes, such as "0644"', /^0?[0-7]{3}$/)
      .default('0600')
      .describe('Permissions, in quotes. The owner is root.'),
    hosts,
  },
  map('a map with path and source'),
);

export const files = z
  .array(file, list)
  .max(200, expects('at most 200 files'))
  .optional()
  .describe('Your own files, which every new host gets before anything else, and which trivet up keeps up to date.');

const hook = z.strictObject(
  {
    run: text('a command of at most 1000 characters; a longer script belongs in spec.files', /^(?=\s*\S)[\P{Cc}\t\n]{1,1000}$/u).describe(
      'For bash -eo pipefail, with TRIVET_HOST and TRIVET_ROLES. The plan shows it, so keep passwords in files.',
    ),
    hosts,
    timeoutSeconds: integer('a number of seconds, 1–7200', 1, 7200).optional().describe('How long it may run. Default: 600.'),
  },
  map('a map with run'),
);

const event = (when: string) =>
  z.array(hook, expects('a list such as [{run: COMMAND}]')).max(10, expects('at most 10 hooks')).optional().describe(when);

export const hooks = z
  .strictObject(
    {
      beforeJoin: event('On a new node, after spec.files and before anything is installed.'),
      beforeDrain: event('Before reboot, maintenance, upgrade, remove or replace cordon the node.'),
      afterUncordon: event('Once the node accepts pods again.'),
    },
    map(),
  )
  .optional()
  .describe('Commands that run as root on the nodes. One that fails stops the operation, and may run again when that is repeated.');

const roles = ['master', 'worker', 'etcd', 'lb'];
const wordsOf = ({ name, address, internalAddress, isMaster, isWorker, isEtcd, isBalancer }: DraftHost): readonly unknown[] => [
  name?.value,
  address?.value.text,
  internalAddress?.value.text,
  ...roles.filter((_, index) => [isMaster, isWorker, isEtcd, isBalancer][index]).flatMap(roleWords),
];

/** An unknown name is only a warning: trivet remove leaves such names behind. */
export function extrasFindings(data: unknown, draft: Draft): Meaning {
  const spec = record(record(data).spec);
  const entries = (items: unknown, ...keys: Path) =>
    listOf(items)
      .slice(0, 200)
      .map((item, index) => ({ at: ['spec', ...keys, index], target: record(item).path, words: listOf(record(item).hosts) }));
  const copied = entries(spec.files, 'files');
  const known = new Set([...roles.flatMap(roleWords), ...draft.listedHosts.flatMap(wordsOf)]);
  const warnings = [...copied, ...Object.entries(record(spec.hooks)).flatMap(([key, items]) => entries(items, 'hooks', key))].flatMap(
    ({ at, words }) =>
      words
        .filter((word) => !known.has(word))
        .map((word) => `${formatPath(at)}: ${JSON.stringify(word)} selects no host; write the name of one, or master, worker, etcd or lb`),
  );
  const gets = (host: DraftHost, words: readonly unknown[]) => words.length === 0 || wordsOf(host).some((one) => words.includes(one));
  const findings = copied.flatMap(({ at, target, words }, index): readonly Finding[] => {
    if (listOf(spec.registries).some((one) => String(target).startsWith(`/etc/containerd/certs.d/${record(one).host}/`)))
      return [{ path: [...at, 'path'], at: 'value', message: 'spec.registries writes this directory', expected: 'only one of the two' }];
    const overlaps = (other: unknown) => `${other}/`.startsWith(`${target}/`) || `${target}/`.startsWith(`${other}/`);
    const same = copied.slice(0, index).filter((other) => typeof target === 'string' && overlaps(other.target));
    const host = draft.hosts.find((one) => same.some((other) => gets(one, other.words) && gets(one, words)));
    const what = same.some((other) => other.target === target) ? 'this file twice' : 'a file and a directory of one name';
    return host ? [{ path: [...at, 'path'], at: 'value', message: `${host.label} gets ${what}`, expected: 'other hosts' }] : [];
  });
  return { findings, warnings };
}
