/** The flags that replace a cluster file, with the names that sealos gave them. */

export interface SpecFlags {
  /** By address: the names in the running cluster, for hosts whose flags give them none. */
  readonly knownNames?: ReadonlyMap<string, string> | undefined;
  /** --master, repeatable: addresses, NAME=ADDRESS, comma-separated lists, ranges. Default names: m1, m2, … */
  readonly masters: readonly string[];
  /** --node, the same. Default names: w1, w2, … */
  readonly nodes: readonly string[];
  /** --lb, the same: load balancers of external-pair. Default names: l1, l2, … */
  readonly lbs?: readonly string[] | undefined;
  /** --scheme: NAME or NAME/VARIANT. */
  readonly scheme?: string | undefined;
  /** --name; default kubernetes. */
  readonly name?: string | undefined;
  /** --user; default root. */
  readonly user?: string | undefined;
  /** --port: of sshd. */
  readonly port?: string | undefined;
  /** --pk: private key file. */
  readonly pk?: string | undefined;
  /** --passwd-file: its first line is the password. */
  readonly passwdFile?: string | undefined;
  /** --passwd-env: the variable that holds the password. */
  readonly passwdEnv?: string | undefined;
  /** --ask-passwd. */
  readonly passwdPrompt?: boolean | undefined;
  /** --vip. */
  readonly vip?: string | undefined;
  /** --version, with its v. */
  readonly version?: string | undefined;
  /** --pkg: an offline bundle. */
  readonly pkg?: string | undefined;
  /** --kubeadm-config: a file of kubeadm documents. */
  readonly kubeadmConfig?: string | undefined;
  /** --interface: carries the VIP. */
  readonly interface?: string | undefined;
  /** --runtime: only containerd. */
  readonly runtime?: string | undefined;
}
