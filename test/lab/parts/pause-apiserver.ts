/** Pauses an apiserver, and proves that no connection to it is lost. */

import { expect } from 'vitest';
import { outputOf } from '../on-lab.ts';

/** The watch goes through the endpoint, which prefers the apiserver on the same host. curl fails if its connection breaks. */
export async function pauseApiserver(lab: string, host: string, seconds: number): Promise<void> {
  const script = `pem=/var/lib/kubelet/pki/kubelet-client-current.pem server=$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf)
since=$(date +%s) out=$(mktemp)
curl -sSfkN --cert $pem "$server/api/v1/services?watch=1&timeoutSeconds=${Math.ceil(seconds) + 5}" > "$out" 2>&1 & watch=$!
until [ -s "$out" ]; do sleep 0.1; done
pid=$(pgrep -x kube-apiserver); kill -STOP $pid; sleep ${seconds}; kill -CONT $pid
wait $watch; echo "the watch ended with $?"; rm "$out"
journalctl -u trivet-care -o cat --since @$since | grep -oE 'cut [0-9]+ connections to [0-9.]+' || true`;
  expect(await outputOf(lab, host, script)).toBe('the watch ended with 0');
}
