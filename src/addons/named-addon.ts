/** What a named add-on defines. Its folder also has objects.yaml. */

import type * as z from 'zod';
import type { Addon } from '../model/addon.ts';
import type { Problem } from '../model/check.ts';
import type { Cluster } from '../model/cluster.ts';
import type { ReadFact } from '../model/fact.ts';
import type { Host } from '../model/host.ts';
import type { Phase } from '../model/phase.ts';

export interface NamedAddon {
  readonly name: string;
  readonly summary: string;
  readonly namespace: string;
  /** Its keys in the cluster file, each optional. */
  readonly options?: Readonly<Record<string, z.ZodType>>;
  /** Options that it cannot do without. */
  readonly required?: readonly string[];
  /** Options that may hold passwords. They may also come from `valuesFiles`. */
  readonly secret?: readonly string[];
  /** objects.yaml names each by its key, as `<<key>>`. */
  readonly images: Readonly<Record<string, NamedImage>>;
  /** Returns the other values of objects.yaml. */
  readonly parameters?: (addon: Addon) => Readonly<Record<string, unknown>>;
  /** TCP ports that it needs on the hosts. */
  readonly ports?: readonly number[];
  /** Checks the cluster before it is applied. */
  readonly problems?: (addon: Addon, input: AddonInput) => Promise<readonly Problem[]>;
  /** Checks a node before it is applied, and a node that joins later. */
  readonly hostProblems?: (addon: Addon, input: AddonInput, host: Host) => Promise<readonly Problem[]>;
  /** Returns what its removal destroys beside its objects. */
  readonly destroys?: (input: AddonInput) => Promise<readonly string[]>;
  /** Removes what `up` has put on the hosts for it. */
  readonly removal?: Phase;
  /** What it stores on hosts. That stays unless the operator asks. */
  readonly data?: { readonly what: string; readonly directory: string };
}

export interface NamedImage {
  /** Of the project's own image. One that is built from source gets the same name. */
  readonly reference: string;
  /** Absent: only its registry has it. */
  readonly source?: ImageSource;
  /** What a bundle from source or of an earlier release has in its place. */
  readonly older?: NamedImage;
}

/**
 * `path`: of the program in the image. `go`: PACKAGE@VERSION. `firewall`: MODULE@VERSION of kube-router.
 * `debian`: a package, of which the image gets `program` and `files`. `conda`: a package of conda-forge for amd64.
 */
export type ImageSource = { readonly path: string } & (
  | { readonly go: string }
  | { readonly firewall: string }
  | { readonly conda: string; readonly sha256: string }
  | { readonly debian: string; readonly program: string; readonly files?: string }
);

export interface AddonInput {
  readonly cluster: Cluster;
  /** A control-plane node with access to the API; undefined in a new cluster. */
  readonly master: Host | undefined;
  readonly read: ReadFact;
  /** Asks the apiserver of `master`, as the endpoint may be down. */
  readonly direct?: true;
}

export function addonProblem(severity: Problem['severity'], addon: string, message: string, remedy: string): Problem {
  return { severity, check: 'add-ons', message: `add-on ${addon}: ${message}`, remedy };
}
