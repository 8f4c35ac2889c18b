/** Phases: with spec.fencing, every node runs the fencing agent; and control-plane nodes lift a fence after the next boot. */

import { masters, nodes } from '../../model/cluster.ts';
import type { Fencing } from '../../model/cluster-spec.ts';
import type { Fact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import type { Step } from '../../model/step.ts';
import { recordText } from '../../model/stored-format.ts';
import { processor } from '../host/architecture.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { shellProgram } from '../shell-program.ts';
import { fileStep, removeStep, serviceStep, stepOf, stoppedStep, unitStep } from '../steps.ts';
import { timerSteps } from '../timer-steps.ts';
import { agentDirectory, agentSettings, agentUnit, runDirectory } from './agent-files.ts';

const program = '/usr/local/lib/trivet/fencing-agent';
const powerOff = `${agentDirectory}/power-off`;

/** At a shutdown it stops after the pods, and may then stop the watchdog even without the API. */
const unit = `# Written by trivet.
[Unit]
Description=trivet: fences nodes that are cut off
After=network.target
Before=kubelet.service containerd.service kubepods.slice
StartLimitIntervalSec=0

[Service]
ExecStart=${program} fencing-agent
Restart=always
RestartSec=1
RuntimeDirectory=${runDirectory.replace('/run/', '')}
RuntimeDirectoryMode=0700
RuntimeDirectoryPreserve=yes
Nice=-15
CPUWeight=10000
MemoryLow=64M
OOMScoreAdjust=-1000

[Install]
WantedBy=multi-user.target
`;

export function unfenceSteps(host: Host): readonly Step[] {
  const script = shellProgram('components/node-fencing/unfence.sh', {});
  return timerSteps(host, { name: 'unfence', description: 'lifts the fence of nodes that have booted since', script, everySeconds: 10 });
}

export const nodeFencing: Phase = {
  name: 'node-fencing',
  summary: 'with spec.fencing, free the pods of dead nodes without a person',
  usualSeconds: 5,
  hosts: (cluster) => (cluster.fencing || cluster.ended?.includes('fencing') ? nodes(cluster) : []),
  adopted: true,
  plan: async (input) => {
    const { cluster, host } = input;
    if (cluster.fencing !== undefined) return agentSteps(input, cluster.fencing);
    const paths = [`/etc/systemd/system/${agentUnit}`, agentDirectory, program];
    return [
      stoppedStep(host, 'node-fencing/stop', agentUnit),
      ...paths.map((path, index) => removeStep(host, `node-fencing/no-${index}`, path)),
    ];
  },
};

async function agentSteps({ cluster, host, read }: PlanInput, fencing: Fencing): Promise<readonly Step[]> {
  const step = stepOf(host, 'node-fencing');
  const file = (name: string, content: string | Secret, mode = 0o600) =>
    fileStep(host, `node-fencing/${name}`, `${agentDirectory}/${name}`, content, { mode, restarts: agentUnit });
  const [executable, master] = await Promise.all([cluster.careExecutable?.(await read(host, processor)), completedMaster(cluster, read)]);
  const { path: source = '', sha256 = '', bytes = 0 } = executable ?? {};
  const upload = { kind: 'upload', source, path: program, sha256, bytes, mode: 0o755, restarts: agentUnit } as const;
  const isMaster = masters(cluster).includes(host);
  const runs = serviceStep(
    host,
    'node-fencing/service',
    agentUnit,
    'watchdog' in fencing ? 'reset this node if it is cut off' : 'report to the other nodes',
  );
  const lacksDevice = 'watchdog' in fencing && !(await read(host, exists(fencing.watchdog)));
  return [
    ...(isMaster ? unfenceSteps(host) : []),
    ...(executable ? [step('program', `upload ${program} (${Math.round(bytes / 1e6)} MB)`, upload)] : []),
    file('key', master ? await read(master, sharedKey) : ''),
    file('settings.json', recordText(agentSettings(cluster, fencing, host))),
    isMaster && 'powerOff' in fencing
      ? file(
          'power-off',
          `#!/usr/bin/env bash\n# Written by trivet.\nset -eo pipefail\nexport TRIVET_HOST=\${1:?name of a host}\n${fencing.powerOff}\n`,
          0o700,
        )
      : removeStep(host, 'node-fencing/no-power-off', powerOff),
    { ...unitStep(host, 'node-fencing/unit', agentUnit, unit), effects: { changes: [{ verb: 'create', object: whatItDoes(fencing) }] } },
    {
      ...runs,
      undo: { removes: [agentDirectory, runDirectory] },
      ...(nodes(cluster).length < 3 && { warning: 'nothing will be fenced: that needs three nodes' }),
      ...(lacksDevice && {
        warning: `${fencing.watchdog} does not exist, so this node will not be fenced: enable its watchdog in the firmware or hypervisor, and load the driver, such as iTCO_wdt or i6300esb`,
      }),
    },
    step('answers', 'wait for the fencing agent', {
      kind: 'wait',
      argv: ['sh', '-c', `[ "$(cat ${runDirectory}/pid)" = "$(systemctl show -p MainPID --value ${agentUnit})" ]`, 'fencing-runs'],
      everySeconds: 1,
      deadlineSeconds: 60,
      hint: `journalctl -u ${agentUnit} shows why`,
    }),
  ];
}

function whatItDoes(fencing: Fencing): string {
  const how = 'watchdog' in fencing ? 'resets itself' : 'is switched off';
  return `fencing: from now on, a node that is cut off ${how}, and its pods without a controller end for good`;
}

/** Agents sign their messages with it. Derived, so that a plan is the same each time; then kept, so that it outlives its source. */
const sharedKey: Fact<Secret> = {
  name: 'fencing-key',
  secret: true,
  argv: [
    'sh',
    '-c',
    `cat ${agentDirectory}/key 2> /dev/null || echo fencing | cat - /etc/kubernetes/pki/sa.key | sha256sum`,
    'fencing-key',
  ],
  parse: ({ stdout }) => new Secret(stdout.slice(0, 64)),
};

function exists(path: string): Fact<boolean> {
  return { name: `exists ${path}`, argv: ['test', '-e', path], parse: ({ code }) => code === 0 };
}
