/** Arguments that trivet gives to every apiserver. */

/**
 * A terminating apiserver fails /readyz for this long before it closes its port: until then the VIP or the load balancer has moved on. Late
 * requests get a Retry-After until the last one is answered. All of it fits into the 30 s that the kubelet gives a static pod.
 */
export const apiserverArguments = [
  { name: 'shutdown-delay-duration', value: '5s' },
  { name: 'shutdown-send-retry-after', value: 'true' },
] as const;
