/**
 * Hosts join, leave and return under each kind of scheme, while clients use the cluster: about 25 minutes each. TRIVET_MEMBERS_ONLY: a
 * regular expression that selects cases by name.
 */

import { type Variant, variantName } from '../../bench/parts/variant.ts';
import { memberCase } from '../lab/parts/member-case.ts';

const only = new RegExp(process.env.TRIVET_MEMBERS_ONLY ?? '');

const variants: readonly Variant[] = [
  { scheme: 'vip-on-masters', proxy: 'none' },
  { scheme: 'local-care' },
  { scheme: 'local-proxy', proxy: 'haproxy' },
  { scheme: 'vip-on-masters', proxy: 'none', etcd: 'own machines' },
];

for (const variant of variants) if (only.test(variantName(variant))) memberCase('memberstest', variant);
