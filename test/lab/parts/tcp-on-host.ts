/** Small TCP servers and clients on hosts of the lab: servers answer with their name, clients hold connections and report how they end. */

import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { requireHost, requireLab } from '../../../src/lab/lab-file.ts';
import { labSshCommand } from '../../../src/lab/lab-ssh.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { toolPath } from '../../../src/lab/run-tool.ts';
import { quote } from '../../../src/model/quote.ts';
import { onHost, outputOf } from '../on-lab.ts';

/** An HTTP/1.1 server for IPv4 and IPv6 that answers with its name and the client's address, and keeps connections open. */
const server = `use IO::Socket::IP; my ($host, $port, $name) = @ARGV; $SIG{CHLD} = 'IGNORE';
my $s = IO::Socket::IP->new(LocalHost => $host, LocalPort => $port, Listen => 200, ReuseAddr => 1, ($host eq '::' ? (V6Only => 0) : ())) or die $@;
while (my $c = $s->accept) {
  next if fork;
  close $s;
  while (1) {
    my $asked = 0;
    while (<$c>) { $asked = 1; last if /^\\r?$/ }
    exit unless $asked;
    my $b = "$name " . $c->peerhost . "\\n";
    print $c "HTTP/1.1 200 OK\\r\\nContent-Length: " . length($b) . "\\r\\n\\r\\n$b";
    $c->flush;
  }
}`;

/** Opens connections, sends one request on each, and prints the answers; later prints how each connection ended. */
const client = `const [host, port, count] = process.argv.slice(1);
for (let i = 0; i < Number(count); i++) {
  const socket = require('node:net').connect({ host, port: Number(port) });
  socket.setEncoding('utf8').write('GET / HTTP/1.1\\r\\nHost: x\\r\\n\\r\\n');
  socket.once('data', (text) => console.log('answer ' + text.split('\\n').at(-2)));
  socket.on('error', (error) => console.log('end ' + error.code));
  socket.on('end', () => console.log('end FIN'));
}`;

/** Starts the server as the systemd unit `unit`, so that it can be stopped. `within`: a network namespace on the host. */
export async function startServer(
  lab: string,
  machine: string,
  unit: string,
  host: string,
  port: number,
  name: string,
  within?: string,
): Promise<void> {
  const enter = within === undefined ? [] : ['ip', 'netns', 'exec', within];
  await outputOf(
    lab,
    machine,
    quote(['systemd-run', `--unit=${unit}`, '--collect', ...enter, 'perl', '-e', server, host, `${port}`, name]),
  );
  const listening = `for i in $(seq 200); do ${quote([...enter, 'ss', '-Hltn', `sport = ${port}`])} | grep -q . && exit 0; sleep 0.05; done; exit 1`;
  await outputOf(lab, machine, listening);
}

/**
 * Sends requests on new connections, one after another. Returns `NAME CLIENT` for each, or curl's exit status. `within`: a network
 * namespace on the host.
 */
export async function sendRequests(lab: string, machine: string, url: string, times: number, within?: string): Promise<readonly string[]> {
  const enter = within === undefined ? '' : `ip netns exec ${within} `;
  const command = `for i in $(seq ${times}); do ${enter}curl -gsS -m 3 ${quote([url])} 2> /dev/null || echo "curl $?"; done`;
  return (await onHost(lab, machine, command)).stdout.trim().split('\n');
}

export interface HeldConnections {
  /** The answer on each connection. */
  readonly answers: readonly string[];
  /** How they ended so far: ECONNABORTED, ECONNRESET, FIN. */
  readonly ends: () => readonly string[];
  /** Resolves once `count` connections have ended. */
  readonly ended: (count: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

export async function holdConnections(
  lab: string,
  machine: string,
  { host, port, count, within }: { readonly host: string; readonly port: number; readonly count: number; readonly within?: string },
): Promise<HeldConnections> {
  const enter = within === undefined ? [] : ['ip', 'netns', 'exec', within];
  const command = quote([...enter, 'node', '-e', client, host, `${port}`, `${count}`]);
  const found = requireHost(await requireLab(lab), machine);
  const [program = '', ...rest] = enterLab(lab, labSshCommand(lab, found, [command]));
  const child = spawn(program, rest, { env: { ...process.env, PATH: toolPath() } });
  // If inherited, a client that a failed test leaves behind keeps the test runner from ending.
  child.stderr.on('data', (text) => process.stderr.write(text));
  const answers: string[] = [];
  const ends: string[] = [];
  let wake: () => void = () => undefined;
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [kind, ...fields] = line.trim().split(' ');
    (kind === 'answer' ? answers : ends).push(fields.join(' '));
    wake();
  });
  const waitFor = async (holds: () => boolean) => {
    while (!holds() && child.exitCode === null)
      await new Promise<void>((resolve) => {
        wake = resolve;
        child.once('close', () => resolve());
      });
  };
  await waitFor(() => answers.length + ends.length >= count);
  return { answers, ends: () => ends, ended: (wanted) => waitFor(() => ends.length >= wanted), close: () => endOf(child) };
}

/** A script that prints curl's exit status, and how often the kernel had to ask again: never, if the connection is refused at once. */
export function refusalOf(url: string): string {
  const column = 'for (i = 1; i <= NF; i++) if ($i == "TCPSynRetrans") column = i';
  return `repeats() { awk '/^TcpExt/ { if (column) print $column; else ${column} }' /proc/net/netstat; }
before=$(repeats); status=0; curl -sk -m 8 -o /dev/null ${url} || status=$?; after=$(repeats)
echo "curl $status, $((\${after:?} - before)) repeats"`;
}

async function endOf(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null) return;
  const closed = new Promise((resolve) => child.once('close', resolve));
  child.kill();
  await closed;
}
