/** Steps that add the names of the endpoint and of `extraSANs` to the apiserver's certificate on one host. The apiserver keeps running. */

import type { PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { asList, asObject } from '../apply-difference.ts';
import { replacePair } from '../certificates/renewal-script.ts';
import { endpointAsBuilt } from '../host/endpoint-as-built.ts';
import { completedMaster } from '../kubeadm/joining.ts';
import { settingsDocuments } from '../kubeadm/kubeadm-config.ts';
import { shellProgram } from '../shell-program.ts';
import { currentSettings } from './cluster-settings.ts';
import { sharedNames, wantedSettings } from './settings.ts';

/** The certificate keeps its other names: clients may use one that was added by hand. */
export async function certificateSteps({ cluster, host, read }: PlanInput): Promise<readonly Step[]> {
  const { certificate } = await read(host, endpointAsBuilt(host.internalAddress));
  const missing = sharedNames(cluster).filter((name) => certificate?.names.includes(name) === false);
  const master = missing.length === 0 ? undefined : await completedMaster(cluster, read);
  if (master === undefined) return [];
  const settings = wantedSettings(cluster, await currentSettings(cluster, master, read));
  const wanted = asObject(settings.cluster.apiServer);
  const apiServer = { ...wanted, certSANs: [...new Set([...asList(wanted.certSANs), ...missing, ...(certificate?.names ?? [])])] };
  const documents = settingsDocuments(host, { ...settings, cluster: { ...settings.cluster, apiServer, certificatesDir: '@DIRECTORY@' } });
  const names = missing.map((name) => name.replace(/^\*\./, 'any.'));
  const parameters = { address: host.internalAddress, replace_pair: replacePair() };
  const program = ['sh', '-c', shellProgram('components/settings/issue-certificate.sh', parameters), 'certificate'];
  return [
    {
      id: 'control-plane-settings/certificate',
      host: host.name,
      title: `issue the apiserver's certificate with ${missing.join(', ')}`,
      action: {
        kind: 'command',
        argv: [...program, ...names],
        stdin: documents,
        check: [...program, '--check', ...names],
        timeoutSeconds: 300,
        hint: `curl -vk https://${host.internalAddress}:6443/livez shows the certificate that is served`,
      },
    },
  ];
}
