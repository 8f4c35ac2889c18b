/** Proves that pods, Services and DNS work on a cluster of m1, m2, m3 and w1. Leaves the DaemonSet and the Service hello. */

import { test } from 'vitest';
import { onHost, outputOf, until } from '../on-lab.ts';

const all = ['m1', 'm2', 'm3', 'w1'];
const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

export function networkSuite(lab: string): void {
  test('pods on different nodes reach each other at their own addresses, and DNS works', async () => {
    const manifest = Buffer.from(JSON.stringify(hello)).toString('base64');
    await outputOf(lab, 'm1', `echo ${manifest} | base64 -d | ${admin} apply -f -`);
    await until(
      'four pods of hello',
      90,
      async () => (await outputOf(lab, 'm1', `${admin} get daemonset hello -o jsonpath={.status.numberReady}`)) === '4',
    );
    const addresses = (await outputOf(lab, 'm1', `${admin} get pods -l app=hello -o jsonpath='{.items[*].status.podIP}'`)).split(' ');
    for (const machine of all) {
      for (const address of addresses) await answers(machine, `http://${address}:8080/`);
    }
    const clusterIp = await outputOf(lab, 'm1', `${admin} get service hello -o jsonpath={.spec.clusterIP}`);
    await answers('w1', `http://${clusterIp}/`);
    const dns = await outputOf(lab, 'm1', `${admin} -n kube-system get service kube-dns -o jsonpath={.spec.clusterIP}`);
    // A minimal host has no other resolver than perl: one UDP query for hello.default.svc.cluster.local.
    const resolve = `perl -MSocket -e 'socket(S,AF_INET,SOCK_DGRAM,17);my $n=join("",map{chr(length).$_}split/\\./,"hello.default.svc.cluster.local");send(S,pack("nnnnnn",7,256,1,0,0,0).$n."\\0".pack("nn",1,1),0,sockaddr_in(53,inet_aton("${dns}")));vec($r,fileno(S),1)=1;select($r,undef,undef,3) or exit 1;recv(S,$b,512,0);print join(".",unpack("C4",substr($b,-4)))'`;
    await until('CoreDNS answers', 60, async () => (await outputOf(lab, 'w1', resolve)) === clusterIp);
  });

  /** Whether a pod or a Service answers on the host. */
  async function answers(machine: string, url: string): Promise<void> {
    await until(`${url} answers on ${machine}`, 15, async () => (await onHost(lab, machine, `curl -sf -m 5 ${url}`)).code === 0);
  }
}

/** A pod on every node, and a Service for them. */
const labels = { app: 'hello' };
const hello = {
  apiVersion: 'v1',
  kind: 'List',
  items: [
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name: 'hello' },
      spec: {
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            tolerations: [{ operator: 'Exists' }],
            containers: [
              {
                name: 'hello',
                image: 'trivet.dev/hello:v1',
                readinessProbe: { httpGet: { path: '/healthz', port: 8080 }, periodSeconds: 1 },
              },
            ],
          },
        },
      },
    },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'hello' }, spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } },
  ],
};
