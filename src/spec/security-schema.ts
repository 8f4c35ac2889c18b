/** The schemas of spec.security, spec.oidc and spec.access. */

import * as z from 'zod';
import { accessRoles, personPattern, validSeconds, whyEditNeedsNamespace } from '../model/access.ts';
import { dnsLabel, expects, map, state, text } from './schema-values.ts';

export const security = z
  .enum(['none', 'standard', 'strict'], expects('none, standard or strict'))
  .optional()
  .describe(
    'standard: encrypted Secrets, an audit log, verified kubelets, Pod Security as a warning. strict also enforces it, and passes the automated CIS checks. Default: standard for a new cluster; a running one stays as it is.',
  );

const claim = (description: string) => text('the name of a claim', /^\S+$/).optional().describe(description);

export const oidc = z
  .strictObject(
    {
      issuer: text('an https URL without a query', /^https:\/\/[\w.-]+(:\d{1,5})?(\/[\w.~%/-]*)?$/).describe(
        'Exactly as in the tokens of the provider.',
      ),
      clientId: text('the id of a client, in quotes if it is a number', /^\S+$/).describe('The audience of the tokens.'),
      usernameClaim: claim('Kubernetes knows the user as oidc:VALUE. Default: sub.'),
      groupsClaim: claim('Kubernetes knows each group as oidc:VALUE. Default: groups.'),
      certificate: text('PEM certificates', /^(-----BEGIN CERTIFICATE-----\r?\n[A-Za-z0-9+/=\r\n]+-----END CERTIFICATE-----\s*)+$/)
        .optional()
        .describe("The provider's CA, if the hosts do not trust it."),
    },
    map(),
  )
  .optional()
  .describe('An OpenID Connect provider whose tokens the apiservers accept. Certificates keep working.');

const durationText = 'a duration from 10m to 365d, in m, h or d';

const person = z
  .strictObject(
    {
      name: text('a name of 1 to 64 characters, without spaces at its ends', personPattern).describe('Of the person or pipeline.'),
      role: z.enum(accessRoles, expects('view, edit or admin')).optional().describe('As for trivet access add. edit needs a namespace.'),
      namespace: dnsLabel().optional().describe('Only in this namespace, which edit and admin confine. Default: in the whole cluster.'),
      for: z
        .string(expects(durationText))
        .refine((duration) => validSeconds(duration) !== undefined, expects(durationText))
        .default('30d')
        .describe('How long each kubeconfig works. The first trivet up after that writes a new one.'),
      state: state('absent: trivet up revokes the kubeconfigs of this name that no other entry has. No other key than name is needed.'),
    },
    map('a map with name and role'),
  )
  .refine((one) => one.role !== undefined || one.state === 'absent', { ...expects('a role: view, edit or admin'), path: ['role'] })
  .refine((one) => one.role !== 'edit' || one.namespace !== undefined || one.state === 'absent', {
    ...expects(`a namespace for the role edit: ${whyEditNeedsNamespace}`),
    path: ['namespace'],
  });

export const access = z
  .array(person, expects('a list of people'))
  .max(1000, expects('at most 1000 entries'))
  .nullish()
  .describe('Who has a personal kubeconfig. trivet up writes those that are missing, and revokes the others of the same names.');
