/** Generates the tables of the pages in bench/ from bench/results: `node bench/table.ts` prints them, `--write` updates them. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageRoot } from '../src/local/package-root.ts';
import { addonsSchema, addonsTable } from './parts/addons-result.ts';
import { bringUpSchema, bringUpTable } from './parts/bring-up-result.ts';
import { careIdleSchema, careIdleTable } from './parts/care-idle-result.ts';
import { careSchema } from './parts/care-result.ts';
import { careStartSchema, careStartTable } from './parts/care-start-result.ts';
import { careTable } from './parts/care-table.ts';
import { certificatesSchema, certificatesTable } from './parts/certificates-result.ts';
import { dashboardSchema, dashboardTable } from './parts/dashboard-result.ts';
import { databaseSchema, databaseTable, fencingSchema, fencingTable } from './parts/data-results.ts';
import { defaultsSchema, defaultsTable } from './parts/defaults-result.ts';
import { demoSchema, demoTable } from './parts/demo-result.ts';
import { drillProbingSchema, drillProbingTable } from './parts/drill-probing-result.ts';
import { drillReportSchema, drillReportTable } from './parts/drill-report-result.ts';
import { endpointMoveSchema, endpointMoveTable } from './parts/endpoint-move-result.ts';
import { failoverSchema } from './parts/failover-result.ts';
import { failoverTable } from './parts/failover-table.ts';
import { withoutGoals } from './parts/figures.ts';
import {
  alarmSchema,
  alarmTable,
  guardSchema,
  guardTable,
  largeEtcdSchema,
  largeEtcdTable,
  storySchema,
  storyTable,
} from './parts/in-use-results.ts';
import { insertTable } from './parts/insert-table.ts';
import { loadSchema, loadTable } from './parts/load-result.ts';
import { membersSchema, membersTable } from './parts/members-result.ts';
import { operationsSchema, operationsTable } from './parts/operations-result.ts';
import { outcomesSchema, outcomesTable } from './parts/outcomes-result.ts';
import { planningSchema, planningTable, planObjectsSchema, planObjectsTable } from './parts/planning-result.ts';
import { reachSchema, reachTable } from './parts/reach-result.ts';
import { restoreSchema, restoreTable } from './parts/restore-result.ts';
import { loadResult, resultsDirectory } from './parts/results.ts';
import {
  deadNodesSchema,
  deadNodesTable,
  defragSchema,
  defragTable,
  rebootSchema,
  rebootTable,
  vipTimersSchema,
  vipTimersTable,
} from './parts/routine-results.ts';
import { repairsSchema, repairsTable, rotationSchema, rotationTable } from './parts/second-year-results.ts';
import { securitySchema, securityTable } from './parts/security-result.ts';
import { recorderSchema, recorderTable, timeMachineSchema, timeMachineTable } from './parts/time-machine-result.ts';
import { tunnelSchema, tunnelTable } from './parts/tunnel-result.ts';
import { upgradeSchema, upgradeTable } from './parts/upgrade-result.ts';
import { vipFaultsSchema, vipFaultsTable } from './parts/vip-faults-result.ts';

const { values } = parseArgs({
  options: { write: { type: 'boolean', default: false }, results: { type: 'string', default: resultsDirectory } },
});

const tables = {
  'bring-up': (result: unknown) => bringUpTable(bringUpSchema.parse(result)),
  defaults: (result: unknown) => defaultsTable(defaultsSchema.parse(result)),
  load: (result: unknown) => loadTable(loadSchema.parse(result)),
  demo: (result: unknown) => demoTable(demoSchema.parse(result)),
  planning: (result: unknown) => planningTable(planningSchema.parse(result)),
  guard: (result: unknown) => guardTable(guardSchema.parse(result)),
  addons: (result: unknown) => addonsTable(addonsSchema.parse(result)),
  reach: (result: unknown) => reachTable(reachSchema.parse(result)),
  security: (result: unknown) => securityTable(securitySchema.parse(result)),
  outcomes: (result: unknown) => outcomesTable(outcomesSchema.parse(result)),
  reboot: (result: unknown) => rebootTable(rebootSchema.parse(result)),
  defrag: (result: unknown) => defragTable(defragSchema.parse(result)),
  'plan-objects': (result: unknown) => planObjectsTable(planObjectsSchema.parse(result)),
  database: (result: unknown) => databaseTable(databaseSchema.parse(result)),
  fencing: (result: unknown) => fencingTable(fencingSchema.parse(result)),
  repairs: (result: unknown) => repairsTable(repairsSchema.parse(result)),
  rotation: (result: unknown) => rotationTable(rotationSchema.parse(result)),
  'dead-nodes': (result: unknown) => deadNodesTable(deadNodesSchema.parse(result)),
  'time-machine': (result: unknown) => timeMachineTable(timeMachineSchema.parse(result)),
  recorder: (result: unknown) => recorderTable(recorderSchema.parse(result)),
  'vip-timers': (result: unknown) => vipTimersTable(vipTimersSchema.parse(result)),
  'vip-faults': (result: unknown) => vipFaultsTable(vipFaultsSchema.parse(result)),
  tunnel: (result: unknown) => tunnelTable(tunnelSchema.parse(result)),
  'backup-alarm': (result: unknown) => alarmTable(alarmSchema.parse(result)),
  'large-etcd': (result: unknown) => largeEtcdTable(largeEtcdSchema.parse(result)),
  'in-use': (result: unknown) => storyTable(storySchema.parse(result)),
  'care-start': (result: unknown) => careStartTable(careStartSchema.parse(result)),
  'care-idle': (result: unknown) => careIdleTable(careIdleSchema.parse(result)),
  care: (result: unknown) => careTable(careSchema.parse(result)),
  dashboard: (result: unknown) => dashboardTable(dashboardSchema.parse(result)),
  'drill-probing': (result: unknown) => drillProbingTable(drillProbingSchema.parse(result)),
  'drill-report': (result: unknown) => drillReportTable(drillReportSchema.parse(result)),
  operations: (result: unknown) => operationsTable(operationsSchema.parse(result)),
  certificates: (result: unknown) => certificatesTable(certificatesSchema.parse(result)),
  members: (result: unknown) => membersTable(membersSchema.parse(result)),
  'endpoint-move': (result: unknown) => endpointMoveTable(endpointMoveSchema.parse(result)),
  upgrade: (result: unknown) => upgradeTable(upgradeSchema.parse(result)),
  restore: (result: unknown) => restoreTable(restoreSchema.parse(result)),
  failover: (result: unknown) => {
    const { data } = failoverSchema.safeParse(result);
    return data === undefined ? undefined : failoverTable(data);
  },
};

for (const page of ['README.md', 'components.md']) {
  const path = join(packageRoot(), 'bench', page);
  let text = await readFile(path, 'utf8');
  for (const [name, table] of Object.entries(tables)) {
    if (!text.includes(`<!-- begin ${name} -->`)) continue;
    const result = await loadResult(name, values.results);
    // Keep the old table if the result has an outdated format.
    const content = result === undefined ? 'Not measured yet.' : table(result);
    if (content === undefined) continue;
    if (!values.write) console.log(`## ${name}\n\n${content}\n`);
    text = insertTable(text, name, withoutGoals(content));
  }
  if (values.write) await writeFile(path, text);
}
