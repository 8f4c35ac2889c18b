/** spec.proxy: the environment of containerd, and a check that the proxy serves the nodes. */

import { hash } from 'node:crypto';
import { hostScript } from '../../local/host-script.ts';
import type { Check, Problem } from '../../model/check.ts';
import { type Cluster, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import { Secret } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import { fileStep } from '../steps.ts';

const directory = '/etc/containerd/trivet-proxy';
/** Every user can read an Environment= of a unit. */
export const proxyPath = `${directory}/environment`;

/** Lines of NAME=VALUE; empty without a proxy. CNI plugins inherit them, and must reach the API directly. */
export function proxyEnvironment({ proxy, extras, network, endpoint, hosts }: Cluster): Secret {
  if (proxy === undefined) return new Secret('');
  const [, user, password] = /^(.*?):(.*)$/s.exec(extras?.proxyLogin?.reveal() ?? '') ?? [];
  const escaped = (text = '') => encodeURIComponent(text).replaceAll(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  const url = proxy.url.replace('//', user === undefined ? '//' : `//${escaped(user)}:${escaped(password)}@`);
  // By subnet, so that a join restarts no containerd.
  const subnets = hosts.map(({ internalAddress }) => internalAddress.replace(/\d+$/, '0/24')).sort();
  const own = ['localhost', '127.0.0.0/8', '.svc', `.${network.dnsDomain}`, network.podSubnet, network.serviceSubnet];
  const direct = [...new Set([...own, endpoint.domain, endpoint.address, ...subnets, ...(proxy.noProxy ?? [])])].join();
  const lines = Object.entries({ http_proxy: url, https_proxy: url, no_proxy: direct }).map(
    ([name, value]) => `${name}=${value}\n${name.toUpperCase()}=${value}\n`,
  );
  return new Secret(`${lines.join('')}${proxy.caFile ? `SSL_CERT_DIR=${directory}/ca:/etc/ssl/certs:/etc/pki/tls/certs\n` : ''}`);
}

/** `had`: the host has settings from an earlier run. */
export function proxySteps(cluster: Cluster, host: Host, had: boolean): readonly Step[] {
  const { proxy, extras } = cluster;
  if (extras === undefined || (proxy === undefined && !had)) return [];
  const write = (id: string, path: string, content: string | Secret, title?: string) =>
    fileStep(host, `runtime/${id}`, path, content, {
      title,
      mode: content instanceof Secret ? 0o600 : 0o644,
      restarts: 'containerd.service',
    });
  const unit = `# Written by trivet.\n[Service]\nEnvironmentFile=-${proxyPath}\n`;
  return [
    ...(extras.proxyCa === undefined ? [] : [write('proxy-ca', `${directory}/ca/ca.crt`, extras.proxyCa)]),
    write('proxy', proxyPath, proxyEnvironment(cluster), `let containerd pull ${proxy ? `through ${proxy.url}` : 'without a proxy'}`),
    write('proxy-unit', '/etc/systemd/system/containerd.service.d/20-trivet-proxy.conf', unit),
  ];
}

const proxyDigest: Fact<string> = { name: 'proxy-digest', argv: ['sha256sum', proxyPath], secret: true, parse: ({ stdout }) => stdout };

/** Only for nodes whose settings change, so that a proxy that is down holds up no repair. */
export const proxyServes: Check = {
  name: 'proxy',
  run: async ({ cluster, hosts, read }) => {
    const { proxy, extras, kubernetes } = cluster;
    if (proxy === undefined || extras === undefined || kubernetes.ignorePreflightErrors.some((name) => /^(proxy|all)$/i.test(name)))
      return [];
    const wanted = hash('sha256', proxyEnvironment(cluster).reveal());
    const problems: Problem[] = [];
    const probe = async (host: Host): Promise<void> => {
      if (host.adopted || (await read(host, proxyDigest)).startsWith(wanted)) return;
      const found = judgeAnswer(proxy.url, await read(host, answerOf(new URL(proxy.url), extras.proxyLogin)));
      if (found !== undefined) problems.push({ ...found, check: 'proxy', host: host.name });
    };
    // One first: many logins with a wrong password lock the account.
    const [first, ...others] = nodes({ ...cluster, hosts });
    if (first !== undefined) await probe(first);
    if (!problems.some(({ severity }) => severity === 'error')) await Promise.all(others.map(probe));
    return problems;
  },
};

const target = 'registry.k8s.io:443';

function answerOf({ hostname, port, protocol }: URL, login: Secret | undefined): Fact<string> {
  const header = login === undefined ? '' : `Proxy-Authorization: Basic ${Buffer.from(login.reveal()).toString('base64')}\r\n`;
  const isPlain = protocol === 'http:';
  return {
    name: 'proxy-answer',
    argv: [
      'timeout',
      '15',
      'bash',
      '-c',
      hostScript('components/containerd/try-proxy.sh'),
      'try-proxy',
      hostname,
      port || (isPlain ? '80' : '443'),
    ],
    stdin: new Secret(isPlain ? `CONNECT ${target} HTTP/1.1\r\nHost: ${target}\r\n${header}\r\n` : ''),
    slow: true,
    parse: ({ stdout }) => stdout.replace(/\n.*/s, '').replaceAll(/^try-proxy.*: |\p{Cc}/gu, ''),
  };
}

/** A proxy may admit other registries only. */
function judgeAnswer(url: string, answer: string): Pick<Problem, 'severity' | 'message' | 'remedy'> | undefined {
  const [, status] = /^HTTP\/\S+ (\d{3})/.exec(answer) ?? [];
  if (answer === 'open' || status === '200') return undefined;
  const otherwise = 'to go on anyway, add Proxy to spec.kubernetes.ignorePreflightErrors';
  if (status === '407' || status === '401')
    return {
      severity: 'error',
      message: `the proxy ${url} refuses the login (${answer})`,
      remedy: `correct spec.proxy.login; ${otherwise}`,
    };
  if (status !== undefined)
    return { severity: 'warning', message: `the proxy ${url} does not connect to ${target} (${answer})`, remedy: '' };
  const message = `the proxy ${url} cannot be used: ${answer || 'no answer'}`;
  return { severity: 'error', message, remedy: `correct spec.proxy.url, or the firewall; ${otherwise}` };
}
