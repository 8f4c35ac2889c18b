/** A cluster for the planning of add-ons, whose kubectl get answers with these objects. */

import type { AddonInput } from '../../src/addons/named-addon.ts';
import { isSame, type KubeObject } from '../../src/addons/objects.ts';
import type { Fact } from '../../src/model/fact.ts';
import { reveal } from '../../src/model/secret.ts';

export function clusterWith(objects: readonly KubeObject[]): AddonInput {
  const read = async (_: unknown, { argv, stdin = '', parse }: Fact<unknown>) => {
    const references = (reveal(stdin).match(/.+/g) ?? []).map((line): KubeObject => JSON.parse(line));
    const kinds = argv.flatMap((word) => word.replace(/\..*/, '').split(','));
    const items = objects.filter((one) => kinds.includes(`${one.kind.toLowerCase()}s`) || references.some((other) => isSame(one, other)));
    return parse({ code: 0, stdout: argv.includes('json') ? JSON.stringify({ kind: 'List', items }) : '', stderr: '' });
  };
  return { master: {}, read } as unknown as AddonInput;
}
