/** The options of the schemes in which keepalived moves the endpoint's address. */

import * as z from 'zod';
import type { ClusterSpec, VrrpOptions } from '../model/cluster-spec.ts';

const flag = () => z.boolean({ error: 'true or false' });
const routerId = { error: 'a VRRP router id, 1–255' };
const seconds = { error: 'seconds, 0.01–40.95' };
const interfaceName = { error: 'the name of a network interface, at most 15 letters, digits and _.@+-' };

export const vrrpSchema = {
  preempt: flag()
    .default(false)
    .describe('false: the VIP stays where a failure moved it. true: it returns to the first healthy host of the list.'),
  virtualRouterId: z
    .number(routerId)
    .int(routerId)
    .min(1, routerId)
    .max(255, routerId)
    .optional()
    .describe('VRRP virtual router id. Default: one that is unused on the network.'),
  advertSeconds: z
    .number(seconds)
    .min(0.01, seconds)
    .max(40.95, seconds)
    .refine((value) => Math.abs(value * 100 - Math.round(value * 100)) < 1e-6, { error: 'hundredths of a second, such as 0.2' })
    .optional()
    .describe(
      'Seconds between VRRP adverts. After about three missing adverts the VIP moves. Default: 0.12, or 0.1 with profile good-lan.',
    ),
  interface: z
    .string(interfaceName)
    .regex(/^\w[\w.@+-]{0,14}$/, interfaceName)
    .optional()
    .describe("Network interface that carries the VIP. Default: the one of the host's internalAddress."),
  multicast: flag()
    .default(false)
    .describe('false: adverts go to each peer. true: to 224.0.0.18, for networks that allow VRRP only there.'),
};

type FileVrrp = Omit<VrrpOptions, 'advertSeconds'> & { readonly advertSeconds?: number | undefined };

/** Fills in the advert interval of the profile. */
export function completeVrrp<T extends FileVrrp>(options: T, profile: ClusterSpec['profile']) {
  return { ...options, advertSeconds: options.advertSeconds ?? (profile === 'good-lan' ? 0.1 : 0.12) };
}

export function vrrpOptions(options: FileVrrp): VrrpOptions {
  return completeVrrp(options, 'standard');
}
