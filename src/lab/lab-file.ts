/** Reads and writes lab.json, the desired state of a lab. The current state is read from the system. */

import { readFile, rename, writeFile } from 'node:fs/promises';
import * as z from 'zod';
import { Failure } from '../model/failure.ts';
import { storedValue } from '../model/stored-format.ts';
import { releases } from './image-recipe.ts';
import { labDirectories } from './lab-directories.ts';
import { checkLabName } from './lab-names.ts';
import { hostKinds, type LabHost } from './lab-plan.ts';

const schema = z.object({
  formatVersion: z.literal(1),
  name: z.string(),
  created: z.string(),
  release: z.enum(releases),
  packages: z.array(z.string()).readonly(),
  /** Of `lab up --with`. */
  extras: z.array(z.string()).readonly().optional(),
  /** Directory of the root file system. */
  image: z.string(),
  /** The same by release, for hosts that name one. */
  images: z.record(z.string(), z.string()).optional(),
  bundle: z.string().optional(),
  /** For hosts with their own kernel. */
  kernel: z
    .object({
      directory: z.string(),
      /** Debian source package and its version. */
      source: z.string(),
      /** Directory of the root file system of these hosts. */
      image: z.string(),
    })
    .optional(),
  /** Size of the separate disks for etcd, in MB. Absent: etcd writes to the disk of this computer. */
  etcdDiskMb: z.number().int().positive().optional(),
  machines: z
    .array(
      z.object({
        name: z.string(),
        address: z.string(),
        role: z.enum(['master', 'worker', 'etcd', 'lb']),
        // Absent in files of older versions, which had no other kind.
        kind: z.enum(hostKinds).default('nspawn'),
        release: z.enum(releases).optional(),
        filterSources: z.boolean().optional(),
      }),
    )
    .readonly(),
});

export type Lab = Readonly<z.infer<typeof schema>>;

/** Returns undefined if the file does not exist or is invalid. Throws NEWER_FORMAT. */
export async function readLabFile(name: string): Promise<Lab | undefined> {
  const { labFile } = labDirectories(name);
  return schema.safeParse(storedValue(labFile, await readFile(labFile, 'utf8').catch(() => ''))).data;
}

export async function writeLabFile(lab: Lab): Promise<void> {
  const { labFile } = labDirectories(lab.name);
  await writeFile(`${labFile}.new`, `${JSON.stringify(lab, null, 2)}\n`);
  await rename(`${labFile}.new`, labFile);
}

/** Reads the lab; throws LAB_MISSING if it does not exist. */
export async function requireLab(name: string): Promise<Lab> {
  const lab = await readLabFile(checkLabName(name));
  if (lab !== undefined) return lab;
  throw new Failure('LAB_MISSING', `there is no lab named ${name}`, {
    remedy: `List labs with trivet lab status, or create this one: trivet lab up --name ${name}`,
  });
}

/** Returns a host of the lab; throws USAGE if there is none with this name. */
export function requireHost(lab: Lab, name: string): LabHost {
  const host = lab.machines.find((candidate) => candidate.name === name);
  if (host !== undefined) return host;
  throw new Failure('USAGE', `lab ${lab.name} has no host ${name}`, {
    remedy: `Its hosts are ${lab.machines.map((candidate) => candidate.name).join(', ')}`,
  });
}
