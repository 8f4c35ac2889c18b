/** The schemas of spec.security and spec.oidc. */

import * as z from 'zod';
import { expects, map, text } from './schema-values.ts';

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
