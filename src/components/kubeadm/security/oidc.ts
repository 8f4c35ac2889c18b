/** spec.oidc: the apiserver's AuthenticationConfiguration, and a check of the issuer. */

import { parseDocument } from 'yaml';
import type { Check, Problem } from '../../../model/check.ts';
import { masters } from '../../../model/cluster.ts';
import type { ClusterSpec, OidcOptions } from '../../../model/cluster-spec.ts';
import { argumentOf } from '../../../model/component-argument.ts';
import type { Fact } from '../../../model/fact.ts';
import { Failure } from '../../../model/failure.ts';
import { fieldsOf, type JsonObject, parseJson } from '../../../model/json.ts';
import { lastLine } from '../../../model/text.ts';
import { asGoReads } from '../../../model/yaml-style.ts';
import { asList, asObject } from '../../apply-difference.ts';
import { writeDocument } from '../yaml-documents.ts';
import { apiserverManifest } from './level.ts';

export function authenticationPath({ kubernetes }: ClusterSpec): string {
  return String(argumentOf(kubernetes.kubeadm.cluster.apiServer, 'authentication-config') ?? '/etc/kubernetes/trivet-oidc.yaml');
}

/** `own`: the user's file at that path, whose rules stay. Throws CLUSTER_FILE if the issuer cannot be added to what the user has. */
export function authenticationText(spec: ClusterSpec, oidc: OidcOptions, own: string | undefined): string {
  const has = (name: string): boolean => argumentOf(spec.kubernetes.kubeadm.cluster.apiServer, name) !== undefined;
  const refusal = (what: string, remedy: string): Failure =>
    new Failure('CLUSTER_FILE', `spec.oidc cannot be combined with ${what}`, { remedy });
  if (
    ['issuer-url', 'client-id', 'username-claim', 'groups-claim', 'ca-file', 'username-prefix', 'groups-prefix'].some((name) =>
      has(`oidc-${name}`),
    )
  )
    throw refusal("the apiserver's oidc arguments", 'remove one of them');
  if (has('authentication-config') && own === undefined)
    throw refusal('an authentication-config that only the hosts have', 'list that file in spec.kubernetes.files');
  const base = own === undefined ? { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration' } : parsed(own);
  if (base.kind !== 'AuthenticationConfiguration')
    throw refusal(`${authenticationPath(spec)}, which is no valid AuthenticationConfiguration`, 'correct that file');
  const { issuer: url, clientId, usernameClaim = 'sub', groupsClaim = 'groups', certificate } = oidc;
  if (JSON.stringify(base).includes(`"url":"${url}"`))
    throw refusal(`the same issuer in ${authenticationPath(spec)}`, 'remove one of them');
  // With the prefix, no provider can name system:masters.
  const claimMappings = { username: { claim: usernameClaim, prefix: 'oidc:' }, groups: { claim: groupsClaim, prefix: 'oidc:' } };
  const issuer = { url, audiences: [clientId], ...(certificate && { certificateAuthority: certificate }) };
  return writeDocument({ ...base, jwt: [...asList(asObject(base).jwt), { issuer, claimMappings }] });
}

/** Empty for a text that is not valid YAML. */
function parsed(text: string): JsonObject {
  const document = parseDocument(text, asGoReads);
  try {
    return document.errors.length === 0 ? asObject(document.toJS()) : {};
  } catch {
    return {};
  }
}

/** An apiserver is ready without its issuer. One that is in use already holds up no repair. */
export const oidcIssuer: Check = {
  name: 'oidc',
  run: async ({ cluster, hosts, read }) => {
    const { oidc } = cluster;
    const file = cluster.controlPlaneFiles?.find(({ path }) => path === authenticationPath(cluster));
    if (oidc === undefined || file === undefined) return [];
    const control = masters(cluster).filter((host) => hosts.includes(host));
    if ((await Promise.all(control.map((host) => read(host, apiserverManifest)))).some((text) => text.includes(file.hostPath))) return [];
    const remedy = 'correct spec.oidc.issuer; for a private CA, add spec.oidc.certificate. Or remove spec.oidc until the provider runs';
    const found = control.map(async (host): Promise<readonly Problem[]> => {
      const why = await read(host, objection(oidc));
      return why === undefined
        ? []
        : [{ severity: 'error', check: 'oidc', host: host.name, message: `the issuer ${oidc.issuer} ${why}`, remedy }];
    });
    return (await Promise.all(found)).flat();
  },
};

function objection({ issuer, certificate }: OidcOptions): Fact<string | undefined> {
  const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  return {
    name: `oidc ${issuer}`,
    argv: ['sh', '-c', `cat | curl -fsSLg --noproxy '*' --max-time 10 ${certificate ? '--cacert /dev/stdin' : ''} "$1"`, 'oidc', url],
    stdin: certificate ?? '',
    parse: ({ code, stdout, stderr }) => {
      const named = fieldsOf(parseJson(stdout)).issuer;
      // 127: a new host may get curl only from the bundle.
      if (named === issuer || code === 127) return undefined;
      if (code !== 0) return `does not answer: ${/curl: \(\d+\) (.*)/.exec(stderr)?.[1] ?? lastLine(stderr)}`;
      return typeof named === 'string'
        ? `calls itself ${JSON.stringify(named)}, and both must be equal`
        : `has no OIDC configuration at ${url}`;
    },
  };
}
