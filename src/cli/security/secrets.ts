/** Implements trivet secrets. */

import { plural } from '../../model/text.ts';
import { decideRotation, type SecretsStatus, secretsStatus } from '../../operations/security/secrets.ts';
import { changeCluster, type RunOptions } from '../change-cluster.ts';
import { fitTerminal } from '../fit-terminal.ts';
import { printResult } from '../print-result.ts';
import { withCluster } from '../with-cluster.ts';

export async function showSecrets(options: RunOptions): Promise<void> {
  await withCluster(options, { bundle: false, finds: true }, async (session) => {
    const { name } = session.cluster;
    const status = await secretsStatus(session.cluster, session.reader());
    await printResult(options.output, {
      data: { cluster: name, ...status },
      text: () => fitTerminal(statusText(name, status), process.stdout),
    });
    if (status.state === 'plain' || status.state === 'unfinished' || 'identity' in status.stored) process.exitCode = 1;
  });
}

const explanations = {
  encrypt: 'The apiservers restart one after another with a new key, and every Secret is stored anew.',
  continue: 'An unfinished change of the key continues. For yet another key, run this again afterwards.',
  rotate: 'The apiservers get a new key without a restart, every Secret is stored anew, and the former key is retired.',
};

export async function rotateSecrets(options: RunOptions): Promise<void> {
  await changeCluster(options, {
    command: 'secrets-rotate',
    bundle: false,
    decide: (session) => decideRotation(session, undefined),
    present: ({ cluster, outcome }) => ({
      explanation: `${explanations[outcome]}\nInterrupted? All Secrets stay readable, and the same command continues.\n`,
      question: `Rewrite the Secrets of ${cluster.name}?`,
      shows: 'explanation',
    }),
    report: async ({ cluster }, { seconds }, session) => {
      const status = await secretsStatus(cluster, session.reader());
      if (status.state !== 'encrypted') process.exitCode = 1;
      return {
        text: `${statusText(cluster.name, status)}Earlier backups keep the former values, and so do etcd's files for a while: docs/security.md\n`,
        json: { cluster: cluster.name, ...status, seconds, log: session.logFile },
      };
    },
  });
}

const states = {
  plain: 'Secrets are NOT encrypted; trivet secrets rotate turns that on',
  encrypted: 'all Secrets are encrypted with one key',
  unfinished: 'a change of the key is unfinished; trivet secrets rotate continues it',
  own: 'the apiservers have your own encryption configuration',
};

function statusText(cluster: string, { state, stored, hosts, unreachable }: SecretsStatus): string {
  const key = (name: string): string => (name === 'identity' ? 'no key' : name);
  const lines = [
    ...Object.entries(stored).map(([name, count]) => `etcd has ${plural(count, 'Secret')} with ${key(name)}`),
    ...hosts.map(({ name, keys: [first, ...others] }) =>
      first === undefined
        ? `${name} has no file with keys`
        : `${name} writes with ${key(first)}${others.length === 0 ? '' : `, and also reads with ${others.map(key).join(', ')}`}`,
    ),
    ...unreachable.map((name) => `${name} cannot be reached`),
  ];
  return `${cluster}: ${states[state]}\n${lines.map((line) => `  ${line}\n`).join('')}`;
}
