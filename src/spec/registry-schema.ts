/** The schemas of spec.bundle and spec.registries: where hosts get programs and images from. */

import * as z from 'zod';
import { isPublicKey } from '../model/public-key.ts';
import { expects, list, map, orNone, path, storedPasswords, text } from './schema-values.ts';

const digestText = 'sha256: and 64 hexadecimal digits';
const keyText = "minisign's public key, 56 characters that begin with RW";

const pinned = z.strictObject(
  {
    path: path().describe('Directory or .tar file, relative to this file.'),
    digest: text(digestText, /^sha256:[0-9a-f]{64}$/)
      .optional()
      .describe('Accept only this bundle. trivet bundle verify prints its digest.'),
    publicKey: z
      .string(expects(keyText))
      .refine(isPublicKey, expects(keyText))
      .meta({ pattern: '^RW[A-Za-z0-9+/]{54}$' })
      .optional()
      .describe('Accept only bundles that are signed with the secret key of this public key of minisign.'),
  },
  map('a path, or {path, digest, publicKey}'),
);

export const bundle = z
  .union([path(), pinned], expects('a path, or {path, digest, publicKey}'))
  .optional()
  .describe('Offline bundle: a directory or a .tar file, relative to this file; or a map that also says which bundles to accept.');

const passwordText = '{env: VARIABLE} or {file: PATH}';
export const login = z.strictObject(
  {
    username: text('a user name without a colon', /^[^\p{Cc}:]+$/u).describe('User name.'),
    password: z.union(storedPasswords, expects(passwordText)).describe('Source of the password or token.'),
  },
  map('a map with username and password'),
);

const urlText = 'a URL such as https://registry.example.org/k8s';
const registry = z.strictObject(
  {
    host: text('the name of a registry, such as registry.k8s.io', /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d{1,5})?$/).describe(
      'Registry in the names of images.',
    ),
    mirror: text(urlText, /^https?:\/\/[A-Za-z0-9][\w.-]*(:\d{1,5})?(\/[\w.-]+)*\/?$/)
      .optional()
      .describe('Pull these images only from here, such as a registry that trivet bundle push has filled. Default: the registry itself.'),
    login: orNone(login, 'a map with username and password')
      .optional()
      .describe('Credentials. Hosts keep them in a file that only root can read; none removes them.'),
    caFile: path().optional().describe('CA certificate of the registry, a file on this computer; none removes it.'),
  },
  map('a map with host'),
);

export const registries = z
  .array(registry, list)
  .refine((all) => new Set(all.map(({ host }) => host)).size === all.length, expects('each registry once'))
  .default([])
  .describe("Private registries and mirrors, for containerd on every node: kubeadm's images, the sandbox image and those of pods.");
