/** Subject: the services of the cluster run, and start at boot. */

import { runUnit } from './fixes.ts';
import { error, type Subject, warning } from './subject.ts';

/** Other checks report these when they are stopped. */
const known = ['containerd', 'kubelet', 'keepalived', 'trivet-kernel-state', 'trivet-balancer', 'trivet-care'].map(
  (name) => `${name}.service`,
);

export const units: Subject = {
  means: 'The host lacks a service of the cluster now, or after its next boot.',
  see: "systemctl list-units --all 'trivet-*' containerd kubelet keepalived",
  reads: {
    units: `all=$(systemctl list-unit-files --no-legend --type=service 'trivet-*' containerd.service kubelet.service keepalived.service | cut -d ' ' -f 1 | grep -v @)
[ -z "$all" ] || systemctl show -p Id,Type,ActiveState,UnitFileState,RemainAfterExit $all`,
  },
  judge: ({ hosts }) =>
    hosts.flatMap(({ host, text }) =>
      text('units')
        .split(/\n\s*\n/)
        .map((block) => new Map(Array.from(block.matchAll(/^(\w+)=(.*)$/gm), ([, key = '', value = '']) => [key, value])))
        .flatMap((unit) => {
          const [id = '', active = '', enabled = ''] = [unit.get('Id'), unit.get('ActiveState'), unit.get('UnitFileState')];
          const runsOnce = unit.get('Type') === 'oneshot' && unit.get('RemainAfterExit') !== 'yes';
          if (active === 'active' && enabled === 'disabled') {
            return [warning(host.name, `${id} runs, but does not start at boot`, `systemctl enable ${id}`, { fix: runUnit(id) })];
          }
          const stopped = active === 'failed' || (active === 'inactive' && enabled === 'enabled' && !runsOnce);
          if (!stopped || known.includes(id)) return [];
          return [error(host.name, `${id} is not running (${active})`, `journalctl -u ${id}; systemctl start ${id}`, { fix: runUnit(id) })];
        }),
    ),
};
