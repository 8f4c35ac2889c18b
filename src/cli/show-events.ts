/**
 * Shows a run's events: a live list on a terminal, plain lines elsewhere. Does not use listr2, which must run the tasks that it
 * shows; here only events arrive.
 */

import { stripVTControlCharacters, styleText } from 'node:util';
import type { Event } from '../model/event.ts';
import { fitTerminal } from './fit-terminal.ts';
import { liveRegion, type TerminalStream } from './live-region.ts';
import { plainLines } from './plain-lines.ts';
import { runView, type Tone, type ViewLine } from './run-view.ts';

export interface ShowEventsInput {
  readonly stream: TerminalStream;
  readonly tty: boolean;
  readonly verbose: boolean;
  /** Default: true unless NO_COLOR is set. */
  readonly colours?: boolean;
  /** Milliseconds since the epoch. */
  readonly now?: () => number;
}

export interface EventScreen {
  readonly listen: (event: Event) => void;
  /** Hides the live lines until the next event, so that a prompt or a plan can be printed. */
  readonly pause: () => void;
  /** Ends the live list and restores the cursor. Later events are ignored. */
  readonly close: () => void;
}

const frameMilliseconds = 100;
const spinner = ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'];

export function showEvents(input: ShowEventsInput): EventScreen {
  return input.tty && process.env.TERM !== 'dumb' ? showLive(input) : showPlain(input);
}

function showPlain({ stream, verbose }: ShowEventsInput): EventScreen {
  const linesOf = plainLines({ verbose });
  let open = true;
  return {
    listen: (event) => {
      if (open) for (const line of linesOf(event)) stream.write(`${line}\n`);
    },
    pause: () => undefined,
    close: () => {
      open = false;
    },
  };
}

function showLive({ stream, verbose, colours = process.env.NO_COLOR === undefined, now = Date.now }: ShowEventsInput): EventScreen {
  const view = runView({ verbose });
  const region = liveRegion(stream, (line) => [...stripVTControlCharacters(line)].length);
  const size = () => ({ columns: stream.columns || 80, rows: Math.max(2, (stream.rows || 24) - 1) });
  const start = now();
  let timer: NodeJS.Timeout | undefined;
  let open = true;
  const draw = (above: readonly ViewLine[]) => {
    const { columns, rows } = size();
    const frame = spinner[Math.floor((now() - start) / frameMilliseconds) % spinner.length] ?? '';
    const live = view.current(now(), rows);
    const text = (line: ViewLine) => lineText(line, { columns, colours, mark: line.tone === 'busy' ? frame : marks[line.tone] });
    const whole = (line: ViewLine) => (isNeverCut(line) ? brokenLines(line, columns, colours) : [text(line)]);
    region.draw(above.flatMap(whole), live.map(text));
    if (live.length === 0) stop();
    else timer ??= setInterval(() => draw([]), frameMilliseconds).unref();
  };
  const stop = () => {
    clearInterval(timer);
    timer = undefined;
  };
  const close = () => {
    open = false;
    stop();
    region.clear();
    forget();
  };
  const forget = onEnd(close);
  return {
    listen: (event) => {
      if (open) draw(view.take(event));
    },
    pause: () => {
      stop();
      region.clear();
    },
    close,
  };
}

/** Restores the cursor however the process ends. Leaves signals that have other handlers to them. */
function onEnd(close: () => void): () => void {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  const onSignal = (signal: NodeJS.Signals) => {
    if (process.listenerCount(signal) > 1) return;
    close();
    process.kill(process.pid, signal);
  };
  process.once('exit', close);
  // Prepended, as `once` handlers remove themselves and would no longer be counted.
  for (const signal of signals) process.prependListener(signal, onSignal);
  return () => {
    process.removeListener('exit', close);
    for (const signal of signals) process.removeListener(signal, onSignal);
  };
}

const marks: Readonly<Record<Tone, string>> = { busy: '⠿', good: '✔', bad: '✖', warning: '!', quiet: ' ' };
const colourOf = { busy: 'cyan', good: 'green', bad: 'red', warning: 'yellow', quiet: 'gray' } as const;

/** Fits a line into the terminal: shortens the tail first, then the text. Never cuts failures and warnings. */
export function lineText(
  line: ViewLine,
  { columns, colours, mark }: { readonly columns: number; readonly colours: boolean; readonly mark: string },
): string {
  const colour = (name: Parameters<typeof styleText>[0], text: string) =>
    colours ? styleText(name, text, { validateStream: false }) : text;
  const indent = '  '.repeat(line.depth);
  const room = columns - 1 - indent.length - mark.length - 1;
  const characters = [...stripVTControlCharacters(line.text).replaceAll(/[\r\n\t]+/g, ' ')];
  const fits = characters.length + 2 + line.tail.length <= room;
  const tail = fits ? line.tail : line.tail.replace(/, usually.*/, '');
  const text = isNeverCut(line) ? characters.join('') : cut(characters, tail === '' ? room : room - 2 - tail.length);
  return `${indent}${colour(colourOf[line.tone], mark)} ${line.tone === 'quiet' ? colour('gray', text) : text}${tail === '' ? '' : `  ${colour('gray', tail)}`}`;
}

function isNeverCut({ tone }: ViewLine): boolean {
  return tone === 'bad' || tone === 'warning';
}

/** The terminal would break a long line in the middle of a word. */
function brokenLines(line: ViewLine, columns: number, colours: boolean): readonly string[] {
  const lead = 2 * line.depth + 2;
  const texts = fitTerminal(line.text.replaceAll(/[\r\n\t]+/g, ' '), { isTTY: true, columns: columns - 1 - lead }).split('\n');
  return texts.map((text, index) =>
    lineText(
      { ...line, text, tail: index === texts.length - 1 ? line.tail : '' },
      { columns, colours, mark: index === 0 ? marks[line.tone] : ' ' },
    ),
  );
}

function cut(characters: readonly string[], room: number): string {
  return characters.length <= room ? characters.join('') : `${characters.slice(0, Math.max(0, room - 1)).join('')}…`;
}
