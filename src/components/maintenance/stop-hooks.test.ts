/** Runs stop_containers of maintenance.sh with a fake crictl and curl. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { chosenHost } from '../../model/chosen-hosts.ts';
import { maintenanceProgram } from './maintenance-program.ts';
import { stopHooks } from './stop-hooks.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 0 })), undefined);

/** Returns the calls, with | between their arguments. Each exec takes 12 s of the grace period, and fails. */
function callsFor(hook: object | undefined): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'trivet-hooks-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const log = `(IFS='|'; printf '%s\\n' "$*") >> ${root}/calls`;
  const programs = {
    crictl: `while [ "\${1#--}" != "$1" ]; do shift 2; done
case $1 in inspect) echo '"io.kubernetes.pod.terminationGracePeriod": "40"' ;; inspectp) echo 10.244.0.9 ;; *) ${log} ;; esac
[ "$1" != exec ] || { touch ${root}/later; exit 1; }`,
    date: `[ -e ${root}/later ] && echo 112 || echo 100`,
    curl: log,
    sleep: log,
  };
  for (const [name, text] of Object.entries(programs)) writeFileSync(join(root, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const annotations = {
    'io.kubernetes.container.preStopHandler': JSON.stringify(hook),
    'io.kubernetes.container.ports': '[{"name":"web","containerPort":8080}]',
  };
  const stdout = JSON.stringify({ containers: [{ id: 'c1', podSandboxId: 'p1', annotations }] });
  const input = stopHooks([]).parse({ code: 0, stdout, stderr: '' }).reveal();
  const [, ...args] = maintenanceProgram(cluster, chosenHost(cluster, 'm1')).argv('stop_containers', 'echo', 'c1');
  expect(runSync('sh', args, { input, env: { PATH: `${root}:/usr/bin:/bin` } })).toMatchObject({ status: 0, stderr: '' });
  return readFileSync(join(root, 'calls'), 'utf8').trimEnd().split('\n');
}

const stop = 'stop|--timeout|40|c1';
const curl = '-sgk|--noproxy|*|--max-time|40';

test.each([
  [undefined, [stop]],
  [
    { exec: { command: ['sh', '-c', `echo "it's $HOME"; }`] } },
    [`exec|--sync|--timeout|40|--|c1|sh|-c|echo "it's $HOME"; }`, 'stop|--timeout|28|c1'],
  ],
  [{ sleep: { seconds: 5 } }, ['5', stop]],
  [{ httpGet: { port: 'web', path: '/quit?now', scheme: 'HTTP' } }, [`${curl}|--url|http://10.244.0.9:8080/quit?now`, stop]],
  [
    { httpGet: { host: 'shop.example', port: 443, scheme: 'HTTPS', httpHeaders: [{ name: 'A', value: 'b c' }] } },
    [`${curl}|-H|A: b c|--url|https://shop.example:443/`, stop],
  ],
])('stop_containers runs the preStop hook %j before the stop signal', (hook, calls) => {
  expect(callsFor(hook)).toEqual(calls);
});
