/** Pins the bundle's images: the kubelet deletes unused ones from a disk that is 85 % full, and an offline node cannot pull them again. */

import type { Bundle } from '../../model/bundle.ts';
import { nodes } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { Phase } from '../../model/phase.ts';
import { quote } from '../../model/quote.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import { shellProgram } from '../shell-program.ts';
import { undoScript } from '../undo.ts';

export function pinStep(id: string, host: Host, references: readonly string[]): Step {
  const { argv, check } = action('unpin', []);
  return {
    id,
    host: host.name,
    title: 'protect the images from garbage collection',
    action: action('pin', references),
    // Images that the host had before stay.
    undo: undoScript(`${quote(argv)} 2> /dev/null`, `${quote(check)} 2> /dev/null`),
  };
}

/** `bundles`: those of the version that runs, and of those that follow. */
export function unpinImages(bundles: readonly Bundle[]): Phase {
  const kept = bundles.flatMap(({ manifest }) => manifest.files.flatMap(({ images }) => images ?? []));
  const summary = 'let the kubelet delete the images of other versions when it needs space';
  return {
    name: 'unpin-images',
    summary,
    usualSeconds: 1,
    hosts: nodes,
    plan: async ({ host }) => [{ id: 'unpin-images/unpin', host: host.name, title: summary, action: action('unpin', kept) }],
  };
}

function action(mode: 'pin' | 'unpin', references: readonly string[]): CommandAction {
  const program = ['sh', '-c', shellProgram('components/containerd/pin-images.sh', {}), 'pin-images'];
  return {
    kind: 'command',
    argv: [...program, mode, ...references],
    check: [...program, 'check', mode, ...references],
    timeoutSeconds: 120,
    hint: 'containerd may not be running: journalctl -u containerd -n 50',
  };
}
