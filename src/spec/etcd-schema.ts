/** The schema of `etcd`: stacked, or external with members of trivet's or the user's own. */

import * as z from 'zod';
import { expects, list, path, sizePattern, text } from './schema-values.ts';

const quota = text('a size such as 4Gi or 512Mi', new RegExp(`^(?!\\d{6})${sizePattern.source}$`))
  .optional()
  .describe("Size of the database from which etcd refuses writes. Default: etcd's, 2Gi; its makers advise at most 8Gi.");

const stacked = z.strictObject({ topology: z.literal('stacked').describe('A member on each control-plane node.'), quota });

const onHosts = z.strictObject({
  caFile: path().describe('CA certificate.'),
  certFile: path().describe('Client certificate.'),
  keyFile: path().describe('Its private key.'),
});

const external = z.strictObject({
  topology: z.literal('external').describe('Members on the hosts of role etcd. With endpoints: your own etcd, which trivet never changes.'),
  quota,
  endpoints: z
    .array(text('a URL such as https://192.0.2.31:2379').meta({ format: 'uri' }), list)
    .optional()
    .describe('Client URLs of your own etcd, an odd number of them. Leave it out if hosts have the role etcd.'),
  caFile: path().optional().describe('CA certificate of your etcd, a file on this computer.'),
  certFile: path().optional().describe('Client certificate for the apiservers, a file on this computer.'),
  keyFile: path().optional().describe('Private key of the client certificate, a file on this computer.'),
  onHosts: onHosts.optional().describe('Where the control-plane nodes of an adopted cluster have these three files.'),
});

const expected = expects('stacked, external, or {topology: external, endpoints: […], caFile, certFile, keyFile}');
export const etcd = z
  .union(
    [z.enum(['stacked', 'external'], expected), z.discriminatedUnion('topology', [stacked, external], expects('stacked or external'))],
    expected,
  )
  .default('stacked')
  .describe('Where etcd runs. stacked: on the control-plane nodes. external: on the hosts of role etcd, or your own etcd.');
