import { expect, test } from 'vitest';
import { withoutForwarding } from './corefile.ts';

const corefile = (statement: string) => `.:53 {
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       ttl 30
    }
${statement}
    cache 30 {
       disable success cluster.local
    }
}
`;

test.each([
  [
    '    forward . /etc/resolv.conf {\n       max_concurrent 1000\n    }',
    '#    forward . /etc/resolv.conf {\n#       max_concurrent 1000\n#    }',
  ],
  ['    forward . /etc/resolv.conf', '#    forward . /etc/resolv.conf'],
  ['    forward . 192.0.2.53', '    forward . 192.0.2.53'],
])('only the forwarding to the host’s name servers becomes a comment: %s', (before, after) => {
  expect(withoutForwarding(corefile(before))).toBe(corefile(after));
  expect(withoutForwarding(corefile(after))).toBe(corefile(after));
});
