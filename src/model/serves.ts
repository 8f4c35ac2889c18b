/** Interprets the status code of an apiserver's readiness endpoint. */

/**
 * Whether the apiserver serves clients. 401 counts: the apiserver is ready and rejects anonymous clients. 403 does not: a starting
 * apiserver returns it until it has loaded the roles. The shell programs on hosts (such as vip-watch) and haproxy's configuration
 * repeat this rule because they cannot import it. Drills and trivet care accept 403 too if they ask anonymously, because a cluster may refuse
 * anonymous clients for good.
 */
export function serves(status: number): boolean {
  return (status >= 200 && status < 300) || status === 401;
}
