/** Powers off, reboots or freezes a host. */

import { mainMaster } from '../drills/choose-victims.ts';
import type { Fault, FaultScripts } from './fault.ts';
import { packetFault } from './network-faults.ts';
import { unavailable } from './shell-parts.ts';

/** Outside a lab, isolates the host completely instead, also from its operator. */
export const powerOff = packetFault({
  name: 'machine-power-off',
  group: 'machine',
  summary: 'power off a control-plane node; outside a lab, cut it off the network',
  refutes: 'machine-power-off',
  holdSeconds: 45,
  choose: mainMaster,
  effects: ['member-lost', 'apiserver-lost', 'vrrp-cut'],
  inLab: 'off',
  cutsOffOperator: true,
  rules: () => ({ in: ['drop'], out: ['drop'], allowSsh: false, arp: { in: 'drop', out: 'drop' } }),
});

export const frozen: Fault = {
  name: 'machine-frozen',
  group: 'machine',
  summary: 'freeze a control-plane node; its connections stay open',
  holdSeconds: 45,
  choose: mainMaster,
  effects: ['member-lost', 'apiserver-lost', 'vrrp-cut', 'frozen'],
  inLab: 'frozen',
  scripts: () => unavailable('a host can be frozen only in a lab'),
};

const bootId = '/proc/sys/kernel/random/boot_id';
/** Delay, so that the answer is sent first. */
const laterMs = 300;

export const rebootScripts: FaultScripts = {
  available: `[ -r ${bootId} ] || { echo 'its kernel provides no boot id'; exit 1; }\n`,
  // Idempotent: does not reboot the host again after it has come back.
  inject: `if [ ! -s "$drill/boot-id" ]; then
  cat ${bootId} > "$drill/boot-id" && sync "$drill/boot-id"
  setsid sh -c 'sleep 0.3; exec systemctl reboot' < /dev/null > /dev/null 2>&1 &
  echo "effect $(($(date +%s%N) + ${laterMs}000000))"
fi
`,
  recover: '',
  gone: `[ -s "$drill/boot-id" ] || exit 0
if [ "$(cat "$drill/boot-id")" = "$(cat ${bootId})" ]; then echo 'it has not rebooted yet'; exit 1; fi
`,
};

/** In a lab, switches the power off and on. */
export const reboot: Fault = {
  name: 'machine-reboot',
  group: 'machine',
  summary: 'reboot a control-plane node',
  holdSeconds: 0,
  choose: mainMaster,
  effects: ['member-lost', 'vrrp-cut'],
  inLab: 'off',
  scripts: (_host, { lab }) => (lab === undefined ? rebootScripts : unavailable('a lab host can be rebooted only by its power switch')),
};
