/** An entry of spec.addons: a named add-on, the user's manifests, or a Helm chart. */

/** As in the cluster file, with absolute paths. Only the folder of a named add-on reads its options. */
export interface Addon {
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly manifests?: readonly string[] | undefined;
  /** A directory or an archive; with `repository`, a name. */
  readonly chart?: string | undefined;
  readonly repository?: string | undefined;
  readonly version?: string | undefined;
  readonly values?: Readonly<Record<string, unknown>> | undefined;
  readonly valuesFiles?: readonly string[] | undefined;
  readonly apiVersions?: readonly string[] | undefined;
  /** Beside those that its pods name. */
  readonly images?: readonly string[] | undefined;
  readonly timeoutSeconds?: number | undefined;
  readonly [option: string]: unknown;
}

export type AddonKind = 'named' | 'manifests' | 'chart';

export function kindOf({ chart, manifests }: { readonly chart?: unknown; readonly manifests?: unknown }): AddonKind {
  if (chart !== undefined) return 'chart';
  return manifests === undefined ? 'named' : 'manifests';
}

/** Whether the cluster has this named add-on. A chart of the user's may have the same name. */
export function hasAddon({ addons = [] }: { readonly addons?: readonly Addon[] }, name: string): boolean {
  return addons.some((addon) => addon.name === name && kindOf(addon) === 'named');
}

/** Returns the entry with each path on the operator's computer converted. Splits an oci:// address into repository and name. */
export function withPaths(addon: Addon, convert: (path: string) => string): Addon {
  const { manifests, chart, repository, valuesFiles } = addon;
  const [, registry, name] = /^(oci:\/\/.+)\/([^/]+)\/?$/.exec(chart ?? '') ?? [];
  return {
    ...addon,
    ...(manifests && { manifests: manifests.map((path) => convert(path)) }),
    ...(valuesFiles && { valuesFiles: valuesFiles.map((path) => convert(path)) }),
    ...(chart !== undefined &&
      repository === undefined &&
      (registry === undefined ? { chart: convert(chart) } : { chart: name, repository: registry })),
  };
}

export const imagePattern = /^([\w.-]+(:\d+)?\/)?[a-z0-9][a-z0-9_./-]*(:\w[\w.-]{0,127})?(@sha256:[0-9a-f]{64})?$/;

/** The name under which containerd knows an image: nginx → docker.io/library/nginx:latest. A digest replaces the tag. */
export function fullImageName(image: string): string {
  const [tagged = '', digest] = image.split('@');
  const [, name = tagged, tag = 'latest'] = /^(.*):([^/]+)$/.exec(tagged) ?? [];
  const hosted = /^([^/]*[.:][^/]*|localhost)\//.test(name) ? name.replace(/^index\.docker\.io/, 'docker.io') : `docker.io/${name}`;
  return `${hosted.replace(/^docker\.io\/([^/]+)$/, 'docker.io/library/$1')}${digest === undefined ? `:${tag}` : `@${digest}`}`;
}
