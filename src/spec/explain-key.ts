/** Describes the keys of the cluster file, from the schema that parses it. */

import type { JsonObject } from '../model/json.ts';
import { isObject } from '../model/json.ts';
import { clusterJsonSchema } from './json-schema.ts';

export interface ExplainedKey {
  /** spec.hosts.roles: lists have no index. */
  readonly path: string;
  readonly description: string;
  /** For people: `list of text`. */
  readonly type: string;
  /** As in YAML; undefined: none, or {} and []. */
  readonly default: string | undefined;
  /** Valid words; empty if there are others. */
  readonly choices: readonly string[];
  readonly required: boolean;
}

let cached: readonly ExplainedKey[] | undefined;

/** Every key, in the order of the schema. A key that several kinds of a map have is listed once. */
export function explainedKeys(): readonly ExplainedKey[] {
  cached ??= [...Map.groupBy(keysOf(clusterJsonSchema(), ''), ({ path }) => path).values()].flatMap(merged);
  return cached;
}

/** Of a key such as scheme.kind, whose value decides what it means, all meanings. */
function merged(same: readonly ExplainedKey[]): readonly ExplainedKey[] {
  const [first] = same;
  if (first === undefined) return [];
  const choices = [...new Set(same.flatMap((key) => key.choices))];
  const decides = new Set(same.map(({ description }) => description)).size > 1 && same.every((key) => key.choices.length === 1);
  const description = decides ? same.map((key) => `${key.choices[0]}: ${key.description}`).join(' ') : first.description;
  return [{ ...first, choices, description }];
}

function keysOf(schema: JsonObject, path: string): readonly ExplainedKey[] {
  const required = Array.isArray(schema.required) ? schema.required : [];
  const own = Object.entries(objectOf(schema.properties)).flatMap(([name, value]) => {
    const field = objectOf(value);
    const at = path === '' ? name : `${path}.${name}`;
    return [explained(field, at, required.includes(name)), ...keysOf(field, at)];
  });
  return [...own, ...variants(schema).flatMap((each) => keysOf(each, path))];
}

/** The items of a list and the alternatives of a union. */
function variants(schema: JsonObject): readonly JsonObject[] {
  return [schema.items, schema.anyOf, schema.oneOf].flat().flatMap((each) => (each === undefined ? [] : [objectOf(each)]));
}

function explained(schema: JsonObject, path: string, required: boolean): ExplainedKey {
  const { description, default: value } = schema;
  const isEmpty = typeof value === 'object' && value !== null && Object.keys(value).length === 0;
  return {
    path,
    description: typeof description === 'string' ? description : '',
    type: typeOf(schema),
    default: value === undefined || isEmpty ? undefined : typeof value === 'string' ? value : JSON.stringify(value),
    choices: choicesOf(schema),
    required,
  };
}

function typeOf(schema: JsonObject): string {
  const names: Readonly<Record<string, string>> = { string: 'text', integer: 'number', object: 'map', boolean: 'true or false' };
  if (schema.type === 'array') return `list of ${typeOf(objectOf(schema.items))}`;
  if (typeof schema.type === 'string') return names[schema.type] ?? schema.type;
  return [...new Set(variants(schema).map(typeOf))].filter((name) => name !== '' && name !== 'null').join(' or ');
}

function choicesOf(schema: JsonObject): readonly string[] {
  if (Array.isArray(schema.enum)) return schema.enum.map(String);
  if (schema.const !== undefined) return [String(schema.const)];
  return variants(schema).flatMap((each) => (each.type === 'object' ? [] : choicesOf(each)));
}

function objectOf(value: unknown): JsonObject {
  return isObject(value) ? value : {};
}
