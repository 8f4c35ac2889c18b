/** trivet certs */

import type { Subcommand } from './subcommand.ts';

const status: Subcommand = {
  name: 'status',
  summary: 'show how long certificates are valid',
  examples: ['trivet certs status', 'trivet certs status -o json'],
  isDefault: true,
  define: (command, flags) =>
    flags
      .cluster(command)
      .addOption(flags.output())
      .action(async (options) => {
        const { certsStatus } = await import('../actions/certs.ts');
        await certsStatus(options);
      }),
};

const renew: Subcommand = {
  name: 'renew',
  summary: 'renew the certificates of the control plane and etcd now, and expired ones of kubelets',
  examples: ['trivet certs renew --dry-run', 'trivet certs renew'],
  define: (command, flags) =>
    flags
      .run(flags.cluster(command))
      .option('--dry-run', 'show what would be done; change nothing')
      .action(async (options) => {
        const { certsRenew } = await import('../actions/certs.ts');
        await certsRenew(options);
      }),
};

const rotate: Subcommand = {
  name: 'rotate',
  summary: 'replace the CAs and the key of the service accounts, so that all earlier certificates and tokens end',
  examples: ['trivet certs rotate --dry-run', 'trivet certs rotate --restart-pods'],
  define: (command, flags) =>
    flags
      .run(flags.cluster(command))
      .option('--restart-pods', 'restart your pods that use the API, one after another')
      .option('--keep-pods', 'finish without that: they lose the API until their next start')
      .option('--rollback', 'return to the old keys, unless they are being deleted')
      .option('--dry-run', 'show what would be done; change nothing')
      .action(async (options) => {
        const { certsRotate } = await import('../security/rotate-keys.ts');
        await certsRotate(options);
      }),
};

export const certs: Subcommand = {
  name: 'certs',
  summary: 'show and renew certificates, and replace their CAs',
  examples: ['trivet certs', 'trivet certs renew'],
  subcommands: [status, renew, rotate],
};
