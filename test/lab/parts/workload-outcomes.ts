/** What ran before a drain or a reboot runs afterwards. */

import { expect, onTestFinished, test } from 'vitest';
import { maintenancePath } from '../../../src/components/host/maintenance-record.ts';
import { outputOf, trivet } from '../on-lab.ts';
import { fill, harmingNothing } from './in-use.ts';
import { hello, job, object, outcomeLab, pods } from './outcome-lab.ts';
import { bootOf } from './routine-suite.ts';

const hosts = ['m1', 'm2', 'm3', 'w1'];

export function workloadOutcomes(name: string, figures: Record<string, unknown>): void {
  const { file, set, run, kubectl, refusal, given } = outcomeLab(name);
  const deployment = (app: string, image: string) =>
    object('apps/v1', 'Deployment', app, { spec: pods(app, { containers: [{ ...hello, image, imagePullPolicy: 'Never' }] }) });
  const onAll = (script: string) => Promise.all(hosts.map((host) => outputOf(name, host, script)));

  test('a reboot waits for a Job and for dpkg, and stops at a workload that does not return, but not at one that was broken', async () => {
    const image = 'example.com/by-hand:v1';
    const tag = `ctr -n k8s.io images tag --force ${hello.image} ${image}`;
    await onAll(`ctr -n k8s.io images rm ${image}`);
    await fill(name);
    await given(deployment('lonely', image), deployment('broken', 'example.org/none:1'));
    await kubectl('rollout status deployment/lonely --timeout=60s');
    await given(job('once', '/usr/bin/sleep 25'));
    await kubectl("wait job once '--for=jsonpath={.status.ready}=1'");
    await outputOf(
      name,
      'w1',
      `mkdir -p -m 755 /tmp/slow/DEBIAN; cd /tmp/slow/DEBIAN
printf 'Package: slow\\nVersion: 1\\nArchitecture: all\\nMaintainer: none\\nDescription: none\\n' > control
printf '#!/bin/sh\\nuntil [ -e ${maintenancePath} ]; do sleep 1; done; sleep 20\\n' > postinst; chmod 755 postinst
dpkg-deb -b /tmp/slow && systemd-run timeout 300 dpkg -i /tmp/slow.deb`,
    );
    const before = await bootOf(name, 'm1');
    const reboot = ['reboot', 'w1', 'm1', '--no-clients', '--workload-timeout', '30'];
    const text = await refusal(...reboot);
    expect(text).toMatch(/only replica.*Deployment default\/lonely/);
    expect(text).toMatch(/waits for the end: Job default\/once/);
    expect(text).toMatch(/shop\/agent\S+ tolerates a cordon/);
    const stop = /error .*Deployment default\/lonely has 0 of its 1 ready pods \(lonely-\S+ on m\d: ErrImageNeverPull/;
    expect(text).toMatch(stop);
    expect(text).not.toContain('default/broken has');
    expect(await kubectl('get job once')).toContain('Complete');
    expect(await outputOf(name, 'w1', 'dpkg -s slow && dpkg -P slow')).toContain('install ok installed');
    expect(await refusal(...reboot.with(-1, '1'))).toMatch(stop);
    expect(await bootOf(name, 'm1')).toBe(before);
    await onAll(tag);
    await run('maintenance', 'end', 'w1');
    expect(await kubectl('get deployment lonely')).toContain('1/1');
    expect(await kubectl('get nodes -o yaml')).not.toContain('trivet.dev/workloads');
  });

  /** Both replicas of shop/front begin on w1. Each host asks them five times a second, unless it reboots. */
  async function rebootAll(...flags: readonly string[]) {
    await fill(name);
    await kubectl('cordon m1 m2 m3');
    await kubectl("-n shop delete pods -l 'app in (front,web,cache)'");
    await kubectl('-n shop rollout status deployment --timeout=120s');
    await kubectl('uncordon m1 m2 m3');
    const address = await kubectl("-n shop get service front -o 'jsonpath={.spec.clusterIP}'");
    await onAll(`cat > /opt/user.sh << 'END'
while sleep 0.2; do grep -qs rebooting ${maintenancePath} || curl -s -m 5 -o /dev/null -w "%{http_code} $(date +%T) $HOSTNAME\\n" http://${address}/ >> /opt/user.log; done
END
printf '[Service]\\nExecStart=/bin/bash /opt/user.sh\\nRuntimeMaxSec=1h\\n[Install]\\nWantedBy=multi-user.target\\n' > /etc/systemd/system/asking.service
rm -f /opt/user.log; systemctl enable --now asking`);
    let seconds = 0;
    await harmingNothing(name, async () => {
      ({ seconds } = JSON.parse(await run('reboot', '-o', 'json', ...flags)));
    }).finally(() => onAll('systemctl disable --now asking'));
    const answers = (await onAll('cat /opt/user.log')).join('\n').split('\n');
    const failed = answers.filter((line) => !line.startsWith('200'));
    console.log(seconds, answers.length, failed);
    return { seconds, requests: answers.length, failed: failed.length };
  }

  test('all hosts reboot, and two replicas without a budget fail no request', async () => {
    const checked = await rebootAll();
    expect(checked.requests).toBeGreaterThan(100);
    expect(checked.failed).toBe(0);
    figures.reboot = { checked, unchecked: await rebootAll('--workload-timeout', '0') };
  });

  test('a new NoExecute taint names the pods, and evicts them within their budgets', async () => {
    await fill(name);
    onTestFinished(async () => {
      set('hosts.3.taints', []);
      await run('up');
    }, 300_000);
    set('hosts.3.taints', [{ key: 'example.org/away', effect: 'NoExecute' }]);
    await harmingNothing(name, async () =>
      expect(await trivet(['up', '-y', '-f', file])).toMatchObject({
        code: 0,
        stderr: expect.stringContaining('debug-w1 (nothing starts it again)'),
      }),
    );
    expect(await kubectl('get node w1 -o \'jsonpath={.spec.unschedulable}{..taints[?(@.effect=="NoExecute")].key}\'')).toBe(
      'example.org/away',
    );
  });
}
