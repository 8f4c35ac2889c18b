/** Implements trivet endpoint check: which apiservers each node reaches, and how long an idle connection stays open. */

import type { Emit } from '../../model/event.ts';
import { checkEndpoint } from '../../operations/inspect/check-endpoint.ts';
import { endpointText } from '../../operations/inspect/endpoint-report.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { type OutputFormat, printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';

export interface EndpointCheckOptions extends ClusterOptions {
  /** Seconds; undefined: skip this check. */
  readonly idle?: number;
  readonly output?: OutputFormat;
}

/** Sets exit status 1 if there are problems. */
export async function endpointCheck(options: EndpointCheckOptions): Promise<void> {
  const progress: Emit = (event) => {
    if (event.kind === 'progress') process.stderr.write(`${event.message}\n`);
  };
  await withCluster(options, { bundle: false }, async (session) => {
    const report = await checkEndpoint({ ...session, emit: progress }, options.idle);
    await printResult(options.output, { data: report, text: () => endpointText(report) });
    if (!report.good) process.exitCode = 1;
  });
}
