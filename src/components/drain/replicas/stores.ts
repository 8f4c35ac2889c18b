/** Programs that keep replicas of data on several nodes, and how their objects tell that one is missing. */

import type { ReplicatedData } from '../../../model/cluster-spec.ts';
import { fieldsOf, type JsonObject } from '../../../model/json.ts';

export interface Store extends Pick<ReplicatedData, 'apiVersion' | 'resource'> {
  /** Why the object is short of replicas; undefined: it is not. */
  readonly short: (object: JsonObject) => string | undefined;
  /** The label of the pods that keep the status of the objects true. */
  readonly operator?: string;
  readonly needs?: readonly Need[];
}

/** What a node must have. `test`: for sh. */
export type Need = Readonly<Record<'test' | 'message' | 'remedy', string>>;

export function storesOf(own: readonly ReplicatedData[] = []): readonly Store[] {
  const listed = own.map(({ field, healthy, ...kind }): Store => {
    const short: Store['short'] = (object) => {
      const value = at(object, field);
      return healthy.includes(String(value)) ? undefined : `${field} is ${value ?? 'not set'}`;
    };
    return { ...kind, short };
  });
  return [...known.filter((one) => !own.some((other) => nameOf(other) === nameOf(one))), ...listed];
}

/** As kubectl takes it: volumes.longhorn.io. */
export function nameOf({ apiVersion, resource }: Pick<Store, 'apiVersion' | 'resource'>): string {
  return `${resource}.${apiVersion.replace(/\/.*/, '')}`;
}

function at(object: unknown, field: string): unknown {
  return field.split('.').reduce((value, key) => fieldsOf(value)[key], object);
}

const hasModule = (name: string) => `[ -d /sys/module/${name} ] || modprobe -qn ${name}`;

const known: readonly Store[] = [
  {
    apiVersion: 'postgresql.cnpg.io/v1',
    resource: 'clusters',
    operator: 'app.kubernetes.io/name=cloudnative-pg',
    short: (object) => {
      if (fieldsOf(at(object, 'metadata.annotations'))['cnpg.io/hibernation'] === 'on') return undefined;
      const [ready, wanted] = [Number(at(object, 'status.readyInstances') ?? 0), Number(at(object, 'spec.instances'))];
      // A single instance has no replica that another node could take away.
      if (wanted === 1) return undefined;
      if (ready < wanted) return `${ready} of ${wanted} instances are ready`;
      return at(object, 'status.currentPrimary') === at(object, 'status.targetPrimary') ? undefined : 'its primary is changing';
    },
  },
  {
    apiVersion: 'longhorn.io/v1beta2',
    resource: 'volumes',
    operator: 'app=longhorn-manager',
    // A detached volume is `unknown`.
    short: (object) => /^(degraded|faulted)$/.exec(String(at(object, 'status.robustness')))?.[0],
    needs: [
      {
        test: 'systemctl -q is-active iscsid.service iscsid.socket',
        message: 'Longhorn attaches no volume without iscsid',
        remedy: 'install open-iscsi or iscsi-initiator-utils; then: systemctl enable --now iscsid',
      },
      {
        test: 'command -v mount.nfs4',
        message: 'Longhorn mounts no ReadWriteMany volume without an NFSv4 client',
        remedy: 'install nfs-common or nfs-utils',
      },
      {
        test: `! systemctl -q is-active multipathd || grep -qsE '^[^#]*(devnode.*sd|vendor.*IET)' /etc/multipath.conf /etc/multipath/conf.d/*`,
        message: 'multipathd takes the devices of Longhorn, which then cannot be mounted',
        remedy: 'add the line devnode "^sd[a-z0-9]+" to the section blacklist of /etc/multipath.conf; or stop multipathd',
      },
    ],
  },
  {
    apiVersion: 'ceph.rook.io/v1',
    resource: 'cephclusters',
    operator: 'app=rook-ceph-operator',
    // Ceph also warns of flags, crashes and clocks, for weeks.
    short: (object) => {
      const health = String(at(object, 'status.ceph.health') ?? 'Ceph reports no health');
      if (!/^HEALTH_(OK|WARN)$/.test(health)) return health;
      const details = Object.keys(fieldsOf(at(object, 'status.ceph.details')));
      return details.find((name) => /^(PG_(AVAILABILITY|DEGRADED|DAMAGED)|OBJECT_UNFOUND|(OSD|MON)_(\w+_)?DOWN)$/.test(name));
    },
    needs: [
      {
        test: hasModule('rbd'),
        message: 'Rook attaches no block volume without the kernel module rbd',
        remedy: "install your distribution's extra kernel modules; then: modprobe rbd",
      },
      { test: 'command -v lvm', message: 'Rook starts no encrypted or logical volume without LVM', remedy: 'install lvm2' },
    ],
  },
];
