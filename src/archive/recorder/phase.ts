/** Phase: every control-plane node runs the recorder, if the cluster file names a storage. */

import { stepOf } from '../../components/steps.ts';
import { masters } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Phase } from '../../model/phase.ts';
import { recorderDirectory, recorderUnit } from './paths.ts';

export const offSite: Phase = {
  name: 'off-site',
  summary: 'copy backups and changes to the storage',
  usualSeconds: 3,
  hosts: (cluster) => (cluster.etcd.name === 'foreign' ? [] : masters(cluster)),
  adopted: true,
  plan: async ({ cluster, host, read }) => {
    const { storage } = cluster.backup;
    // An operation without the executable only updates a recorder.
    if (!(storage && cluster.careExecutable) && !(await read(host, hasRecorder))) return [];
    // Other clusters do not load age.
    if (storage !== undefined) return (await import('./recorder-steps.ts')).recorderSteps({ cluster, host, read }, storage);
    const step = stepOf(host, 'off-site');
    return [
      step('stop', 'copy nothing to a storage', { kind: 'service', unit: recorderUnit, enabled: false, active: false }),
      step('forget', 'remove the credentials of the storage', { kind: 'remove', path: recorderDirectory }),
    ];
  },
};

const hasRecorder: Fact<boolean> = {
  name: 'has-recorder',
  lasting: true,
  argv: ['test', '-e', `${recorderDirectory}/settings.json`],
  parse: ({ code }) => code === 0,
};
