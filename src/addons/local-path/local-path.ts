/** The add-on local-path: Rancher's provisioner of volumes in a directory of the node. */

import * as z from 'zod';
import { getObjects } from '../install/live-objects.ts';
import { addonProblem, type NamedAddon, type NamedImage } from '../named-addon.ts';
import { removeEphemeralVolumes } from './phases.ts';

const version = 'v0.0.37';
const error = 'an absolute path for lasting data that nothing else uses, such as /data/volumes';

/** Not below a directory that reset or a reboot deletes. */
const directory =
  /^(?!\/(dev|etc|proc|run|sys|tmp|opt\/trivet|var\/lib\/(kubelet|containerd|etcd|cni|trivet[^/]*))(\/|$))(\/\w[\w.-]*)+\/?$/;

export const busybox: NamedImage = {
  reference: 'docker.io/library/busybox:1.37.0',
  source: { debian: 'busybox-static', program: 'busybox', path: 'bin/busybox' },
};

export const localPath: NamedAddon = {
  name: 'local-path',
  summary: 'a default StorageClass, with volumes on the disks of the nodes',
  namespace: 'local-path-storage',
  options: {
    directory: z
      .string({ error })
      .regex(directory, { error })
      .optional()
      .describe('local-path: where nodes keep new volumes. Default: /opt/local-path-provisioner.'),
    default: z
      .boolean({ error: 'true or false' })
      .optional()
      .describe('local-path: whether it is the default StorageClass. Default: true.'),
  },
  images: {
    image: {
      reference: `docker.io/rancher/local-path-provisioner:${version}`,
      source: { go: `github.com/rancher/local-path-provisioner@${version}`, path: 'usr/bin/local-path-provisioner' },
    },
    busybox,
  },
  parameters: (addon) => ({
    isDefault: String(addon.default ?? true),
    config: JSON.stringify({
      nodePathMap: [{ node: 'DEFAULT_PATH_FOR_NON_LISTED_NODES', paths: [addon.directory ?? '/opt/local-path-provisioner'] }],
    }),
  }),
  removal: removeEphemeralVolumes,
  problems: async (addon, input) =>
    (addon.default === false ? [] : await getObjects(input, ['storageclasses']))
      .filter(
        ({ metadata }) =>
          metadata.name !== 'local-path' && metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true',
      )
      .map(({ metadata }) =>
        addonProblem(
          'error',
          addon.name,
          `${metadata.name} is the default StorageClass already`,
          'write { name: local-path, default: false }',
        ),
      ),
};
