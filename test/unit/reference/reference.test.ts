/** docs/reference/ is generated from the code. `TRIVET_UPDATE_GOLDEN=1 npx vitest run test/unit/reference` updates it. */

import { test } from 'vitest';
import { storedAddon } from '../../../src/addons/records.ts';
import { describeSchemes, everyFault, type Outcome, type SchemeDescription } from '../../../src/cli/describe-schemes.ts';
import { storedRestore } from '../../../src/components/backup/restore-record.ts';
import { storedLeftEndpoint, storedMove } from '../../../src/components/endpoint-move/move-record.ts';
import { storedMaintenance } from '../../../src/components/host/maintenance-record.ts';
import { storedUpgrade } from '../../../src/components/kubeadm/upgrade-record.ts';
import { storedDns } from '../../../src/components/kubeadm-addons/dns.ts';
import { storedOperation } from '../../../src/components/records/operation-record.ts';
import { storedRepairs } from '../../../src/components/repair/repair-record.ts';
import { givenProxySettings, givenSettings } from '../../../src/components/settings/cluster-settings.ts';
import { appliedSettings } from '../../../src/components/settings/settings-steps.ts';
import { explanations } from '../../../src/health/doctor/explanations.ts';
import { safeFixes } from '../../../src/health/doctor/fixes.ts';
import { failureCodes } from '../../../src/model/failure-codes.ts';
import type { Operation } from '../../../src/model/operation.ts';
import type { RecordDefinition } from '../../../src/model/stored-format.ts';
import { renewCertificates } from '../../../src/operations/certificates/stages.ts';
import { remove, replace } from '../../../src/operations/members/stages.ts';
import { reset } from '../../../src/operations/reset/stages.ts';
import { up } from '../../../src/operations/up/stages.ts';
import { expectDocument } from './expect-document.ts';

test('failures.md lists every failure code with its meaning', () => {
  const rows = Object.entries(failureCodes).map(([code, meaning]) => `| \`${code}\` | ${meaning} |`);
  expectDocument(
    'failures.md',
    `# Failure codes\n\nPermanent: never renamed, never reused.\n\n| code | meaning |\n|---|---|\n${rows.join('\n')}\n`,
  );
});

test('phases.md lists the operations with their phases', () => {
  expectDocument(
    'phases.md',
    `# Operations and their phases\n\nFor \`--from\` and \`--only\`. Phases on one line run side by side; a rolling stage takes one host after another.\n\n${[up, remove, replace, renewCertificates({ expired: [], gate: [] }), reset].map(operationText).join('\n')}`,
  );
});

test('doctor.md lists every check of doctor, and its fixes', () => {
  const rows = Object.entries(explanations).map(
    ([name, { means, see }]) => `| \`${name}\` | ${means} | \`${see.replaceAll('|', '\\|')}\` |`,
  );
  const fixes = safeFixes.map(({ does, undo }) => `| ${does} | ${undo} |`);
  expectDocument(
    'doctor.md',
    `# Checks of trivet doctor\n\nRun the commands with \`kubectl\` and \`trivet\` on your computer, after \`trivet kubeconfig\`, and all others as root on the host of the finding. Replace HOST and NAME. An etcd outside the control plane has its certificates elsewhere: [etcd.md](../etcd.md).\n\n| check | what a finding means | how to see it |\n|---|---|---|\n${rows.join('\n')}\n\n## What --fix may do\n\n| fix | undo |\n|---|---|\n${fixes.join('\n')}\n`,
  );
});

test('records.md lists every record with its place, format and remedy', () => {
  const table = (records: readonly RecordDefinition<unknown>[]) => {
    const code = (text: string) =>
      text.replaceAll(/(?<!\S)(\/var\S+|\{\S+\}|trivet-addon-\*)|(?:kubectl|trivet (?=[a-z]+( [a-zA-Z]+)*$))[^;]*/g, '`$&`');
    const rows = records.map(({ place, purpose, version, remedy }) => `| ${code(place)} | ${purpose} | ${version} | ${code(remedy)} |`);
    return `| place | holds | format | if it is damaged |\n|---|---|---|---|\n${rows.join('\n')}`;
  };
  expectDocument(
    'records.md',
    `# Records

trivet validates each record when it reads it. A damaged one is the error \`DAMAGED_RECORD\`, and one of a later release \`NEWER_FORMAT\`.

## Operations that are under way
\`status\`, \`doctor\` and every command that changes the cluster name these first: [what runs meanwhile](../in-use.md#unfinished-operations).

${table([storedRestore, storedUpgrade, storedMove, storedMaintenance, storedOperation])}

## What was applied
${table([givenSettings, givenProxySettings, appliedSettings, storedDns, storedAddon, storedLeftEndpoint, storedRepairs])}

The annotation \`trivet.dev/rehearsed-at\` of the namespace kube-system has the time at which a copy of a backup was last restored for a trial.
`,
  );
});

const outcomeTexts: Readonly<Record<Outcome, string>> = {
  survived: 'yes',
  'not-survived': '**no**',
  'not-there': '–',
  unknown: 'depends on yours',
};

test('schemes.md lists every scheme with what it survives, does not survive and costs', () => {
  const schemes = describeSchemes();
  const rows = schemes.map(
    ({ variant, outcomes }) => `| \`${variant}\` | ${outcomes.map(({ outcome }) => outcomeTexts[outcome]).join(' | ')} |`,
  );
  expectDocument(
    'schemes.md',
    `# Schemes

Each name is a value of \`scheme\` in the cluster file, and of \`--scheme\`. "–": not applicable. "depends on yours": on your load balancer. How to choose: [../schemes.md](../schemes.md).

| survives | ${everyFault.map(({ briefly }) => briefly).join(' | ')} |
|---|${everyFault.map(() => '---|').join('')}
${rows.join('\n')}

${schemes.map(schemeText).join('\n')}`,
  );
});

function schemeText({ variant, summary, costs }: SchemeDescription): string {
  return `## ${variant}\n${summary}\n\nCosts:\n${costs.map((cost) => `- ${cost}\n`).join('')}`;
}

function operationText({ name, summary, stages }: Operation): string {
  const lines = stages.map(
    ({ kind, phases }, index) =>
      `${index + 1}. ${kind === 'rolling' ? 'rolling: ' : ''}${phases.map((phase) => `**${phase.name}**: ${phase.summary} (usually ${phase.usualSeconds} s)`).join('; ')}`,
  );
  return `## trivet ${name}\n${summary}\n\n${lines.join('\n')}\n`;
}
