/** Runs the pod routes program. */

import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { runSync } from '../../test/fake-host/lasting-shell.ts';
import { podRoutes, podRoutesProgram } from './pod-network/pod-routes.ts';

test('podRoutesProgram is a script for sh', () => {
  expect(runSync('sh', ['-n'], { input: podRoutesProgram('/etc/trivet/pod-routes', 8472) })).toMatchObject({
    status: 0,
    stderr: '',
  });
});

describe('podRoutesProgram', () => {
  let directory = '';
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'trivet-routes-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const dockersChain = 'table ip filter {\n\tchain FORWARD {\n\t\ttype filter hook forward priority filter; policy drop;\n\t}\n}\n';

  /** `chains`: what nft lists. */
  function run(verb: string, chains = '') {
    const at = (name: string) => join(directory, name);
    writeFileSync(
      at('routes'),
      podRoutes({ podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12' }, '10.244.0.0/24', [
        { podCidr: '10.244.1.0/24', via: '192.0.2.12' },
      ]),
    );
    writeFileSync(at('program'), podRoutesProgram(at('routes'), 8472));
    writeFileSync(at('log'), '');
    writeFileSync(at('chains'), chains);
    const shown = '10.244.1.0/24 via 192.0.2.12 dev eth0\n10.244.9.0/24 via 192.0.2.19 dev eth0\n';
    const programs = {
      ip: `echo "ip $*" >> ${at('log')}; case "$*" in '-o route show'*) printf '${shown.replaceAll('\n', '\\n')}' ;;
'-o route get 192.0.2.12') echo '192.0.2.12 dev eth0 src 192.0.2.11 uid 0' ;; esac`,
      nft: `echo "nft $*" >> ${at('log')}; [ "$1" = -f ] && cat >> ${at('log')}; case "$*" in *'list chain'*) cat ${at('chains')} ;; esac`,
    };
    for (const [name, text] of Object.entries(programs)) {
      writeFileSync(at(name), `#!/bin/sh\n${text}\n`);
      chmodSync(at(name), 0o755);
    }
    const { status, stderr } = runSync('sh', [at('program'), verb], { env: { PATH: `${directory}:/usr/bin:/bin` } });
    expect([status, stderr]).toEqual([0, '']);
    return readFileSync(at('log'), 'utf8');
  }

  test('up: sets the routes of the file, removes earlier ones that are not in it, and masquerades only what leaves the pod network', () => {
    const log = run('up');
    expect(log).toContain('ip route replace 10.244.1.0/24 via 192.0.2.12 proto 201\n');
    expect(log).toContain('ip route del 10.244.9.0/24 proto 201\n');
    expect(log).not.toContain('route del 10.244.1.0/24');
    expect(log).toContain('ip saddr 10.244.0.0/24 ip daddr != 10.244.0.0/16 masquerade');
  });

  test('down: removes all routes, the table, and the rules in chains of firewalls', () => {
    const log = run(
      'down',
      dockersChain.replace('policy drop;', 'policy drop;\n\t\tip saddr 10.244.0.0/16 accept comment "trivet-pods" # handle 7'),
    );
    expect(log.split('\n')).toEqual(
      expect.arrayContaining(['ip route flush proto 201', 'nft delete table ip trivet-pods', 'nft delete rule ip filter FORWARD handle 7']),
    );
  });

  test('up: accepts pods in chains that drop by default, and only there', () => {
    expect(run('up')).not.toContain('nft insert');
    const log = run('up', dockersChain);
    expect(log).toContain('nft insert rule ip filter FORWARD ip saddr 10.244.0.0/16 accept');
    expect(log).toContain('nft insert rule ip filter FORWARD ip daddr 10.244.0.0/16 accept');
  });

  test('up: also accepts pods in chains with a rule that drops the rest, except in that of firewalld', () => {
    const ending = (rule: string) => dockersChain.replace('policy drop;', `policy accept;\n\t\t${rule}`);
    for (const rule of ['drop', 'counter packets 0 bytes 0 reject with icmp host-prohibited', 'log prefix "rest " drop'])
      expect(run('up', ending(rule))).toContain('nft insert rule ip filter FORWARD ip saddr 10.244.0.0/16 accept');
    expect(run('up', ending('ct state invalid drop'))).not.toContain('nft insert');
    expect(run('up', ending('reject').replace('ip filter', 'inet firewalld'))).not.toContain('nft insert');
  });

  test('up: without a default route, Services get a route through the network of the nodes', () => {
    expect(run('up')).toContain('ip route replace 10.96.0.0/12 dev eth0 src 192.0.2.11 proto 201');
  });
});
