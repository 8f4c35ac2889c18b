/** Renews the certificates of an existing cluster while clients use it. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseDocument } from 'yaml';
import type { ProbeEvent } from '../../../src/drill/probes/probe-event.ts';
import { startProbes } from '../../../src/drill/probes/start-probes.ts';
import { readKubeconfig } from '../../../src/kubernetes/kubeconfig.ts';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import type { Lab } from '../../../src/lab/lab-file.ts';
import { enterLab } from '../../../src/lab/run-in-lab.ts';
import { expectNothingToChange, healthyStatus, outputOf, trivet, trivetOk, until } from '../on-lab.ts';
import { expireKubelets, readyNodes } from './expired-kubelets.ts';
import type { Losses } from './in-use.ts';

export interface CertsSuite {
  /** Registers a test. */
  readonly step: (what: string, work: () => Promise<void>, losses?: Losses) => void;
  /** Three control-plane nodes and a worker, with a virtual IP. Available once the tests run. */
  readonly cluster: () => { readonly lab: Lab; readonly file: string };
}

const admin = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

/** Registers the tests. The cluster is healthy before the first and after the last. */
export function certsSuite({ step, cluster }: CertsSuite): void {
  const masters = ['m1', 'm2', 'm3'];
  const lab = () => cluster().lab.name;
  const pids = (program: string) => Promise.all(masters.map((name) => outputOf(lab(), name, `pgrep -x ${program}`)));

  /** Waits until none has a problem: an apiserver may present its new one late. */
  const soundCertificates = async () => {
    let text = '';
    await until('certs status finds nothing wrong', 30, async () => {
      const { stdout, stderr } = await trivet(['certs', 'status', '-f', cluster().file, '-o', 'json']);
      text = stdout;
      if (stdout === '') throw new Error(stderr);
      const { problems } = JSON.parse(stdout);
      if (problems.length > 0) throw new Error(JSON.stringify(problems));
      return true;
    });
    return JSON.parse(text).certificates;
  };

  step('certs status lists the certificates of every host, and finds nothing wrong', async () => {
    const certificates = await soundCertificates();
    for (const host of masters)
      expect(certificates).toEqual(
        expect.arrayContaining(
          ['apiserver', 'apiserver, as presented', 'etcd/peer', 'admin.conf', 'kubelet client', 'ca'].map((name) =>
            expect.objectContaining({ host, name }),
          ),
        ),
      );
    expect(certificates).toContainEqual(expect.objectContaining({ host: 'w1', name: 'kubelet client' }));
  });

  step('certs renew: no request through the endpoint fails, and every apiserver presents its new certificate', async () => {
    // These certificates are new. They are renewed because they are valid for longer than this file allows.
    const file = join(labDirectories(lab()).directory, 'half-a-year.yaml');
    const document = parseDocument(await readFile(cluster().file, 'utf8'));
    document.setIn(['spec', 'kubernetes', 'kubeadm', 'clusterConfiguration', 'certificateValidityPeriod'], '4380h0m0s');
    await writeFile(file, document.toString());
    const processes = async () => (await Promise.all([pids('kube-apiserver'), pids('etcd')])).flat().join(' ');
    const before = await processes();
    const events = await probed(cluster(), async () => {
      expect(JSON.parse(await trivetOk('certs', 'renew', '-f', file, '-y', '-o', 'json'))).toMatchObject({ skipped: [] });
    });
    const failed = events.filter(({ ok }) => !ok).map(({ probe, detail }) => `${probe}: ${detail}`);
    expect(failed).toEqual([]);
    expect(await processes(), 'no apiserver and no etcd has restarted').toBe(before);
    const { certificates } = JSON.parse(await trivetOk('certs', 'status', '-f', file, '-o', 'json'));
    const presented = certificates.filter(({ name }: { name: string }) => name === 'apiserver, as presented');
    expect(presented).toHaveLength(masters.length);
    for (const { until: end } of presented) expect(Date.parse(end) - Date.now()).toBeLessThan(4380 * 3_600_000);
    expect(JSON.parse(await trivetOk('certs', 'renew', '-f', file, '-y', '-o', 'json'))).toMatchObject({ changed: 0 });
  });

  step('certs renew with the original file; then up has nothing to change', async () => {
    await trivetOk('certs', 'renew', '-f', cluster().file, '-y');
    await healthyStatus(cluster().file);
    await expectNothingToChange(cluster().file);
  });

  /** Renews, and expects that every node is Ready again and no token is left. */
  const repair = async (names: readonly string[]) => {
    await trivetOk('certs', 'renew', '-f', cluster().file, '-y');
    await until('all nodes are Ready', 90, async () => (await readyNodes(lab())).length === masters.length + 1);
    for (const name of names) await outputOf(lab(), name, 'test ! -e /etc/kubernetes/bootstrap-kubelet.conf');
    await soundCertificates();
    expect(JSON.parse(await trivetOk('certs', 'renew', '-f', cluster().file, '-y', '-o', 'json'))).toMatchObject({ changed: 0 });
  };

  step(
    'certs renew repairs kubelets whose certificates have expired, and leaves the others alone',
    async () => {
      const untouched = 'readlink /var/lib/kubelet/pki/kubelet-client-current.pem; pgrep -x kubelet';
      const before = await outputOf(lab(), 'm1', untouched);
      await expireKubelets(lab(), ['m2', 'w1']);
      await until('certs status names both, and nothing else', 30, async () => {
        const { stdout } = await trivet(['certs', 'status', '-f', cluster().file, '-o', 'json']);
        const named = ['m2', 'w1'].map((host) => expect.objectContaining({ host, severity: 'error', remedy: 'trivet certs renew' }));
        expect(JSON.parse(stdout).problems).toEqual(named);
        return true;
      });
      await repair(['m2', 'w1']);
      expect(await outputOf(lab(), 'm1', untouched)).toBe(before);
    },
    { dead: ['m2', 'w1'] },
  );

  step(
    'certs renew repairs a cluster that was off until its kubelets’ certificates had expired',
    async () => {
      const all = [...masters, 'w1'];
      await expireKubelets(lab(), all);
      // As after a boot: kubelets that cannot start do not start static pods either.
      const components = ['kube-apiserver', 'kube-controller', 'kube-scheduler', 'etcd'];
      await Promise.all(masters.map((name) => outputOf(lab(), name, components.map((each) => `pkill -KILL -x ${each}`).join('; '))));
      await repair(all);
    },
    { dead: [...masters, 'w1'] },
  );
}

/** Runs clients outside the cluster during the work: new connections, a reused one, reads and writes. */
async function probed(cluster: { readonly lab: Lab; readonly file: string }, work: () => Promise<void>): Promise<readonly ProbeEvent[]> {
  const lab = cluster.lab.name;
  // A new one each time: the former is deleted in the background.
  const namespace = `certs-${Date.now()}`;
  // Found if the answer to the first attempt was lost.
  const create = (object: string, options = '') =>
    outputOf(lab, 'm1', `${admin} -n ${namespace} create ${object} ${options} || ${admin} -n ${namespace} get ${object}`);
  await create(`namespace ${namespace}`);
  try {
    await create('serviceaccount client');
    await create(`clusterrolebinding ${namespace}`, `--clusterrole cluster-admin --serviceaccount ${namespace}:client`);
    const token = await outputOf(lab, 'm1', `${admin} -n ${namespace} create token client`);
    const { ca } = readKubeconfig(await trivetOk('kubeconfig', '-o', '-', '-f', cluster.file));
    const probes = startProbes(
      {
        from: 'outside',
        api: { endpoints: [{ address: '192.0.2.100', port: 6443 }], ca, token },
        probes: ['new connections', 'reused connection', 'linearizable reads', 'writes'],
        everyMs: 50,
        othersEveryMs: 200,
        // A busy computer is slow, which is not a failure.
        timeoutMs: 10_000,
        maximumSeconds: 900,
        namespace,
        run: 'certs',
      },
      enterLab(lab, []),
    );
    await until('service for the probes', 30, async () => probes.events.filter(({ ok }) => ok).length > 40);
    const first = probes.events.length;
    await work();
    const events = (await probes.stop()).slice(first).filter(({ probe }) => probe !== 'own delay');
    const counts = [...Map.groupBy(events, ({ probe }) => probe)].map(
      ([probe, all]) => `${probe}: ${all.filter(({ ok }) => !ok).length} of ${all.length} failed`,
    );
    console.log(counts.join('; '));
    return events;
  } finally {
    await outputOf(lab, 'm1', `${admin} delete clusterrolebinding ${namespace}; ${admin} delete namespace ${namespace} --wait=false`);
  }
}
