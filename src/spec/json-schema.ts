/** The JSON Schema of the cluster file, for editors, generated from the schema that parses it. */

import * as z from 'zod';
import type { JsonObject } from '../model/json.ts';
import { isObject } from '../model/json.ts';
import { clusterSchema } from './cluster-schema.ts';

export function clusterJsonSchema(): JsonObject {
  // Passthrough maps have a custom type; their metadata describes them.
  const schema: unknown = JSON.parse(JSON.stringify(z.toJSONSchema(clusterSchema, { io: 'input', unrepresentable: 'any' })));
  return isObject(schema) ? schema : {};
}
