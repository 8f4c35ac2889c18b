/** Leaves a cluster with short-lived certificates alone, and counts failed requests: its timers must renew them in time. */

import { readFile, writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Probed, whileProbing } from './parts/api-probes.ts';
import { freshLab, removeLab, withValidity } from './parts/bench-lab.ts';
import { certificatesTable } from './parts/certificates-result.ts';
import { interruptible } from './parts/interruptible.ts';
import { masterNames } from './parts/on-machine.ts';
import { resultsDirectory, saveResult } from './parts/results.ts';
import { surroundings } from './parts/surroundings.ts';
import { trivetSucceeds } from './parts/timed-run.ts';

const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'bench-certificates' },
    bundle: { type: 'string' },
    /** kubeadm's certificateValidityPeriod. */
    validity: { type: 'string', default: '30m0s' },
    minutes: { type: 'string', default: '120' },
    /** external: a member as a systemd unit on each control-plane node. */
    etcd: { type: 'string', default: 'stacked' },
    keep: { type: 'boolean', default: false },
    results: { type: 'string', default: resultsDirectory },
  },
});
const minutes = Number(values.minutes);

await interruptible(minutes + 15, async (signal) => {
  const on = await surroundings();
  const benchLab = await freshLab({ name: values.name, bundle: values.bundle }, signal);
  const { lab, clusterFile } = benchLab;
  try {
    await writeFile(clusterFile, withShortCertificates(await readFile(clusterFile, 'utf8')));
    await trivetSucceeds(['up', '-f', clusterFile, '-y'], signal);
    const presented = new Set<string>();
    const probed: Probed[] = [];
    for (let minute = 0; minute < minutes; ) {
      const one = await whileProbing(lab, signal, async () => {
        for (const end = Math.min(minutes, minute + 30); minute < end; minute += 1) {
          await delay(60_000, undefined, { signal });
          const status = await trivetSucceeds(['certs', 'status', '-f', clusterFile, '-o', 'json'], signal);
          const { certificates }: Status = JSON.parse(status.stdout);
          for (const { host, name, until } of certificates) if (name === 'apiserver, as presented') presented.add(`${host} ${until}`);
          const first = certificates.map(({ until }) => until).toSorted()[0];
          console.error(`${new Date().toISOString()}: the first certificate ends at ${first}; ${presented.size} presented so far`);
        }
      });
      probed.push(one);
    }
    await trivetSucceeds(['status', '-f', clusterFile], signal);
    const result = {
      on,
      validity: values.validity,
      etcd: values.etcd,
      minutes,
      certificatesPerApiserver: presented.size / masterNames(lab).length,
      requests: probed.reduce((sum, { requests }) => sum + requests, 0),
      failed: probed.reduce((sum, { failed }) => sum + failed, 0),
      longestMs: Math.max(...probed.map(({ longestMs }) => longestMs)),
    };
    console.log(certificatesTable(result));
    await saveResult('certificates', result, values.results);
  } finally {
    await removeLab(benchLab, values.keep);
  }
});

interface Status {
  readonly certificates: readonly { readonly host: string; readonly name: string; readonly until: string }[];
}

function withShortCertificates(text: string): string {
  const short = withValidity(text, values.validity);
  return values.etcd === 'stacked'
    ? short
    : short.replace('spec:', 'spec:\n  etcd: external').replaceAll('roles: [master]', 'roles: [master, etcd]');
}
