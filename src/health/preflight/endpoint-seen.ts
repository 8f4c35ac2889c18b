/** What new connections from a host to the endpoint reach: nothing, a refusal, or an apiserver with its certificate. */

import { lines, readSections, sections } from '../../components/host/sections.ts';
import type { Fact } from '../../model/fact.ts';

export interface EndpointSeen {
  /** refused: by the host at that address; silent: no answer within 5 s, or no route; unresolved: it is a name without an address. */
  readonly outcome: 'open' | 'refused' | 'silent' | 'unresolved';
  /** Attempted connections; 0 where the host has no curl. */
  readonly tries: number;
  /** How often each certificate was received, by its SHA-256. */
  readonly certificates: ReadonlyMap<string, number>;
}

/** Opens four new connections at a time. Certificates are returned, not verified. */
export function endpointSeen({
  address,
  port,
  tries,
}: {
  readonly address: string;
  readonly port: number;
  readonly tries: number;
}): Fact<EndpointSeen> {
  return {
    name: `endpoint-seen ${address}:${port} ${tries}`,
    slow: true,
    timeoutSeconds: 30 + 4 * tries,
    argv: sections(
      {
        reach: `said=$(timeout 5 bash -c ': < /dev/tcp/$1/$2' bash "$1" "$2" 2>&1) && echo open || case $said in *refused*) echo refused ;; *'not known'* | *'name resolution'* | *'No address'*) echo unresolved ;; *) echo silent ;; esac`,
        // The first certificate of the chain is the server's own.
        certificates: `command -v curl > /dev/null && timeout 5 bash -c ': < /dev/tcp/$1/$2' bash "$1" "$2" 2> /dev/null && {
one() { seen=$(curl -sk --noproxy '*' -o /dev/null --max-time 10 -w '%{certs}' "https://$1:$2/livez" | sed -n '/-BEGIN CERT/,/-END CERT/{/-----/!p};/-END CERT/q' | tr -d ' \\n'); [ -z "$seen" ] && echo none || printf %s "$seen" | base64 -d | sha256sum; }
i=0; while [ $i -lt "$3" ]; do one "$1" "$2" & i=$((i + 1)); [ $((i % 4)) -ne 0 ] || wait; done; wait; }`,
      },
      [address, String(port), String(tries)],
    ),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      const outcome = section('reach');
      const answers = lines(section('certificates'));
      const certificates = new Map<string, number>();
      for (const line of answers) {
        const digest = /^[0-9a-f]{64}/.exec(line)?.[0];
        if (digest !== undefined) certificates.set(digest, (certificates.get(digest) ?? 0) + 1);
      }
      const isKnown = outcome === 'open' || outcome === 'refused' || outcome === 'unresolved';
      return { outcome: isKnown ? outcome : 'silent', tries: answers.length, certificates };
    },
  };
}
