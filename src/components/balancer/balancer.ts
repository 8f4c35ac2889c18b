/** haproxy or nginx on one host, in front of all apiservers. */

import { createHash } from 'node:crypto';
import { masters } from '../../model/cluster.ts';
import type { Balancer, ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { fileStep, removeStep, serviceStep, stoppedStep, unitStep, userStep } from '../steps.ts';
import type { HostPrograms } from '../tools/installed-tools.ts';
import { balancerUnit, nginxLoadedDigest } from './balancer-unit.ts';
import { type BalancerInput, haproxyConfig } from './haproxy.ts';
import { haproxyApply, haproxyCheck } from './haproxy-servers.ts';
import { nginxConfig, nginxSocket } from './nginx.ts';

const unit = 'trivet-balancer.service';
const unitPath = `/etc/systemd/system/${unit}`;
const paths = { haproxy: '/etc/trivet/balancer/haproxy.cfg', nginx: '/etc/trivet/balancer/nginx.conf' } as const;

export function balancerPackages(proxy: Balancer): readonly string[] {
  return proxy === 'haproxy' ? ['haproxy', 'socat'] : ['nginx', 'libnginx-mod-stream'];
}

/**
 * The socket by which the VIP watcher checks the balancer. undefined for haproxy: it only forwards to apiservers that serve, so the
 * endpoint itself is checked.
 */
export function balancerSocket(proxy: Balancer): string | undefined {
  return proxy === 'nginx' ? nginxSocket : undefined;
}

/** The settings of a balancer in front of all apiservers. `balancers`: how many hosts run one. */
export function balancerInput(
  cluster: ClusterSpec,
  listen: { readonly address: string; readonly port: number },
  balancers: number,
  programs: HostPrograms,
): BalancerInput {
  return {
    listenAddress: listen.address,
    listenPort: listen.port,
    backends: masters(cluster).map((master) => ({ name: master.name, address: master.internalAddress, port: 6443 })),
    balancers,
    programs,
  };
}

export function balancerSteps(host: Host, proxy: Balancer, input: BalancerInput): readonly Step[] {
  const configPath = paths[proxy];
  const [config, applyStep] = proxy === 'haproxy' ? haproxySteps(input) : nginxSteps(input);
  const other = proxy === 'haproxy' ? paths.nginx : paths.haproxy;
  return [
    ...(input.programs?.kind === 'bundled' ? [userStep(host, 'endpoint/balancer-user', input.programs[proxy].user, '/nonexistent')] : []),
    // Restarts nothing: the last step applies the file to the running balancer without cutting connections.
    fileStep(host, 'endpoint/balancer-config', configPath, config),
    unitStep(host, 'endpoint/balancer-unit', unit, balancerUnit({ program: proxy, configPath }, input.programs)),
    {
      ...serviceStep(host, 'endpoint/trivet-balancer', unit, `run ${proxy} in front of the apiservers`),
      undo: { removes: ['/run/trivet-balancer'] },
    },
    { id: 'endpoint/balancer-servers', host: host.name, ...applyStep },
    removeStep(host, 'endpoint/no-other-balancer', other),
  ];
}

/** Removes the balancer of an earlier scheme. */
export function noBalancerSteps(host: Host): readonly Step[] {
  return [
    stoppedStep(host, 'endpoint/no-trivet-balancer', unit, 'stop the load balancer'),
    removeStep(host, 'endpoint/no-balancer-unit', unitPath),
    removeStep(host, 'endpoint/no-haproxy', paths.haproxy),
    removeStep(host, 'endpoint/no-nginx', paths.nginx),
  ];
}

type ApplyStep = Pick<Step, 'title' | 'action'>;

function haproxySteps(input: BalancerInput): readonly [string, ApplyStep] {
  const action: Step['action'] = {
    kind: 'command',
    argv: ['sh', '-c', haproxyApply(input, unit)],
    check: ['sh', '-c', haproxyCheck(input)],
    timeoutSeconds: 60,
    hint: `${input.programs?.sbin ?? '/usr/sbin'}/haproxy -c -f ${paths.haproxy}; journalctl -u ${unit} -n 50`,
  };
  return [haproxyConfig(input), { title: `haproxy balances over ${names(input)}`, action }];
}

function nginxSteps(input: BalancerInput): readonly [string, ApplyStep] {
  const config = nginxConfig(input);
  const action: Step['action'] = {
    kind: 'command',
    argv: ['systemctl', 'reload', unit],
    check: ['grep', '-qs', `^${createHash('sha256').update(config).digest('hex')} `, nginxLoadedDigest],
    timeoutSeconds: 60,
    hint: `${input.programs?.sbin ?? '/usr/sbin'}/nginx -t -c ${paths.nginx}; journalctl -u ${unit} -n 50`,
  };
  return [config, { title: `nginx balances over ${names(input)}`, action }];
}

function names({ backends }: BalancerInput): string {
  return backends.map(({ name }) => name).join(', ');
}
