/** Phase: upload the bundle's container images and import them. */

import type { BundleFile } from '../../model/bundle.ts';
import { masters, nodes } from '../../model/cluster.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import { quote } from '../../model/quote.ts';
import type { Step, UndoCommand } from '../../model/step.ts';
import { hostBundle } from '../host/architecture.ts';
import { founder } from '../kubeadm/first-master.ts';
import { removeStep } from '../steps.ts';
import { undoScript } from '../undo.ts';
import { containerImages } from './container-images.ts';
import { pinStep } from './pin-images.ts';

/** The first control-plane node comes first: its kubeadm init runs while the other hosts import their images. */
export const foundersImages: Phase = {
  name: 'founders-images',
  summary: 'import the container images on the first node',
  usualSeconds: 5,
  hosts: masters,
  plan: async (input) => ((await founder(input.cluster, input.read)) === input.host ? importSteps(input, 'founders-images') : []),
};

export const images: Phase = {
  name: 'images',
  summary: 'import the container images',
  usualSeconds: 10,
  hosts: nodes,
  plan: async (input) => ((await founder(input.cluster, input.read)) === input.host ? [] : importSteps(input, 'images')),
};

/**
 * --local needs a third less CPU time than the transfer service of containerd 2. Without --sync-fs, a power cut leaves images that count as
 * complete and whose files are empty. 1.6 has neither flag.
 */
const importScript = `ctr -n k8s.io images import $(ctr images import --help | grep -oE '^ +--(local|sync-fs) ') "$1" && { sync -f /var/lib/containerd 2> /dev/null || sync; }`;

async function importSteps({ cluster, host, read }: PlanInput, phase: string): Promise<readonly Step[]> {
  const bundle = await hostBundle({ cluster, host, read });
  if (bundle === undefined) return [];
  const there = await read(host, containerImages);
  const isMaster = host.roles.includes('master');
  const archives = bundle.manifest.files.filter((file) => file.part === 'image' && (isMaster || !isForMasters(file)));
  const imports = archives.flatMap((file): readonly Step[] => {
    const name = file.path.slice(file.path.lastIndexOf('/') + 1);
    const path = `/var/lib/trivet/images/${name}`;
    const references = file.images ?? [];
    const clean = removeStep(host, `${phase}/clean-${name}`, path, `remove the uploaded ${name}`);
    // A run that was killed after the import leaves the archive behind.
    if (references.every((image) => there.has(image))) return [clean];
    return [
      {
        id: `${phase}/upload-${name}`,
        host: host.name,
        title: `upload ${name} (${Math.round(file.bytes / 1e6)} MB)`,
        action: {
          kind: 'upload',
          source: `${bundle.directory}/${file.path}`,
          path,
          sha256: file.sha256,
          bytes: file.bytes,
          mode: 0o600,
          temporary: true,
        },
      },
      {
        id: `${phase}/import-${name}`,
        host: host.name,
        title: `import ${references.length} images from ${name}`,
        action: {
          kind: 'command',
          argv: ['sh', '-c', importScript, 'import-images', path],
          check: [
            'sh',
            '-c',
            `have=$(ctr -n k8s.io images ls -q) || exit 1; for i in "$@"; do printf '%s\\n' "$have" | grep -qxF -- "$i" || exit 1; done`,
            'check',
            ...references,
          ],
          timeoutSeconds: 600,
          heavy: true,
          hint: 'containerd may not be running, or its disk may be full: journalctl -u containerd -n 50; df -h /var/lib/containerd',
        },
        undo: undoImages(references),
      },
      clean,
    ];
  });
  const all = archives.flatMap((file) => file.images ?? []);
  return all.length === 0 ? imports : [...imports, pinStep(`${phase}/pin`, host, all)];
}

/** Also removes the names by digest that containerd adds to an image: they would keep its layers. */
export function undoImages(references: readonly string[]): UndoCommand {
  const images = quote(references);
  return undoScript(
    `all=$(ctr -n k8s.io images ls 2> /dev/null)
for i in ${images}; do
  digest=$(printf '%s\\n' "$all" | awk -v name="$i" '$1 == name { print $3 }')
  ctr -n k8s.io images rm "$i" $(printf '%s\\n' "$all" | awk -v digest="$digest" '$3 == digest && $1 ~ "sha256:" { print $1 }') 2> /dev/null
done`,
    `have=$(ctr -n k8s.io images ls -q 2> /dev/null); for i in ${images}; do printf '%s\\n' "$have" | grep -xF -- "$i"; done`,
  );
}

/** Workers do not need an archive that contains control-plane images only. */
function isForMasters(file: BundleFile): boolean {
  const references = file.images ?? [];
  return (
    references.length > 0 &&
    !file.path.includes('/addon-') &&
    references.every((reference) => /\/(kube-apiserver|kube-controller-manager|kube-scheduler|etcd):/.test(reference))
  );
}
