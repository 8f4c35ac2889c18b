/** trivet bundle */

import { defaultKubernetesVersion, newestMinor, previousMinor } from '../../versions/versions.ts';
import type { CreateFlags } from '../actions/bundle.ts';
import type { Subcommand } from './subcommand.ts';

const create: Subcommand = {
  name: 'create',
  summary: 'download or compile Kubernetes, add the programs that hosts need, and write all with checksums',
  examples: ['trivet bundle create --release bookworm --output bundle.tar', 'trivet bundle create --from release --mirror daocloud'],
  define: (command, flags) =>
    command
      .option('--from <source>', 'release: official programs and images; source: compile them (default: release if its servers respond)')
      .addOption(
        command
          .createOption('--mirror <name>', 'for --from release: daocloud, aliyun, or the URL of your own mirror (default: official)')
          .env('TRIVET_MIRROR'),
      )
      .addOption(command.createOption('--registry <host/path>', 'for --from release: registry of the images').env('TRIVET_REGISTRY'))
      .option(
        '--kubernetes <version>',
        `Kubernetes version, such as ${newestMinor}, or several: ${previousMinor},${newestMinor}; see trivet versions (default: ${defaultKubernetesVersion})`,
        flags.commaList,
      )
      .option('--arch <name>', 'of the hosts: amd64, arm64, or both (default: that of this computer)', flags.commaList)
      .option('--release <name>', 'for Debian hosts that run their own programs: trixie (default), bookworm, or both', flags.commaList)
      .option('--output <path>', 'a directory, or a file that ends in .tar (default: in the cache)')
      .option('-f, --file <file>', 'add the images of this cluster file’s add-ons to its bundle (default: cluster.yaml, if it has add-ons)')
      .option('--addon <name>', 'also the images of this named add-on (repeatable)', flags.commaList)
      .option('--image <name|file>', 'also this image, from its registry, or those in this archive (repeatable)', flags.list)
      .option('--helm', 'also Helm (default: if the cluster file has a chart)')
      .option('--refresh', 'fetch Debian’s programs again, for security updates')
      .option('--containerd', 'with containerd 2, runc and the CNI plugins (default; compiling them needs gcc)')
      .option('--no-containerd', 'without them: hosts get those of their distribution')
      .action(async (options: CreateFlags) => {
        const { bundleCreate } = await import('../actions/bundle.ts');
        await bundleCreate(options);
      }),
};

const merge: Subcommand = {
  name: 'merge',
  summary: 'combine bundles of several Kubernetes versions or architectures into one, which has equal files only once',
  examples: [
    `trivet bundle merge v${previousMinor}.tar v${newestMinor}.tar --output bundle.tar`,
    'trivet bundle merge ~/.cache/trivet/bundles/* --output /srv/bundle',
  ],
  define: (command) =>
    command
      .argument('<bundle...>', 'directories or .tar files')
      .requiredOption('--output <path>', 'a directory, or a file that ends in .tar')
      .action(async (paths: readonly string[], { output }: { readonly output: string }) => {
        const { bundleMerge } = await import('../actions/bundle.ts');
        await bundleMerge(paths, output);
      }),
};

const verify: Subcommand = {
  name: 'verify',
  summary: 'check every file of a bundle against its manifest, and print the digest of the bundle',
  examples: ['trivet bundle verify bundle.tar', 'trivet bundle verify /mnt/bundle'],
  define: (command, flags) =>
    command
      .argument('<path>', 'a directory or a .tar')
      .option('--public-key <key>', 'also check the signature, with this public key of minisign')
      .addOption(flags.output())
      .action(async (path: string, options) => {
        const { bundleVerify } = await import('../actions/bundle.ts');
        await bundleVerify(path, options);
      }),
};

const sign: Subcommand = {
  name: 'sign',
  summary: 'sign a bundle with minisign, for clusters whose spec.bundle.publicKey names the key',
  examples: ['trivet bundle sign bundle.tar --key minisign.key', 'trivet bundle sign /srv/bundle --key ~/.minisign/minisign.key'],
  define: (command) =>
    command
      .argument('<path>', 'a directory or a .tar')
      .requiredOption('--key <file>', 'secret key of minisign')
      .action(async (path: string, { key }: { readonly key: string }) => {
        const { bundleSign } = await import('../actions/bundle.ts');
        await bundleSign(path, key);
      }),
};

const push: Subcommand = {
  name: 'push',
  summary: 'copy the images of a bundle to a private registry',
  examples: ['trivet bundle push registry.example.org/k8s', 'trivet bundle push http://10.0.0.5:5000 bundle.tar'],
  define: (command) =>
    command
      .argument('<registry>', 'HOST[:PORT][/PATH], with http:// if it has no TLS; credentials by skopeo login')
      .argument('[path]', 'a directory or a .tar (default: the one that trivet bundle create made)')
      .action(async (registry: string, path: string | undefined) => {
        const { bundlePush } = await import('../actions/bundle.ts');
        await bundlePush(registry, path);
      }),
};

export const bundle: Subcommand = {
  name: 'bundle',
  summary: 'manage offline bundles for hosts without internet access',
  examples: ['trivet bundle create', 'trivet bundle verify bundle.tar'],
  subcommands: [create, merge, verify, sign, push],
};
