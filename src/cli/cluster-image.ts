/** `sealos run labring/kubernetes:v1.36.0 --masters …` names a cluster by its images. Finds the command of trivet that does the same. */

import { Failure } from '../model/failure.ts';
import { quote } from '../model/quote.ts';
import { minorOf, versionsOfMinor } from '../versions/versions.ts';

/** The flags of sealos that mean the same in trivet. */
const sameFlags = ['--masters', '--nodes', '--user', '-u', '--port', '--pk', '-i'];

/** undefined unless the words are a command that creates a cluster from an image of Kubernetes. Never repeats a password. */
export function refuseClusterImage([command = '', ...words]: readonly string[]): Failure | undefined {
  const [tag] = words.flatMap((word) => /^[\w.:/-]+\/kubernetes[\w-]*:(v?\d+\.\d+)[\w.-]*$/.exec(word)?.[1] ?? []);
  if (tag === undefined || !['run', 'up', 'gen', 'init'].includes(command)) return undefined;
  const args = words.flatMap((word) => (word.startsWith('--') ? word.split(/=(.*)/s, 2) : [word]));
  const flags = args.flatMap((word, index) => {
    if (word === '-p' || word === '--passwd') return ['--ask-passwd'];
    return sameFlags.includes(word) ? [word, args[index + 1] ?? ''] : [];
  });
  const version = versionsOfMinor(tag)?.kubernetes;
  const own = [['gen', 'init'].includes(command) ? 'init' : 'up', ...(version === undefined ? [] : ['--version', version]), ...flags];
  const unknown = version === undefined ? `, and cannot build Kubernetes ${minorOf(tag)}: without --version it uses its default` : '';
  return new Failure('USAGE', `trivet runs no cluster images${unknown}`, {
    remedy: `trivet ${quote(own)}${flags.includes('--masters') ? '' : ' --masters IP,IP,IP'}`,
  });
}
