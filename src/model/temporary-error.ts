/** Recognises errors after which the same request may succeed. */

/** What etcd, apiservers, kubectl, kubeadm and curl print when they cannot answer now, or when two clients change the same object. */
export const temporary: RegExp = new RegExp(
  [
    'etcdserver: (request timed out|leader changed|no leader|too many requests|unhealthy cluster|server stopped|not capable)',
    'etcdserver: (re-configuration failed due to not enough started members|too many learner members|can only promote a learner)',
    'etcd does not answer',
    'connection refused',
    'connection reset by peer',
    'software caused connection abort',
    'broken pipe',
    'use of closed network connection',
    'server sent GOAWAY',
    '": EOF',
    'client connection lost',
    'i/o timeout',
    'TLS handshake timeout',
    'context deadline exceeded',
    'Client\\.Timeout exceeded',
    'unexpected EOF',
    'was refused - did you specify the right host or port',
    'currently unable to handle the request',
    'Timeout: request did not complete',
    'apiserver (not ready|is shutting down)',
    'the object has been modified',
    'failed calling webhook',
    'curl: \\((7|28|35|52|55|56)\\)',
    'Too many requests',
    'returned error: (429|50[0-4])',
  ].join('|'),
  'i',
);
