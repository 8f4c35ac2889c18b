/** Implements trivet explain: keys of the cluster file, error codes, exit codes, findings of doctor, and systemd units on the hosts. */

import { explanations } from '../../health/doctor/explanations.ts';
import { didYouMean } from '../../model/did-you-mean.ts';
import { Failure } from '../../model/failure.ts';
import { failureCodes } from '../../model/failure-codes.ts';
import { everyScheme } from '../../schemes/schemes.ts';
import { type ExplainedKey, explainedKeys } from '../../spec/explain-key.ts';
import { kubeadmFields } from '../../spec/kubeadm-fields.ts';
import { exitCodes } from '../exit-codes.ts';
import { helpWidth } from '../help/help-text.ts';
import { wrap } from '../wrap.ts';
import { changeChecks } from './checks.ts';
import { type UnitExplanation, units } from './units.ts';

export function explain(what: string | undefined): void {
  process.stdout.write(explanation(what));
}

const codes = new Map<string, string>(Object.entries({ ...failureCodes, ...exitCodes }));
const findings = new Map(Object.entries(explanations));
const checks = new Map(Object.entries(changeChecks));

/** A timer has the same purpose as its service. */
const unitNames = Object.keys(units).flatMap((name) => (name.endsWith('.service') ? [name.replace('.service', '')] : []));

/** Also for completion. */
export function explainableWords(): readonly string[] {
  return [...explainedKeys().map(({ path }) => path), ...codes.keys(), ...findings.keys(), ...checks.keys(), ...unitNames];
}

/** Throws USAGE for an unknown word, with similar ones. */
export function explanation(what: string | undefined): string {
  if (what === undefined) return overview();
  if (what === 'exit-codes')
    return Object.entries(exitCodes)
      .map(([code, meaning]) => paragraph(`${code}: ${meaning}`))
      .join('');
  const code = what.toUpperCase();
  const meaning = codes.get(code);
  if (code === 'PREFLIGHT') return preflightText();
  if (meaning !== undefined) return paragraph(`${/^\d/.test(code) ? `exit code ${code}` : code}: ${meaning}`);
  const unit = new Map(Object.entries(units)).get(/\.(service|timer)$/.test(what) ? what : `${what}.service`);
  if (unit !== undefined) return unitText(what, unit);
  if (everyScheme.some(({ name, variant }) => what === name || what === variant)) {
    return paragraph(`${what} is a value of spec.scheme. trivet schemes compares them all; docs/schemes.md helps you choose.`);
  }
  const keys = keysNamed(what === 'vip' ? 'controlPlaneEndpoint.address' : what);
  const [key] = keys;
  const finding = findings.get(what);
  const check = checks.get(what);
  const found =
    finding !== undefined
      ? `${paragraph(`${what}, a finding of doctor: ${finding.means}`)}See it: ${finding.see}\n`
      : check === undefined
        ? ''
        : paragraph(`${what}, a check before a change: ${check}`);
  if (key !== undefined && keys.length === 1) return `${keyText(key)}${found === '' ? '' : `\n${found}`}`;
  if (found !== '') return found;
  if (keys.length > 1) return `There are several keys of this name:\n${keys.map(line).join('')}`;
  const inKubeadm = kubeadmText(what);
  if (inKubeadm !== undefined) return inKubeadm;
  const near = didYouMean(what, explainableWords());
  throw new Failure(
    'USAGE',
    `${what} is neither a key of the cluster file, nor a code or a check${near === undefined ? '' : `; did you mean ${near}?`}`,
    {
      remedy: 'trivet explain lists what there is',
    },
  );
}

/** Their meaning is in the reference of Kubernetes. undefined: kubeadm and the kubelet have no such field. */
function kubeadmText(what: string): string | undefined {
  const field =
    what
      .replaceAll(/\[\d*\]/g, '')
      .split('.')
      .at(-1) ?? '';
  const kinds = Object.entries(kubeadmFields).flatMap(([kind, fields]) => (Object.hasOwn(fields, field) ? [kind] : []));
  if (kinds.length === 0) return undefined;
  return paragraph(
    `${field} is a field of Kubernetes' own configuration (${kinds.join(', ')}), for spec.kubernetes.kubeadm. Examples: docs/settings.md. All fields: https://kubernetes.io/docs/reference/config-api/`,
  );
}

/** By its full path, with or without spec and indices, or by its last word. */
function keysNamed(what: string): readonly ExplainedKey[] {
  const path = what.replaceAll(/\[\d*\]/g, '');
  const all = explainedKeys();
  const exact = all.filter((key) => key.path === path || key.path === `spec.${path}`);
  return exact.length > 0 ? exact : all.filter((key) => key.path.endsWith(`.${path}`) || key.path.endsWith(`.${path}s`));
}

function keyText({ path, description, type, choices, required, ...key }: ExplainedKey): string {
  const fields = explainedKeys().filter((each) => each.path.startsWith(`${path}.`) && !each.path.slice(path.length + 1).includes('.'));
  return [
    `${path}: ${type}${required ? ', required' : ''}\n`,
    description === '' ? '' : `\n${paragraph(description)}`,
    choices.length === 0 ? '' : `\n${paragraph(`Values: ${choices.join(', ')}`)}`,
    key.default === undefined ? '' : `\nDefault: ${key.default}\n`,
    fields.length === 0 ? '' : `\nKeys:\n${fields.map(line).join('')}`,
  ].join('');
}

function preflightText(): string {
  return [
    `PREFLIGHT: ${failureCodes.PREFLIGHT}`,
    'The checks cover SSH access, the operating system and kernel, memory and disk space, swap, ports, clocks, the network, the virtual IP, and files of other clusters.',
    'Each listed error starts with the name of its check, followed by the hosts, the problem and a remedy. To learn more about a check, pass its name: trivet explain cgroup-v1.',
    'Fix the errors and run the command again. trivet plan repeats the checks of trivet up without changing anything. Warnings do not stop a command.',
    'To turn certain errors into warnings, see trivet explain spec.kubernetes.ignorePreflightErrors.',
  ]
    .map(paragraph)
    .join('\n');
}

function unitText(name: string, { does, hosts, stopped }: UnitExplanation): string {
  return [
    `${name}, a systemd unit: ${does}.`,
    `Runs on: ${hosts}.`,
    `Log: journalctl -u ${name.replace(/\.timer$/, '')}`,
    `While it is stopped: ${stopped}`,
  ]
    .map(paragraph)
    .join('');
}

function overview(): string {
  const top = explainedKeys().filter(({ path }) => /^spec\.[^.]+$/.test(path));
  return `Keys of the cluster file, such as trivet explain spec.scheme:
${top.map(line).join('')}
${paragraph(`Error codes, such as trivet explain PREFLIGHT: ${Object.keys(failureCodes).join(', ')}`)}
${paragraph(`Exit codes: trivet explain exit-codes`)}
${paragraph(`Findings of doctor, such as trivet explain etcd: ${[...findings.keys()].join(', ')}`)}
${paragraph(`Checks before a change, such as trivet explain cgroup-v1: ${[...checks.keys()].join(', ')}`)}
${paragraph(`Systemd units on the hosts, such as trivet explain trivet-fence: ${unitNames.join(', ')}`)}`;
}

/** The first sentence of the description beside the path, or below it if that is long. */
function line({ path, description }: ExplainedKey): string {
  const first = description.replace(/(?<=[^.])\. .*/, '.');
  const indent = ' '.repeat(30);
  const text = wrap(first, Math.max(20, helpWidth() - indent.length)).join(`\n${indent}`);
  return `  ${path.padEnd(27)}${path.length > 26 ? `\n${indent}` : ' '}${text}\n`;
}

function paragraph(text: string): string {
  return `${wrap(text, helpWidth()).join('\n')}\n`;
}
