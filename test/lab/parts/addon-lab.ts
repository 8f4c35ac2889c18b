/** What the tests of add-ons do on a lab: edit its cluster file, and ask Kubernetes and Prometheus. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseDocument } from 'yaml';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { quote } from '../../../src/model/quote.ts';
import { outputOf, trivet, trivetOk } from '../on-lab.ts';

export const charts = join(import.meta.dirname, 'charts');

export function addonLab(name: string) {
  const { directory, clusterFile: file } = labDirectories(name);
  const set = (key: string, value: unknown) => {
    const document = parseDocument(readFileSync(file, 'utf8'));
    document.setIn(['spec', ...key.split('.')], value);
    writeFileSync(file, document.toString({ lineWidth: 0 }));
  };
  const query = async (host: string, text: string): Promise<{ metric: Record<string, string>; value: [number, string] }[]> =>
    JSON.parse(await outputOf(name, host, quote(['curl', '-s', '--data-urlencode', `query=${text}`, '127.0.0.1:19090/api/v1/query']))).data
      .result;
  return {
    file,
    set,
    query,
    run: (...args: readonly string[]) => trivetOk(...args, '-f', file, '-y'),
    kubectl: (args: string) => outputOf(name, 'm1', `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`),
    write(path: string, text: string) {
      writeFileSync(join(directory, path), text);
      return join(directory, path);
    },
    /** Gives the lab a bundle of its own, with the images of its add-ons. */
    async bundle(...flags: readonly string[]) {
      set('bundle', (await trivetOk('bundle', 'create', '-f', file, '--output', join(directory, 'bundle'), ...flags)).trim());
    },
    /** Returns the messages of a command that must fail, and must leave the cluster file as it is. */
    async refusal(...args: readonly string[]) {
      const before = readFileSync(file, 'utf8');
      const { code, stderr } = await trivet([...args, '-f', file, '-y']);
      expect([code === 0, readFileSync(file, 'utf8')]).toEqual([false, before]);
      return stderr;
    },
    /** Waits until the Prometheus on the host has this many targets of each job, all of them up. */
    async expectTargets(host: string, jobs: Readonly<Record<string, number>>) {
      const up = async () =>
        Object.fromEntries(
          (await query(host, 'sum by (job) (up) * min by (job) (up)')).map(({ metric, value }) => [metric.job, Number(value[1])]),
        );
      await expect.poll(up, { timeout: 180_000, interval: 3000 }).toEqual(jobs);
    },
  };
}

export function jobsOf(masters: number, nodes: number) {
  const each = (count: number, ...jobs: string[]) => Object.fromEntries(jobs.map((job) => [job, count]));
  return {
    ...each(masters, 'apiserver', 'apiserver-health', 'controller-manager', 'scheduler', 'etcd'),
    ...each(nodes, 'trivet', 'node', 'kubelet', 'pods'),
  };
}
