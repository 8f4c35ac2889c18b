/**
 * The data of containerd and the kubelet on another disk. It is mounted on their usual directories, which storage drivers, log collectors
 * and trivet expect.
 */

import type { Check, Problem } from '../../model/check.ts';
import { nodes, rejoins } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import type { Phase, PlanInput } from '../../model/phase.ts';
import type { Step } from '../../model/step.ts';
import { kubernetesState } from '../kubeadm/kubernetes-state.ts';
import { fileStep, serviceStep } from '../steps.ts';
import { undoScript } from '../undo.ts';

interface DataDirectory {
  readonly program: string;
  readonly path: string;
}

const unitOf = (program: string) => `var-lib-${program}.service`;

/** None for a node that has joined: its data stay where they are. */
async function wantedOn({ cluster, host, read }: PlanInput, isCleaned = false): Promise<readonly DataDirectory[]> {
  const wanted = Object.entries(cluster.directories ?? {}).flatMap(([program, path]) => (path === undefined ? [] : [{ program, path }]));
  if (wanted.length === 0 || host.adopted || (!isCleaned && (await read(host, kubernetesState)).completed)) return [];
  return wanted;
}

export const mountDirectories: Phase = {
  name: 'directories',
  summary: 'mount the directories for the data of containerd and the kubelet',
  usualSeconds: 1,
  hosts: (cluster) => (cluster.directories === undefined ? [] : nodes(cluster)),
  plan: directorySteps,
};

async function directorySteps(input: PlanInput): Promise<readonly Step[]> {
  const { host } = input;
  return (await wantedOn(input)).flatMap(({ program, path }): readonly Step[] => [
    {
      id: `directories/${program}`,
      host: host.name,
      title: `create ${path}`,
      action: { kind: 'command', argv: ['mkdir', '-m', '0711', path], check: ['test', '-d', path], timeoutSeconds: 30 },
      undo: undoScript(`rmdir ${path}`, `find ${path} -maxdepth 0 -empty 2> /dev/null`),
    },
    fileStep(host, `directories/${program}-unit`, `/etc/systemd/system/${unitOf(program)}`, unit({ program, path }), {
      title: `write ${unitOf(program)}`,
    }),
    serviceStep(host, `directories/${program}-mount`, unitOf(program), `mount ${path} on /var/lib/${program}`),
  ]);
}

/** Not a mount unit, whose mount would share its propagation with the disk: every volume of a pod would be mounted twice, and not detach. */
function unit({ program, path }: DataDirectory): string {
  const usual = `/var/lib/${program}`;
  return `# Written by trivet.
[Unit]
Description=Mounts ${path} on ${usual}
RequiresMountsFor=${path}
Before=${program}.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'mkdir -p ${usual} && { [ ${path} -ef ${usual} ] || mount --bind --make-private ${path} ${usual}; }'
ExecStart=/bin/mount --make-shared ${usual}
ExecStop=/bin/umount ${usual}

[Install]
RequiredBy=${program}.service
`;
}

/** Preflight check: the mount hides no data, and reset deletes none that were there. */
export const dataDirectories: Check = {
  name: 'data-directories',
  run: async ({ cluster, hosts, read }) => {
    const found = nodes({ ...cluster, hosts }).map(async (host) => {
      const isCleaned = rejoins(cluster, host);
      const obstacles = await Promise.all(
        (await wantedOn({ cluster, host, read }, isCleaned)).map((directory) => read(host, obstacle(directory, isCleaned))),
      );
      return obstacles.flat().map((one): Problem => ({ severity: 'error', check: 'data-directories', host: host.name, ...one }));
    });
    return (await Promise.all(found)).flat();
  },
};

/** `isCleaned`: the host loses its data and its mounts before it joins. */
function obstacle({ program, path }: DataDirectory, isCleaned: boolean): Fact<readonly Pick<Problem, 'message' | 'remedy'>[]> {
  const [usual, key, parent] = [`/var/lib/${program}`, `spec.directories.${program}`, path.replace(/[^/]+$/, '')];
  const script = `used() { [ -e $1 ] && { [ ! -d $1 ] || [ -n "$(ls -A -I lost+found $1)" ]; }; }
unit=/etc/systemd/system/${unitOf(program)}
if [ ${path} -ef ${usual} ] && [ ! -e $unit ]; then echo same
elif grep -qsx RequiresMountsFor=${path} $unit; then :
elif ! ${isCleaned} && [ -e $unit ]; then echo changed
elif [ "$(readlink -m ${path})" != ${path} ]; then echo link
elif [ ! -d ${parent} ]; then echo missing
elif used ${path}; then echo used
elif ! ${isCleaned} && used ${usual}; then echo hidden
elif { findmnt -no OPTIONS -T ${path} || findmnt -no OPTIONS -T ${parent}; } | tail -n 1 | grep -qE '^ro,|noexec'; then echo unusable
elif [ "$(stat -fc %T ${path} || stat -fc %T ${parent})" = tmpfs ]; then echo memory
fi`;
  const obstacles: Readonly<Record<string, readonly [string, string]>> = {
    same: [`${usual} and ${path} are one directory already`, `remove ${key}, or your own mount or link`],
    changed: [`${usual} has been set up with another directory than ${path}`, `set ${key} as before: systemctl cat ${unitOf(program)}`],
    link: [`${path} leads through a symbolic link`, `set ${key} to its target: readlink -m ${path}`],
    memory: [`${path} is in memory (tmpfs): a reboot would delete its data`, `name a directory on a disk in ${key}`],
    missing: [`there is no directory ${parent} for ${path}`, `mount the disk there and add it to /etc/fstab, or correct ${key}`],
    used: [`${path} is not an empty directory`, `name a new or empty one in ${key}`],
    hidden: [`${usual} has data, which ${path} would hide`, `systemctl stop ${program}, and move them away; or remove ${key}`],
    unusable: [
      `the disk of ${path} is read-only or noexec`,
      `mount -o remount,rw,exec "$(stat -c %m ${path} 2> /dev/null || stat -c %m ${parent})", and correct /etc/fstab`,
    ],
  };
  return {
    name: `data-directory ${program} ${isCleaned}`,
    argv: ['sh', '-c', script],
    parse: ({ stdout }) => {
      const found = obstacles[stdout.trim()];
      return found === undefined ? [] : [{ message: found[0], remedy: found[1] }];
    },
  };
}
