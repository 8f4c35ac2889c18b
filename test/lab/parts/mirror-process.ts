/**
 * `mirror-process.ts DIRECTORY PORT`, in an isolated network: serves a mirror, and refuses DNS, HTTP and HTTPS on every address. Prints a
 * line for each request: `mirror PATH`, or `elsewhere NAME-OR-ADDRESS from CLIENT`.
 */

import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { serveMirror } from '../../parts/local-mirror.ts';

const [directory = '', port = ''] = process.argv.slice(2);
const everyAddress = '0.0.0.0';

const dns = createSocket('udp4', (query, client) => {
  const name = addressWanted(query);
  if (name !== undefined) console.log(`elsewhere ${name} from ${client.address}`);
  // The flags of a response with the code REFUSED.
  const response = Buffer.concat([query.subarray(0, 2), Buffer.from([0x81, 0x85]), query.subarray(4)]);
  dns.send(response, client.port, client.address, () => undefined);
}).bind(53, everyAddress);

for (const web of [80, 443]) {
  createServer((socket) => {
    console.log(`elsewhere ${socket.localAddress}:${web} from ${socket.remoteAddress}`);
    socket.destroy();
  }).listen(web, everyAddress);
}

await serveMirror(
  directory,
  ({ url }) => {
    console.log(`mirror ${url}`);
    return false;
  },
  { address: everyAddress, port: Number(port) },
);

/** The name in a query of type A or AAAA. CoreDNS probes its name server with other types. */
function addressWanted(query: Buffer): string | undefined {
  const labels: string[] = [];
  let at = 12;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  return at + 3 <= query.length && [1, 28].includes(query.readUInt16BE(at + 1)) ? labels.join('.') : undefined;
}
