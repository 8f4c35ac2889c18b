/** An opened offline bundle: a verified directory on the operator's computer, and its manifest. */

export type Architecture = 'amd64' | 'arm64';

export type BundlePart = 'binary' | 'image' | 'package';

export interface BundledPackage {
  readonly name: string;
  readonly version: string;
  readonly release: string;
  /** Names of the packages of this bundle that it depends on. */
  readonly needs: readonly string[];
}

export interface BundleFile {
  readonly part: BundlePart;
  /** Relative to the bundle's directory: binaries/kubelet, images/node.tar, packages/trixie/runc_….deb. */
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
  /** For a package: Debian's name, version and release (trixie). */
  readonly package?: BundledPackage;
  /** For a binary: the names under which it is linked on a host (kubelet, kubeadm, …). */
  readonly names?: readonly string[];
  /** For an image archive: the references of its images. */
  readonly images?: readonly string[];
  /** For images from a registry: their digests there (sha256:…), by reference. */
  readonly digests?: Readonly<Record<string, string>>;
}

/** What one Kubernetes version needs: the complete manifest.json of a bundle of one version, or a part of it. */
export interface BundleManifest {
  readonly formatVersion: 1;
  readonly kubernetesVersion: string;
  readonly architecture: Architecture;
  readonly etcdVersion: string;
  /** The sandbox image for containerd's configuration. */
  readonly pauseImage: string;
  readonly files: readonly BundleFile[];
}

/** A bundle can have several Kubernetes versions, which share equal files. */
export interface BundleContents {
  /** SHA-256 of manifest.json in hexadecimal. It identifies the bundle, as a directory and as a tar. */
  readonly digest: string;
  /** Every file once. */
  readonly files: readonly BundleFile[];
  /** Oldest first, and once for each architecture. */
  readonly versions: readonly BundleManifest[];
}

/** What the operator demands of a bundle before anything in it is used. */
export interface BundleTrust {
  /** That of its contents. */
  readonly digest?: string | undefined;
  /** minisign's public key: RWQ…. */
  readonly publicKey?: string | undefined;
}

/** All packages of one Debian release in one tar, so that a host receives them in one transfer. */
export interface PackageArchive {
  readonly release: string;
  /** Absolute path on the operator's computer. */
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
}

export interface Bundle {
  /** Absolute path of the directory. */
  readonly directory: string;
  /** Of the Kubernetes version that it was opened for. */
  readonly manifest: BundleManifest;
  /** Created from the manifest's packages when the bundle is opened. */
  readonly packageArchives: readonly PackageArchive[];
  /** The same for its further architectures. Absent: it has one. */
  readonly others?: readonly Bundle[];
}

/** One for each architecture. */
export function partsOf(bundle: Bundle | undefined): readonly Bundle[] {
  return bundle === undefined ? [] : [bundle, ...(bundle.others ?? [])];
}

export function bundleFor(bundle: Bundle | undefined, architecture: Architecture): Bundle | undefined {
  return partsOf(bundle).find(({ manifest }) => manifest.architecture === architecture);
}

export function isHelm({ part, path }: BundleFile): boolean {
  return part === 'binary' && path.endsWith('/helm');
}

export function isRclone({ part, path }: BundleFile): boolean {
  return part === 'binary' && path.endsWith('/rclone.tar.gz');
}
