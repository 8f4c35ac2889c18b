/** Converts arguments, environment and file to a request to `trivet care`. */

import { readFileSync } from 'node:fs';
import type { CareSettings } from '../../care/settings.ts';
import { Failure, messageOf } from '../../model/failure.ts';
import { careSettings } from './care-settings.ts';
import { combine, type FlagValues, valuesFromArguments, valuesFromEnvironment, valuesFromFile } from './flag-values.ts';
import { flags } from './flags.ts';
import { parseBoolean } from './go-values.ts';

export type CareRequest =
  | { readonly kind: 'help' }
  | { readonly kind: 'guard' | 'run-once' | 'clean'; readonly settings: CareSettings }
  | {
      readonly kind: 'print-unit' | 'print-static-pod';
      readonly settings: CareSettings;
      /** All flags in effect, whatever their source, one word each: --vs=IP:PORT. */
      readonly arguments: readonly string[];
    };

const actions = ['print-unit', 'print-static-pod', 'clean', 'run-once'] as const;

interface Surroundings {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Reads the --config file. */
  readonly readText?: (path: string) => string;
}

/** Throws USAGE with all problems. */
export function careRequest(args: readonly string[], { environment, readText = readFile }: Surroundings): CareRequest {
  const byArguments = valuesFromArguments(args);
  if (byArguments.values.has('help')) return { kind: 'help' };
  const flagValues = withFile(combine(byArguments, valuesFromEnvironment(environment)), readText);
  const requested = actions.filter((action) => parseBoolean(flagValues.values.get(action)?.at(-1) ?? 'false') ?? true);
  const settings = careSettings(flagValues, !requested.includes('clean'));
  // Printing takes precedence because it changes nothing; then cleaning, as in lvscare.
  const [action = 'guard'] = requested;
  if (action === 'print-unit' || action === 'print-static-pod') return { kind: action, settings, arguments: argumentsOf(flagValues) };
  return { kind: action, settings };
}

function withFile(flagValues: FlagValues, readText: (path: string) => string): FlagValues {
  const path = flagValues.values.get('config')?.at(-1);
  if (path === undefined) return flagValues;
  try {
    return combine(flagValues, valuesFromFile(path, readText(path)));
  } catch (error) {
    throw new Failure('USAGE', `${flagValues.label('config')}: ${path} cannot be read: ${messageOf(error)}`, {
      remedy: 'correct the path; trivet care --help describes the file',
      cause: error,
    });
  }
}

function readFile(path: string): string {
  return readFileSync(path, 'utf8');
}

function argumentsOf({ values }: FlagValues): readonly string[] {
  return flags
    .filter(({ name }) => !['config', 'help', ...actions].includes(name))
    .flatMap(({ name }) => (values.get(name) ?? []).map((value) => `--${name}=${value}`));
}
