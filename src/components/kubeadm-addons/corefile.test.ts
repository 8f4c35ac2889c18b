import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runProgram } from '../../../test/fake-host/run-program.ts';
import { resolvConfPath } from '../host/name-servers.ts';
import { shellProgram } from '../shell-program.ts';

const corefile = `.:53 {
    errors
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       ttl 30
    }
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30
}
`;

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trivet-corefile-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** `stored`: the Corefile in the cluster, '' without the ConfigMap. */
function run(resolvConf: string, stored: string, ...args: readonly string[]) {
  const [resolv, have, written] = ['resolv.conf', 'have', 'written'].map((name) => join(directory, name));
  writeFileSync(resolv ?? '', resolvConf);
  writeFileSync(have ?? '', stored);
  writeFileSync(written ?? '', '');
  const program = shellProgram('components/kubeadm-addons/corefile.sh', { resolv_conf: resolvConfPath(resolv ?? '') });
  const { status, stderr } = runProgram(program, args, {
    kubectl: `case " $*" in *' get '*) cat ${have} ;; *' create '*) cat > ${written} ;; *) cat > /dev/null ;; esac`,
  });
  expect(stderr).toBe('');
  return { status, written: readFileSync(written ?? '', 'utf8') };
}

test('corefile.sh: without a name server, the forwarding becomes a comment, and the rest stays', () => {
  expect(run('search example.org\n', corefile, 'check').status).toBe(1);
  const { status, written } = run('search example.org\n', corefile);
  expect(status).toBe(0);
  expect(written).toBe(corefile.replace(/^ {4}forward[^}]*\}/m, (block) => block.replaceAll(/^/gm, '#')));
  expect(run('', written, 'check').status).toBe(0);
});

test('corefile.sh: nothing to do with a name server, or without kubeadm’s DNS', () => {
  expect(run('nameserver 192.0.2.53\n', corefile, 'check').status).toBe(0);
  expect(run('', '', 'check').status).toBe(0);
});
