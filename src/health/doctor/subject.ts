/** A subject of `trivet doctor`: what it reads on each host, and a pure judgement of what all hosts printed. */

import type { Problem, Severity } from '../../model/check.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Host } from '../../model/host.ts';
import type { ClusterFacts } from '../cluster-facts.ts';
import type { Survey } from '../preflight/survey.ts';
import type { ClusterObjects } from './cluster-objects.ts';

export interface Subject {
  /** What a finding means for the cluster. */
  readonly means: string;
  /** A command that shows it, on the host of the finding. */
  readonly see: string;
  /**
   * Shell commands by name; all subjects' commands run in one round trip per host. `$1`: the endpoint's name, `$2`: its address, `$3`: the
   * host's internal address.
   */
  readonly reads?: Readonly<Record<string, string>>;
  judge: (examined: Examined) => readonly Finding[];
}

export interface ExaminedHost {
  readonly host: Host;
  readonly isMaster: boolean;
  /** False for hosts that run only a load balancer or etcd. */
  readonly isNode: boolean;
  /** The trimmed output of a command by its name; '' if there is none. */
  readonly text: (name: string) => string;
  /** Its non-empty lines. */
  readonly lines: (name: string) => readonly string[];
}

export interface Examined {
  readonly cluster: Cluster;
  /** The hosts that answered, in the file's order. */
  readonly hosts: readonly ExaminedHost[];
  readonly facts: ClusterFacts;
  readonly objects: ClusterObjects;
  /** The facts that preflight's checks judge too. */
  readonly survey: Survey;
}

/** A problem without its check, which is the subject's name in subjects.ts. */
export type Finding = Omit<Problem, 'check'>;

const finding =
  (severity: Severity) =>
  (host: string | undefined, message: string, remedy: string, more: Pick<Problem, 'fix'> = {}): Finding => ({
    severity,
    ...(host === undefined ? {} : { host }),
    message,
    remedy,
    ...more,
  });

export const error = finding('error');
export const warning = finding('warning');
