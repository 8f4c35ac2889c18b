/** Most lists of the API are short and come at once. Those are read together, on one connection; api-list.sh reads the others. */

import { endOfPart, type Part, type SharedCommand } from '../../model/fact.ts';
import { fieldsOf, parseJson } from '../../model/json.ts';
import { apiCurl } from './api-curl.ts';

const script = `address=$1 server=https://kubernetes:6443; shift
[ -n "$address" ] || server=$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf)
for path do shift; set -- "$@" "$server$path"; done
${apiCurl} -S -g \${address:+--connect-to "kubernetes:6443:$address:6443"} -w "\n%{http_code} %{size_request} $(date +%s.%N)${endOfPart}" "$@" 2>&1`;

/** Prints what `api_list` would for each path. `address`: as for apiList(). `withTime`: after a line with the host's time. */
export function shortLists(address: string, paths: readonly string[], withTime = false): SharedCommand {
  return {
    argv: ['sh', '-c', script, 'short-lists', address],
    words: paths.map((path) => `${path}${path.includes('?') ? '&' : '?'}limit=100`),
    output: (parts) => {
      const lists = parts.map(listOf);
      const time = withTime ? `${parts[0]?.text.split(' ').at(-1)}\n` : '';
      return lists.includes(undefined) ? undefined : time + lists.join('');
    },
  };
}

function listOf({ text, isOwn }: Part): string | undefined {
  const [page = '', ...rest] = text.split('\n').filter((line) => line !== '');
  const status = rest.at(-1) ?? page;
  // If not even the request was sent, a second attempt would only double the wait.
  if (status.startsWith('000 0 ')) return `==list silent ${/curl: \(\d+\) (.*)/.exec(text)?.[1] ?? ''}\n`;
  const { metadata } = fieldsOf(isOwn && status.startsWith('200 ') ? parseJson(page) : undefined);
  return metadata === undefined || fieldsOf(metadata).continue ? undefined : `${page}\n==list listed\n`;
}
