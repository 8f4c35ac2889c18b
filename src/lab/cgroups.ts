/** The cgroups of practice hosts, which contain all processes of a host: the only way in which they are found and killed. */

export interface Cgroups {
  /** Settings for systemd-nspawn, and for the systemd inside. */
  readonly nspawn: { readonly environment: Readonly<Record<string, string>>; readonly initArguments: readonly string[] };
  /** Creates the cgroups of a host. */
  readonly create: (id: string) => Promise<void>;
  /** Prefixes argv with a command that joins the host's cgroups and then executes argv. */
  readonly enter: (id: string, argv: readonly string[]) => readonly string[];
  /** Returns the PIDs of all processes of a host, including nested cgroups. */
  readonly pids: (id: string) => Promise<readonly number[]>;
  /** Freezes all processes. Throws LAB if that is not supported or takes longer than 10 s; the processes continue then. */
  readonly freeze: (id: string) => Promise<void>;
  /** Resumes frozen processes. Also needed before killing them: a frozen process does not die. */
  readonly thaw: (id: string) => Promise<void>;
  /** Sets the CPU shares. `small`: a tenth of the usual ones. Does nothing without the cpu controller. */
  readonly share: (id: string, share: 'usual' | 'small') => Promise<void>;
  /** Removes the cgroups of a host. Returns false if they still have processes. */
  readonly remove: (id: string) => Promise<boolean>;
  /** Returns the IDs of all hosts of all labs that have a cgroup. */
  readonly ids: () => Promise<readonly string[]>;
}
