/** Pauses an apiserver, and proves that no connection to it is lost. */

import { expect } from 'vitest';
import { outputOf } from '../on-lab.ts';

/** The watches go through the endpoint, which prefers the apiserver on the same host, or spreads them. curl fails if a connection breaks. */
export async function pauseApiserver(lab: string, host: string, seconds: number): Promise<void> {
  const script = `pem=/var/lib/kubelet/pki/kubelet-client-current.pem server=$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf)
since=$(date +%s) out=$(mktemp -d) watches=
for one in 1 2 3 4 5 6; do
  curl -sSfkN --cert $pem "$server/api/v1/services?watch=1&timeoutSeconds=${Math.ceil(seconds) + 6}" > "$out/$one" 2>&1 & watches="$watches $!"
  until [ -s "$out/$one" ]; do sleep 0.05; done
done
pid=$(pgrep -x kube-apiserver); kill -STOP $pid; sleep ${seconds}; kill -CONT $pid
for watch in $watches; do wait $watch; printf '%s ' $?; done; rm -r "$out"
journalctl -u trivet-care -o cat --since @$since | grep -oE 'cut [0-9]+ connections to [0-9.]+' || true`;
  expect(await outputOf(lab, host, script)).toBe('0 0 0 0 0 0');
}
