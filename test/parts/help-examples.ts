/** The examples of all help texts, and where they run. */

import type { Command } from 'commander';
import { examplesOf } from '../../src/cli/help/examples.ts';
import { rootHelp } from '../../src/cli/help/root-help.ts';
import { commandTree } from '../../src/cli/run-cli.ts';

const withSubcommands = (command: Command): readonly Command[] => [command, ...command.commands.flatMap(withSubcommands)];

export const helpExamples = [
  ...new Set([...(rootHelp(80).match(/(?<=^ {2})trivet .*/gm) ?? []), ...withSubcommands(commandTree()).flatMap(examplesOf)]),
];

/** These run in unit tests. */
export const withoutHosts = /trivet (init|schemes|explain|versions|completion|lab status|drill (list$|report)|render|support)/;

/** These run on the README's cluster, in this order: those that take seconds, and need no other hosts. */
export const onReadmeCluster = [
  'trivet status --master 192.0.2.11 -o json',
  'trivet adopt root@192.0.2.11',
  'trivet kubeconfig',
  'trivet kubeconfig -o production.conf',
  'trivet validate',
  // Stores what the test has added to the cluster file.
  'trivet up -f production.yaml -y',
  'trivet plan --exit-code -o json',
  'trivet upgrade 1.37 --dry-run',
  'trivet endpoint check',
  'trivet doctor --fix --dry-run',
  'trivet clusters',
  'trivet clusters -o name',
  'trivet ssh m1 -- df -h /var/lib',
  'trivet exec -- uname -r',
  'trivet logs m1 etcd',
  'trivet etcd status -o json',
  'trivet etcd defrag --dry-run',
  'trivet reboot w1 --dry-run',
  'trivet stop --days 90 --dry-run',
  'trivet certs',
  'trivet certs status',
  'trivet certs status -o json',
  'trivet certs renew --dry-run',
  'trivet certs renew',
  'trivet backup now',
  'trivet backup list',
  'trivet backup list -o json',
  'trivet backup verify',
  'trivet backup verify ./backup.tar.gz',
  'trivet restore --dry-run',
  'trivet remove m2 --dry-run',
  'trivet drill list -f cluster.yaml',
  'trivet support --master 192.0.2.11 -o report.tar.gz',
  'trivet render m1',
  'trivet reset --dry-run',
];
