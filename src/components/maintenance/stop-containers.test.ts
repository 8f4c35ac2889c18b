/** Runs stop_containers of maintenance.sh with a fake crictl and curl. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { bind, clusterFile, specOf } from '../../../test/fake-host/rehearsal.ts';
import { chosenHost } from '../../model/chosen-hosts.ts';
import { maintenanceProgram } from './maintenance-program.ts';

const cluster = bind(specOf(clusterFile({ masters: 1, workers: 0 })), undefined);

/** Returns the calls, with | between their arguments. Each exec takes 12 s of the grace period, and fails. */
function callsFor(hook: object | undefined): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'trivet-hooks-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const log = `(IFS='|'; printf '%s\\n' "$*") >> ${root}/calls`;
  const programs = {
    crictl: `while [ "\${1#--}" != "$1" ]; do shift 2; done
case $* in
  *GracePeriod*) echo 40 ;;
  *preStopHandler*) cat ${root}/hook ;;
  *container.ports*) echo '[{"name":"other","containerPort":1},{"name":"web","containerPort":8080,"protocol":"TCP"}]' ;;
  inspect*) echo 10.244.0.9 ;;
  *) ${log} ;;
esac
[ "$1" != exec ] || { touch ${root}/later; exit 1; }`,
    date: `[ -e ${root}/later ] && echo 112 || echo 100`,
    curl: `set -- "$@" "$(xargs)"; ${log}`,
    sleep: log,
  };
  for (const [name, text] of Object.entries(programs)) writeFileSync(join(root, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const asGo = (text: string) => text.replaceAll(/[<>&]/g, (one) => `\\u00${one.charCodeAt(0).toString(16)}`);
  writeFileSync(join(root, 'hook'), `${hook ? asGo(JSON.stringify(hook)) : '<no value>'}\n`);
  const [, ...args] = maintenanceProgram(cluster, chosenHost(cluster, 'm1')).argv('stop_containers', 'echo', 'c1');
  expect(runSync('sh', args, { env: { PATH: `${root}:/usr/bin:/bin` } })).toMatchObject({ status: 0, stderr: '' });
  return readFileSync(join(root, 'calls'), 'utf8').trimEnd().split('\n');
}

const stop = 'stop|--timeout|40|c1';
const curl = '-sgk|--noproxy|*|--max-time|40|-H|@-';

test.each([
  [undefined, [stop]],
  [
    { exec: { command: ['sh', '-c', `echo "it's $HOME"; }`] } },
    [`exec|--sync|--timeout|40|--|c1|sh|-c|echo "it's $HOME"; }`, 'stop|--timeout|28|c1'],
  ],
  [
    { exec: { command: ['sh', '', 'a\\n\\u003c "1" > 2 && 数据 $(id) `id` 100%s.\n\n', '\\'] } },
    ['exec|--sync|--timeout|40|--|c1|sh||a\\n\\u003c "1" > 2 && 数据 $(id) `id` 100%s.', '', '|\\', 'stop|--timeout|28|c1'],
  ],
  [{ sleep: { seconds: 5 } }, ['5', stop]],
  [{ httpGet: { port: 'web', path: '/quit?now', scheme: 'HTTP' } }, [`${curl}|--url|http://10.244.0.9:8080/quit?now|`, stop]],
  [
    { httpGet: { host: 'shop.example', port: 443, scheme: 'HTTPS', httpHeaders: [{ name: 'A', value: 'b c' }] } },
    [`${curl}|--url|https://shop.example:443/|A: b c`, stop],
  ],
])('stop_containers runs the preStop hook %j before the stop signal', (hook, calls) => {
  expect(callsFor(hook)).toEqual(calls);
});
