/** The gate in front of an apiserver that uses only the etcd member on its own host. */

import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { undoTable } from '../undo.ts';
import { apiGate, apiGateProgram, apiGateTable, apiGateUnit, apiGateUnitName } from './api-gate.ts';
import { watcherSteps } from './watcher-steps.ts';

const apiserverPort = 6443;

/** None without another control-plane node. */
export function gateSteps(host: Host, masters: readonly Host[]): readonly Step[] {
  const peers = masters.filter((master) => master !== host).map(({ internalAddress }) => internalAddress);
  if (peers.length === 0) return [];
  const table = `inet ${apiGateTable}`;
  return [
    ...watcherSteps(host, {
      id: 'etcd-access/gate',
      title: 'close the apiserver to clients while it has no etcd',
      program: apiGateProgram,
      script: apiGate({ address: host.internalAddress, port: apiserverPort, peers }),
      unitName: apiGateUnitName,
      unit: apiGateUnit(),
      undo: undoTable(table),
    }),
    // The table exists whether the gate is open or shut. The program creates it when it starts, and then decides again within 2 s.
    keepStep(host, 'etcd-access/keep-gate', {
      name: 'api-gate',
      tables: [table],
      restore: `systemctl try-restart ${apiGateUnitName}`,
    }),
  ];
}
