/** Measures `trivet backup now` with and without etcd's alarm NOSPACE, in turns. */

import { parseArgs } from 'node:util';
import { labWithCluster, removeLab } from './parts/bench-lab.ts';
import { etcdctl } from './parts/cluster-state.ts';
import { alarmTable } from './parts/in-use-results.ts';
import { interruptible } from './parts/interruptible.ts';
import { onMachine } from './parts/on-machine.ts';
import { raiseAlarm } from './parts/raise-alarm.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-backup-alarm' },
    bundle: { type: 'string' },
    runs: { type: 'string', default: '5' },
    keep: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
    'limit-minutes': { type: 'string', default: '20' },
  },
});

await interruptible(Number(values['limit-minutes']), async (signal) => {
  const benchLab = await labWithCluster({ name: values.name, bundle: values.bundle }, signal);
  try {
    const { lab, clusterFile } = benchLab;
    const backUp = async () => (await trivetSucceeds(['backup', 'now', '-f', clusterFile], signal)).seconds;
    const without: number[] = [];
    const alarm: number[] = [];
    for (let run = 1; run <= Number(values.runs); run++) {
      without.push(await backUp());
      await onMachine(lab, 'm1', raiseAlarm);
      alarm.push(await backUp().finally(() => onMachine(lab, 'm1', `${etcdctl} alarm disarm`)));
    }
    const on = await surroundings();
    await saveResult('backup-alarm', { on, without, alarm }, values.results);
    console.log(alarmTable({ on, without, alarm }));
  } finally {
    await removeLab(benchLab, values.keep);
  }
});
