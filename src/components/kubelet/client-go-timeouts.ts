/** How soon clients of the API detect a dead idle connection. */

/**
 * client-go pings a connection that has been idle for the first number of seconds, and closes it if no answer arrives within the
 * second: 6 s in all, where the defaults add up to 45 s. An apiserver that pauses for less than 5 s keeps its clients. For kubelets, control-plane pods and kube-proxy.
 */
export const clientGoTimeouts = [
  { name: 'HTTP2_READ_IDLE_TIMEOUT_SECONDS', value: '1' },
  { name: 'HTTP2_PING_TIMEOUT_SECONDS', value: '5' },
] as const;
