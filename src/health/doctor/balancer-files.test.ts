/** Judges the files of haproxy and nginx as people write them. The control-plane nodes are 192.0.2.11 to 13. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { balancerFiles } from './balancer-files.ts';
import { withIncludes } from './config-blocks.ts';
import { found } from './examined.ts';

const addresses = ['192.0.2.11', '192.0.2.12', '192.0.2.13'];

const haproxy = ({ defaults = '', front = '', back = '', options = 'check', hosts = addresses, after = '' }) => `
defaults
  mode tcp
  ${defaults}
frontend kube
  bind :6443
  default_backend kube
  ${front}
backend kube
  option httpchk GET /readyz
  ${back}
${hosts.map((host, index) => `  server s${index} ${host}:6443 ${options}`).join('\n')}
${after}`;
const short = 'timeout client 30s\ntimeout server 30s';

test.each<[string, Parameters<typeof haproxy>[0], readonly RegExp[]]>([
  ['an ingress on other hosts', { after: 'listen web\nbind :80\ntimeout client 5s\nserver w 192.0.2.21:30080' }, []],
  ['an ingress on a control-plane node', { after: 'listen web\nbind :443\nserver m 192.0.2.11:30443' }, []],
  ['another cluster', { after: 'listen other\nbind :7443\nserver a 198.51.100.1:6443' }, []],
  ['peers', { after: 'peers all\nserver a 192.0.2.99:1024' }, []],
  ['a disabled backend', { after: 'backend old\ndisabled\nserver a 192.0.2.11:6443' }, []],
  ['a drained server', { after: 'server old 192.0.2.19:6443 weight 0' }, []],
  ['a port for one node', { after: 'listen first\nbind :7001\nserver m 192.0.2.11:6443' }, []],
  ['only former addresses', { hosts: ['192.0.2.19'] }, [/does not know/, /still sends/]],
  ['a disabled server', { after: 'server old 192.0.2.19:6443 disabled' }, []],
  ['default-server in the backend', { back: 'default-server check', options: '' }, []],
  ['default-server in defaults', { defaults: 'default-server check', options: '' }, []],
  ['default-server below the servers', { after: 'default-server check', options: '' }, [/does not check its servers/]],
  ['no-check', { back: 'default-server check', options: 'no-check' }, [/does not check its servers/]],
  ['check-ssl alone', { options: 'check-ssl verify none' }, [/does not check its servers/]],
  ['tracked servers', { options: 'track other/s' }, []],
  ['a check that replaces httpchk', { back: 'option tcp-check' }, [/only checks that a port is open/]],
  ['inter without a unit', { options: 'check inter 2000 fall 2' }, []],
  ['a slow default-server', { back: 'default-server inter 10000 fall 2' }, [/needs 20 s/]],
  ['fastinter', { options: 'check inter 5s fastinter 500' }, []],
  ['overridden timeouts', { defaults: short, front: 'timeout client 1d', back: 'timeout server 1d' }, []],
  ['one overridden timeout', { defaults: short, front: 'timeout client 1d' }, [/idle for 30 s:/]],
  ['a timeout for tunnels', { defaults: short, back: 'timeout tunnel 4h' }, []],
  ['timeouts without a unit', { defaults: 'timeout client 50000' }, [/idle for 50 s:/]],
  ['a timeout of 0', { defaults: 'timeout client 0\ntimeout client-fin 1s' }, []],
  ['later defaults, which start empty', { defaults: `${short}\ndefaults` }, []],
  ['defaults from others', { defaults: `defaults base\n${short}\ndefaults more from base` }, [/idle for 30 s:/]],
  [
    'a last resort without checks',
    {
      front: 'use_backend any if { nbsrv(kube) eq 0 }',
      after: `backend any\n${addresses.map((each) => `server s ${each}:6443`).join('\n')}`,
    },
    [],
  ],
  ['names of nodes', { hosts: ['M1.example.org', 'm3'] }, [/does not know the control-plane node m2$/]],
  ['the host itself', { hosts: ['127.0.0.1', '192.0.2.12', '192.0.2.13'] }, []],
  [
    'names that the host resolves',
    { hosts: ['a.lan', 'm2', 'm3'], after: '# address a.lan 192.0.2.11\n# address m3 192.0.2.19' },
    [/does not know the control-plane node m3$/, /still sends connections to m3,/],
  ],
  ['unknown names', { hosts: ['a.lan', '192.0.2.12'], after: '# address a.lan ' }, [/kube was not examined: the address of a.lan/]],
  ['variables', { hosts: ['"$API"'] }, [/not examined/]],
  ['a template', { hosts: [], back: 'server-template m 3 api.lan:6443' }, [/not examined: it has a server-template/]],
  ['conditions', { back: '.if defined(A)\ntimeout server 1s\n.endif' }, [/not examined: the file has .if/]],
])('balancerFiles: haproxy with %s', (_, parts, expected) => {
  for (const text of [haproxy(parts), haproxy(parts).replaceAll('\n', '\r\n')]) {
    expect(found(balancerFiles, { texts: { m1: { haproxy: text } } })).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  }
});

const upstream = `upstream kube { ${addresses.map((each) => `server ${each}:6443;`).join(' ')} server 192.0.2.19:6443 down; }`;
const ingress = 'upstream web { server 192.0.2.11:30080; } server { listen 80; proxy_timeout 3s; proxy_pass web; }';

test.each<[string, string, readonly RegExp[]]>([
  ['an ingress', `stream { ${ingress} ${upstream} server { listen 6443; proxy_pass kube; proxy_timeout 1d; } }`, []],
  ['an inherited timeout', `stream { proxy_timeout 1h 30m; ${upstream} server { proxy_pass kube; } }`, []],
  ['an overridden timeout', `stream { proxy_timeout 1d; ${upstream} server { proxy_pass kube; proxy_timeout 90; } }`, [/idle for 90 s:/]],
  ['a timeout in a comment', `stream { ${upstream} server { proxy_pass kube; # proxy_timeout 1d;\n} }`, [/idle for 10 minutes:/]],
  ['an upstream that a map chooses', `stream { ${upstream} server { proxy_pass $name; proxy_timeout 1d; } }`, []],
  ['HTTP', `http { ${upstream} server { location / { proxy_pass https://kube/; } } }`, [/idle for 1 minute:/]],
])('balancerFiles: nginx with %s', (_, nginx, expected) => {
  expect(found(balancerFiles, { texts: { m1: { nginx } } })).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

test.each([
  ['main file', 'top'],
  ['including file', 'below'],
] as const)('withIncludes: puts files in the place of their include, with paths from the %s', (relativeTo, expected) => {
  const directory = mkdtempSync(join(tmpdir(), 'trivet-includes-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'conf.d'));
  const files = {
    main: 'a {\n\tinclude "conf.d/*.conf"; # all\n\tinclude none/*\n}',
    'conf.d/b.conf': 'b 1\ninclude c',
    c: 'top',
    'conf.d/c': 'below',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  expect(runSync('sh', ['-c', withIncludes(join(directory, 'main'), relativeTo)]).stdout).toBe(`a {\nb 1\n${expected}\n}\n`);
});
