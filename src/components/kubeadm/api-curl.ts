/** Requests to the Kubernetes API from a shell on a control-plane node, with curl: a much smaller program than kubectl. */

import { parseJson } from '../../model/json.ts';

export const adminClientPath = '/run/trivet/admin.pem';

/**
 * A substitution of the shell: the path of a file with the client certificate and key of admin.conf, for curl, which cannot read that file itself.
 * It has the same time of modification, which tells whether admin.conf has changed since. From Kubernetes 1.35.5 on, none of the certificates in
 * kubeadm's pki directory has the rights of an administrator (kubernetes/kubernetes #138957).
 */
const adminClient = `$(
  conf=/etc/kubernetes/admin.conf pem=${adminClientPath}
  if [ -e $conf ] && { [ ! -e $pem ] || [ $conf -nt $pem ] || [ $conf -ot $pem ]; }; then
    mkdir -p /run/trivet
    new=$(mktemp $pem.XXXXXX) && { sed -nE 's/^ *client-(certificate|key)-data: *//p' $conf |
      while read -r data; do printf %s "$data" | base64 -d; done > "$new" && touch -r $conf "$new" && mv "$new" $pem || rm -f "$new"; }
  fi
  echo $pem
)`;

/** The start of a curl command, for the shell of a control-plane node. */
export const apiCurl = [
  // For the user agent of curl, the apiserver indents its JSON.
  "curl -s -A trivet --noproxy '*' --connect-timeout 2 --max-time 3 --fail-early",
  `--cacert /etc/kubernetes/pki/ca.crt --cert "${adminClient}"`,
].join(' ');

/**
 * The same for the apiserver on this host, whose address is `$1`; the URLs begin with ownApiserver. Every certificate of kubeadm has this name,
 * but one that was issued by hand may lack the address.
 */
export const ownApiCurl = `${apiCurl} --connect-to "kubernetes:6443:$1:6443"`;
export const ownApiserver = 'https://kubernetes:6443';

/**
 * Shell function: `api PATH…` prints the response to each request on a line of its own, and fails at the first error, with the reason on
 * standard error. Asks the server that kubectl would ask there: the endpoint.
 */
export const apiFunction = `api() {
  server=$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf)
  for path do shift; set -- "$@" "$server$path"; done
  ${apiCurl} --max-time 10 -f -S -w '\\n' "$@"
}`;

/** Each object of a response to one or more requests, one on a line. Skips everything that is not JSON. */
export function jsonLines(stdout: string): readonly unknown[] {
  const lines = stdout.split('\n').filter((line) => line.startsWith('{') || line.startsWith('['));
  // curl's time limit may have cut one off.
  return lines.map(parseJson).filter((value) => value !== undefined);
}
