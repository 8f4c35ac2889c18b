/** Implements trivet schemes: lists the high-availability schemes with what each survives and costs. */

import { describeSchemes } from '../describe-schemes.ts';
import { helpWidth } from '../help/help-text.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { schemesText } from '../schemes-text.ts';

export async function schemes(options: { readonly output?: OutputFormat }): Promise<void> {
  const described = describeSchemes();
  await printResult(options.output, {
    data: { schemes: described },
    text: () => schemesText(described, Math.min(80, helpWidth())),
    names: () => described.map(({ variant }) => variant),
  });
}
