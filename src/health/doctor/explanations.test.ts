import { expect, test } from 'vitest';
import { runSync } from '../../../test/fake-host/lasting-shell.ts';
import { explanations } from './explanations.ts';

const commands = Object.entries(explanations).map(([check, { see }]) => ({ check, see }));
const programs =
  /^(apt-mark|cat|curl|date|df|etcdctl|free|getent|grep|head|hostname|ip|iptables|ipvsadm|journalctl|kubeadm|kubectl|ls|nft|nproc|openssl|ping|sha256sum|ssh|sysctl|systemctl|tcpdump|timedatectl|trivet|\/usr\/local\/lib\/trivet\/(kernel-state|priority)) /;

test.each(commands)('$check: the shown commands can be pasted into a shell', ({ see }) => {
  expect(runSync('sh', ['-n', '-c', see]).stderr).toBe('');
  for (const command of see.split('; ')) {
    expect(`${command} `).toMatch(programs);
    // etcd refuses clients without a certificate.
    if (command.startsWith('etcdctl')) expect(command).toMatch(/--endpoints=\S+ --cacert=\S+ --cert=\S+ --key=\S+ /);
  }
});
