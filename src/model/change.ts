/** What a run does, as a reviewer needs to know it. No text here has a secret. */

/** A value before and after. Absent: it is not set. Of a text with several lines, only those that differ. */
export interface FieldChange {
  readonly path: string;
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

export interface Change {
  readonly verb: 'create' | 'change' | 'remove';
  /** `kubelet`, `Deployment shop/web`, `host w2` */
  readonly object: string;
  readonly fields?: readonly FieldChange[] | undefined;
  /** Where it happens. Absent: in the cluster; in the effects of a step, on its host. */
  readonly hosts?: readonly string[] | undefined;
}

export interface Restart {
  /** `kubelet`, `the pods of the Deployment shop/web` */
  readonly what: string;
  /** As in Change. */
  readonly hosts?: readonly string[] | undefined;
}

export interface Effects {
  readonly changes?: readonly Change[] | undefined;
  readonly restarts?: readonly Restart[] | undefined;
  /** Who is not served for a while, beside the clients of what restarts. */
  readonly interrupts?: readonly string[] | undefined;
}

export function joinEffects(...all: readonly (Effects | undefined)[]): Effects {
  return {
    changes: all.flatMap((one) => one?.changes ?? []),
    restarts: all.flatMap((one) => one?.restarts ?? []),
    interrupts: all.flatMap((one) => one?.interrupts ?? []),
  };
}

/** For a step that restarts these programs on its host. */
export function restarting(...programs: readonly string[]): Effects {
  return { restarts: programs.map((what) => ({ what })) };
}

/** `maxPods: 110 → 200`, or the path and the lines that go and come. */
export function fieldLines({ path, from, to }: FieldChange): readonly string[] {
  if (!`${from}${to}`.includes('\n')) return [`${path}: ${from ?? '(none)'} → ${to ?? '(none)'}`];
  const marked = (mark: string, text = '') => text.split('\n').flatMap((line) => (line === '' ? [] : `  ${mark} ${line}`));
  return [`${path}:`, ...marked('-', from), ...marked('+', to)];
}
