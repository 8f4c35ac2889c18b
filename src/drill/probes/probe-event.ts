/** The event of one attempt of a probe in a recording. */

import type { EventBody } from '../../model/event.ts';

export type ProbeEvent = Extract<EventBody, { readonly kind: 'probe' }>;
