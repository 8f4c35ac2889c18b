/** Implements trivet validate. */

import { plural } from '../../model/text.ts';
import { validateFiles } from '../../operations/local-files/validate-files.ts';
import { type ClusterOptions, readClusterSpec } from '../cluster-options.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { type OutputFormat, printResult } from '../print-result.ts';

export async function validate(options: ClusterOptions & { readonly output?: OutputFormat }): Promise<void> {
  const ofFile: string[] = [];
  const spec = await readClusterSpec(options, (message) => ofFile.push(message));
  const { objects, unchecked, warnings: ofAddons } = await validateFiles(spec);
  const warnings = [...ofFile, ...ofAddons];
  const addons = spec.addons?.length ?? 0;
  const lines = [
    `${spec.name}: valid; ${plural(spec.hosts.length, 'host')}, ${plural(addons, 'add-on')} with ${plural(objects, 'object')}`,
    ...warnings.map((line) => `  warning: ${line}`),
    ...unchecked.map((line) => `  not checked: ${line}`),
  ];
  await printResult(options.output, {
    data: { cluster: spec.name, hosts: spec.hosts.length, addons, objects, warnings, unchecked },
    text: () => fitTerminal(`${lines.join('\n')}\n`, process.stdout),
  });
}
