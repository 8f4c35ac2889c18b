/** A client on a worker that writes through the endpoint five times a second, each time as a new kubectl would. */

import { expect } from 'vitest';
import { outputOf } from '../on-lab.ts';

/** As the kubelet, whose files follow a rotation; it may write events. `direct`: control-plane nodes to use instead. */
export async function withoutFailure(lab: string, direct: readonly string[], work: () => Promise<unknown>): Promise<void> {
  const pem = '/var/lib/kubelet/pki/kubelet-client-current.pem';
  const server = direct[0] ? `https://192.0.2.1${direct[0][1]}:6443` : "$(sed -n 's/^ *server: //p' /etc/kubernetes/kubelet.conf)";
  const write = `curl -s -m 10 -o /dev/null -w '%{http_code}' --cacert /etc/kubernetes/pki/ca.crt --cert /run/writer.pem -X PATCH -H 'Content-Type: application/merge-patch+json' -d "{\\"metadata\\":{\\"labels\\":{\\"n\\":\\"n$(date +%s%N)\\"}}}" "${server}/api/v1/namespaces/default/events/writer"`;
  const event = { apiVersion: 'v1', kind: 'Event', metadata: { name: 'writer' }, involvedObject: { kind: 'Node', name: 'w1' } };
  await outputOf(lab, 'm1', `echo '${JSON.stringify(event)}' | kubectl --kubeconfig /etc/kubernetes/admin.conf apply --server-side -f -`);
  const loop = `while :; do cp ${pem} /run/writer.new && mv /run/writer.new /run/writer.pem; echo "$(date +%T) $(${write})"; sleep 0.2; done > /run/writer.log`;
  await outputOf(
    lab,
    'w1',
    `cat > /run/writer.sh <<'END'\n${loop}\nEND\nsystemd-run -q --collect -u writer -p RuntimeMaxSec=1h sh /run/writer.sh`,
  );
  try {
    await work();
  } finally {
    await outputOf(lab, 'w1', 'systemctl stop writer');
  }
  const answers = (await outputOf(lab, 'w1', 'cat /run/writer.log')).split('\n').slice(0, -1);
  expect(answers.length).toBeGreaterThan(10);
  expect(answers.filter((line) => !line.endsWith(' 200'))).toEqual([]);
}
