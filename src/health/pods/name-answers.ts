/** How name servers answer a question by UDP, as pods ask it. Hosts need no program for it. */

import type { Fact } from '../../model/fact.ts';

export interface Question {
  readonly server: string;
  /** The empty name asks for the servers of the root, which any name server that forwards must pass on. */
  readonly name: string;
}

/** failed: SERVFAIL. unknown: any other error. */
export type Answer = Question & { readonly outcome: 'found' | 'unknown' | 'failed' | 'silent' };

const ask = `ask() { exec 3<> "/dev/udp/$1/53" && env printf "$2" >&3 && timeout "$3" dd bs=512 count=1 <&3 | od -An -j 3 -N 1 -t u1 | grep .; } 2> /dev/null`;

export function nameAnswers(questions: readonly Question[]): Fact<readonly Answer[]> {
  const script = `${ask}\nfor ((at = 0; $# > 0; at++)); do { echo "answer $at $(ask "$1" "$2" 3 || ask "$1" "$2" 6)" & }; shift 2; done; wait`;
  return {
    name: `name-answers ${questions.map(({ server, name }) => `${name}@${server}`).join(' ')}`,
    argv: ['bash', '-c', script, 'name-answers', ...questions.flatMap(({ server, name }) => [server, packetFor(name)])],
    parse: ({ stdout }) =>
      Array.from(stdout.matchAll(/^answer (\d+) +(\d*)$/gm)).flatMap(([, at, flags = '']) => {
        const question = questions[Number(at)];
        return question === undefined ? [] : { ...question, outcome: outcomeOf(flags) };
      }),
  };
}

/** Whether a name server of the host itself answers within a second. An offline host must not hold a check up. */
export const hostResolves: Fact<boolean> = {
  name: 'host-resolves',
  argv: [
    'bash',
    '-c',
    `${ask}\nwhile read -r key server _; do [ "$key" != nameserver ] || ask "$server" "$1" 1 & done < /etc/resolv.conf; wait`,
    'host-resolves',
    packetFor(''),
  ],
  slow: true,
  parse: ({ stdout }) => stdout.split('\n').some((flags) => ['found', 'unknown'].includes(outcomeOf(flags.trim()))),
};

function outcomeOf(flags: string): Answer['outcome'] {
  const code = Number(flags) % 16;
  return flags === '' ? 'silent' : code === 0 ? 'found' : code === 2 ? 'failed' : 'unknown';
}

/** In the escapes of printf. RFC 1035: a header that asks for recursion, the labels, the type A or NS, and the class IN. */
function packetFor(name: string): string {
  const labels = name.split('.').flatMap((label) => (label === '' ? [] : [label.length, ...Buffer.from(label)]));
  const bytes = [116, 114, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...labels, 0, 0, name === '' ? 2 : 1, 0, 1];
  return bytes.map((byte) => `\\x${byte.toString(16)}`).join('');
}
