/**
 * The upstreams of an nginx.conf, each with the timeout that its users inherit.
 * https://nginx.org/en/docs/stream/ngx_stream_proxy_module.html
 */

import { type Block, blocks, named, setting, withIncludes } from './config-blocks.ts';
import { hostPort, type ServerPool, secondsOf } from './server-pool.ts';

/** A shell command: prints the configuration of the running nginx, without headers, which may have passwords. */
export const nginxText = `[ -d /etc/nginx ] && systemctl -q is-active nginx && { ${withIncludes('/etc/nginx/nginx.conf', 'main file')}; } | sed 's/_header[^;]*/_header/g'`;

export function nginxUpstreams(text: string): readonly ServerPool[] {
  const plain = text.replaceAll(/("[^"\n]*"|'[^'\n]*')|#.*|[\n;]/g, (all, quoted?: string) => quoted ?? (all === ';' ? '\n' : ' '));
  const all = chains(blocks(plain), []);
  return all.flatMap(([upstream, module]) => {
    if (upstream?.words[0] !== 'upstream') return [];
    const name = upstream.words[1] ?? '';
    const users = all.filter(
      (chain) => chain.at(-1) === module && setting(chain[0]?.inner ?? [], 'proxy_pass')[0]?.replaceAll(/^\w+:\/\/|\/.*/g, '') === name,
    );
    const [key, usual] = module?.words[0] === 'http' ? ['proxy_read_timeout', '60s'] : ['proxy_timeout', '10m'];
    // A variable in proxy_pass may choose any upstream.
    const byVariable = all.filter((chain) => chain.at(-1) === module && setting(chain[0]?.inner ?? [], 'proxy_pass')[0]?.startsWith('$'));
    const contexts = [users, byVariable].find((found) => found.length > 0) ?? [module === undefined ? [] : [module]];
    const timeouts = contexts.map((chain) => chain.map(({ inner }) => setting(inner, key).join(' ')).find(Boolean) ?? usual);
    const listens = users.flat().flatMap(({ inner }) => named(inner, 'listen'));
    const servers = named(upstream.inner, 'server').filter(({ words }) => !words.includes('down'));
    return {
      name,
      servers: servers.map(({ words }) => hostPort(words[1] ?? '')),
      listens: listens.map(({ words: [, address = ''] }) => hostPort(/^\d+$/.test(address) ? `:${address}` : address)),
      idleSeconds: Math.min(...timeouts.map((time) => secondsOf(time, 's'))),
      unclear: undefined,
    };
  });
}

/** Every block with others inside, followed by those around it. */
function chains(list: readonly Block[], around: readonly Block[]): readonly (readonly Block[])[] {
  return list.flatMap((block) => (block.inner.length === 0 ? [] : [[block, ...around], ...chains(block.inner, [block, ...around])]));
}
