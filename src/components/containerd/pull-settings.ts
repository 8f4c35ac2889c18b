/** The credentials, certificates and proxy that trivet has given a node's containerd. Prints none of their values. */

import type { Fact } from '../../model/fact.ts';
import { proxyPath } from './proxy.ts';

export interface PullSettings {
  readonly registries: readonly { readonly host: string; readonly login: boolean; readonly ca: boolean }[];
  readonly configHasLogins: boolean;
  readonly hasProxy: boolean;
}

const [own, login, ca] = ['# Written by trivet', '[header]', 'ca = '];
const [configLogin, proxy] = ['.registry.configs.', 'https_proxy='];

export const pullSettings: Fact<PullSettings> = {
  name: 'pull-settings',
  argv: [
    'sh',
    '-c',
    `grep -sHoF "$@" /etc/containerd/certs.d/*/hosts.toml /etc/containerd/config.toml ${proxyPath}`,
    'pull-settings',
    ...[own, login, ca, configLogin, proxy].flatMap((text) => ['-e', text]),
  ],
  parse: ({ stdout }) => {
    const has = (file: string, text: string) => stdout.includes(`/${file}:${text}`);
    const hosts = Array.from(stdout.matchAll(/certs\.d\/(.+)\/hosts\.toml:#/g), ([, host = '']) => host);
    return {
      registries: hosts.map((host) => ({ host, login: has(`${host}/hosts.toml`, login), ca: has(`${host}/hosts.toml`, ca) })),
      configHasLogins: has('config.toml', own) && has('config.toml', configLogin),
      hasProxy: has('environment', proxy),
    };
  },
};
