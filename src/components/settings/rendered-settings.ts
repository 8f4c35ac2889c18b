/** What kubeadm makes of settings: its own defaults, manifests and checks, without changing anything. */

import { createHash } from 'node:crypto';
import type { RunResult } from '../../model/connection.ts';
import type { Fact } from '../../model/fact.ts';
import { Failure } from '../../model/failure.ts';
import type { Host } from '../../model/host.ts';
import type { JsonObject } from '../../model/json.ts';
import { readSections } from '../host/sections.ts';
import { type ClusterSettings, settingsDocuments } from '../kubeadm/kubeadm-config.ts';
import { readDocuments } from '../kubeadm/yaml-documents.ts';
import { shellProgram } from '../shell-program.ts';

/** Returns the file of a rendering; its documents if it has several. `output`: what kubeadm prints. */
export type Rendering = (file: string) => readonly JsonObject[];

/**
 * `phase`: of kubeadm init, for example `control-plane all --dry-run`. `master`: the complete control-plane node that the fact is read on.
 * One rendering for each of the settings. CLUSTER_FILE if kubeadm refuses the last of them or does not know one of its fields.
 */
export function renderedSettings(master: Host, phase: string, settings: readonly ClusterSettings[]): Fact<readonly Rendering[]> {
  // Settings from before an upgrade are rendered for today's version: kubeadm refuses old ones, and images are not a matter of settings.
  const { kubernetesVersion = null } = settings.at(-1)?.cluster ?? {};
  const inputs = settings.map((each) => `@@\n${settingsDocuments(master, { ...each, cluster: { ...each.cluster, kubernetesVersion } })}`);
  return { ...programOf(phase, inputs), parse: (result) => renderingsIn(result, inputs.length) };
}

/**
 * The same by the kubeadm of each version that the settings name. undefined: trivet has not installed one of them on `host` yet, which reads
 * the fact.
 */
export function renderedVersions(host: Host, phase: string, settings: readonly ClusterSettings[]): Fact<readonly Rendering[] | undefined> {
  const inputs = settings.map((each) => `@@${each.cluster.kubernetesVersion}\n${settingsDocuments(host, each)}`);
  return { ...programOf(phase, inputs), parse: (result) => (result.code === 3 ? undefined : renderingsIn(result, inputs.length)) };
}

function programOf(phase: string, inputs: readonly string[]): Omit<Fact<unknown>, 'parse' | 'instead'> {
  const stdin = inputs.join('');
  return {
    name: `rendered-settings ${phase} ${createHash('sha256').update(stdin).digest('hex')}`,
    argv: ['sh', '-c', shellProgram('components/settings/render-settings.sh', { phase })],
    stdin,
    timeoutSeconds: 90,
    secret: true,
  };
}

function renderingsIn({ code, stdout, stderr }: RunResult, count: number): readonly Rendering[] {
  if (code !== 0) throw refused(`kubeadm refuses the settings: ${lastLine(stderr)}`);
  const section = readSections(stdout);
  const unknown = /unknown field \\?"([^"\\]+)/.exec(section(`${count}/errors`))?.[1];
  if (unknown !== undefined) throw refused(`kubeadm does not know the field ${unknown}`);
  return Array.from({ length: count }, (_, index) => (file) => readDocuments(section(`${index + 1}/${file}`)));
}

function refused(message: string): Failure {
  return new Failure('CLUSTER_FILE', message, { remedy: 'correct spec.kubernetes.kubeadm in the cluster file' });
}

function lastLine(text: string): string {
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('To see the stack trace'));
  // Without the time and the kind in front of kubeadm's reason.
  return (lines.at(-1) ?? '').replace(/^.*\bKind:"(\w+)"\}: (json: )?/, '$1: ');
}
