/** Clients that find the API as Kubernetes does, on the hosts of a lab: by kubeconfigs, from pods, and by an address. */

import type { Lab } from '../../../src/lab/lab-file.ts';
import { quote } from '../../../src/model/quote.ts';
import { outputOf, until } from '../on-lab.ts';

export interface NamedClient {
  readonly name: string;
  readonly host: string;
  /** A shell command that prints the HTTP status. `service`: the address of the Service kubernetes. */
  readonly request: (service: string) => string;
  /** Between two requests. Default: 0.1. */
  readonly pauseSeconds?: number;
}

export interface NamedClients {
  /** Returns the number of requests and the failed ones since the last call, by client. */
  readonly take: () => Promise<Readonly<Record<string, { readonly requests: number; readonly failed: readonly string[] }>>>;
  readonly stop: () => Promise<void>;
}

const directory = '/run/named-clients';
const pem = '/var/lib/kubelet/pki/kubelet-client-current.pem';

/** A new connection for each request. Each line of the log: when it began, how many milliseconds it took, curl's exit code, the status. */
function loop({ name, pauseSeconds = 0.1 }: NamedClient, request: string): string {
  return `mkdir -p ${directory}
while :; do
  began=$(date +%s%3N)
  code=$(${request})
  echo "$began $(($(date +%s%3N) - began)) $code" >> ${directory}/${name}
  sleep ${pauseSeconds}
done`;
}

const curl = `curl -s --noproxy '*' -o /dev/null --max-time 5 --cacert /etc/kubernetes/pki/ca.crt --cert ${pem} --key ${pem} -w '%{exitcode} %{http_code}'`;

/** The kubeconfig is read again for each request, as by a program that has just started. */
const byKubeconfig = (file: string) => () => `${curl} "$(sed -n 's/^ *server: *//p' ${file})/version"`;

export const kubeletOn = (host: string): NamedClient => ({
  name: `kubelet-${host}`,
  host,
  request: byKubeconfig('/etc/kubernetes/kubelet.conf'),
});

/** `host`: a control-plane node. */
export const adminOn = (host: string): NamedClient => ({
  name: `admin-${host}`,
  host,
  request: byKubeconfig('/etc/kubernetes/admin.conf'),
});

/** In the network namespace of any pod on the host: it needs one with a network of its own. */
export const podOn = (host: string): NamedClient => ({
  name: `pod-${host}`,
  host,
  request: (service) =>
    `for p in /proc/[0-9]*; do read -r comm < $p/comm && [ "$comm" = pause ] && ! [ $p/ns/net -ef /proc/1/ns/net ] && [ -e $p/ns/net ] && break; done 2> /dev/null; nsenter --net=$p/ns/net ${curl} --connect-to kubernetes:443:${service}:443 https://kubernetes/version`,
});

/** With a fixed address, as in a kubeconfig that nobody changes. */
export const addressOn = (host: string, address: string): NamedClient => ({
  name: `address-${host}`,
  host,
  request: () => `${curl} https://${address}:6443/version`,
});

/** Returns the failed requests of these clients during the work, and prints how many each has sent. */
export async function failuresDuring(
  lab: Lab,
  what: string,
  clients: readonly NamedClient[],
  work: () => Promise<unknown>,
): Promise<readonly string[]> {
  const named = await startNamedClients(lab, clients);
  try {
    await work();
    const taken = Object.entries(await named.take());
    const counts = taken.map(([client, { requests, failed }]) => `${client} ${failed.length} of ${requests}`);
    const failures = taken.flatMap(([client, { failed }]) => failed.map((line) => `${client}: ${line}`));
    console.log([`${what}: failed requests: ${counts.join(', ')}`, ...failures.slice(0, 10)].join('\n  '));
    return failures;
  } finally {
    await named.stop();
  }
}

export async function startNamedClients(lab: Lab, clients: readonly NamedClient[]): Promise<NamedClients> {
  const service = await outputOf(
    lab.name,
    'm1',
    "kubectl --kubeconfig /etc/kubernetes/admin.conf get service kubernetes -o 'jsonpath={.spec.clusterIP}'",
  );
  // systemd may still know the units of clients that have just ended.
  const run = Date.now();
  for (const client of clients) {
    const { name, host, request } = client;
    // From a file: systemd replaces variables in a command line.
    const file = `/run/named-client-${run}-${name}.sh`;
    await outputOf(
      lab.name,
      host,
      `printf %s ${quote([loop(client, request(service))])} > ${file} && systemd-run --quiet --collect --property RuntimeMaxSec=2h --unit named-client-${run}-${name} sh ${file}`,
    );
  }
  const take: NamedClients['take'] = async () =>
    Object.fromEntries(
      await Promise.all(
        clients.map(async ({ name, host }) => {
          // Without a request since the last time, there is no file.
          const text = await outputOf(lab.name, host, `cd ${directory} && touch ${name} && mv ${name} ${name}.taken && cat ${name}.taken`);
          const requests = text.split('\n').filter((line) => line !== '');
          return [name, { requests: requests.length, failed: requests.filter((line) => !/ 200$/.test(line)) }] as const;
        }),
      ),
    );
  await until(
    'all named clients are served',
    60,
    async () => {
      const taken = await take();
      if (Object.values(taken).every(({ requests, failed }) => requests > 3 && failed.length === 0)) return true;
      throw new Error(JSON.stringify(taken).slice(0, 1000));
    },
    3000,
  );
  return {
    take,
    stop: async () => {
      await Promise.all(
        clients.map(({ name, host }) => outputOf(lab.name, host, `systemctl stop named-client-${run}-${name}; rm -rf ${directory}`)),
      );
    },
  };
}
