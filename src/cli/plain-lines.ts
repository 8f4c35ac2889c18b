/** Renders a run's events as plain lines for logs, pipes and CI. Each line has its time, so that a hang can be found afterwards. */

import type { Event } from '../model/event.ts';
import { plural } from '../model/text.ts';
import { duration, messageLine } from './run-view.ts';

type PhaseEvent = Extract<Event, { kind: 'phase' }>;

/**
 * Prints a line for the start and the end of each phase with changes, and for failed steps. `verbose`: for every phase and step.
 */
export function plainLines({ verbose }: { readonly verbose: boolean }): (event: Event) => readonly string[] {
  const phases = new Map<string, { readonly event: PhaseEvent; shown: boolean; changed: number }>();
  const lines = (event: Event): readonly string[] => {
    switch (event.kind) {
      case 'run':
        return verbose ? [`${event.sequence} ${event.state}`] : [];
      case 'phase':
        return event.state === 'started' ? started(event) : ended(event);
      case 'step':
        return stepLines(event);
      case 'progress':
        return [`${event.message}${event.usualSeconds === undefined ? '' : ` (usually ~${duration(event.usualSeconds)})`}`];
      default:
        return messageLine(event).map(({ tone, text }) => (tone === 'warning' ? `warning: ${text}` : text));
    }
  };
  const begin = (event: PhaseEvent) =>
    `${event.phase}: ${event.summary}, on ${event.hosts.join(', ')} (usually ~${duration(event.usualSeconds)})`;
  const started = (event: PhaseEvent): readonly string[] => {
    phases.set(event.phase, { event, shown: verbose, changed: 0 });
    return verbose ? [begin(event)] : [];
  };
  const ended = (event: PhaseEvent): readonly string[] => {
    const phase = phases.get(event.phase);
    phases.delete(event.phase);
    // Without any time, it had no turn before its stage failed.
    if (phase?.shown !== true && (event.state === 'finished' || event.seconds === 0)) return [];
    const changed = phase?.changed ?? 0;
    // A step that has not finished may have changed something too.
    const changes = changed === 0 && event.state !== 'finished' ? '' : `${plural(changed, 'change')}, `;
    return [`${event.phase}: ${event.state}, ${changes}${duration(event.seconds ?? 0)}`];
  };
  const stepLines = (event: Extract<Event, { kind: 'step' }>): readonly string[] => {
    const phase = phases.get(event.phase);
    const line = `  ${event.host}: ${event.title}`;
    switch (event.state) {
      case 'started': {
        if (phase === undefined || phase.shown) return [];
        phase.shown = true;
        return [begin(phase.event)];
      }
      case 'changed':
        if (phase !== undefined) phase.changed += 1;
        return verbose ? [`${line} (${duration(event.seconds ?? 0)})`] : [];
      case 'failed':
        return [`${line}: FAILED: ${event.message?.replace(`${event.title}: `, '') ?? ''}`];
      case 'unchanged':
        return event.seconds === undefined || !verbose ? [] : [`${line}: unchanged (${duration(event.seconds)})`];
      case 'planned':
        return [];
    }
  };
  return (event) => lines(event).map((line) => `${event.at.slice(11, 19)} ${line}`);
}
