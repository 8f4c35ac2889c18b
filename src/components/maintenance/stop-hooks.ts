/** The preStop hooks of a node's containers. The kubelet runs them only for pods that are deleted, and notes them in annotations. */

import * as z from 'zod';
import type { Fact } from '../../model/fact.ts';
import { parseJson } from '../../model/json.ts';
import { quote } from '../../model/quote.ts';
import { Secret } from '../../model/secret.ts';

/** For the standard input of stop_containers: a shell function `hook_CONTAINER SECONDS` for each. `argv`: runs `crictl ps -o json`. */
export function stopHooks(argv: readonly string[]): Fact<Secret> {
  return {
    name: 'stop-hooks',
    argv,
    secret: true,
    parse: ({ stdout }) => {
      const functions = (listSchema.safeParse(parseJson(stdout)).data?.containers ?? []).flatMap((container) => {
        const command = commandOf(container);
        return command === undefined ? [] : [`hook_${container.id}() { ${command}; }\n`];
      });
      return new Secret(functions.join(''));
    },
  };
}

const containerSchema = z.object({
  id: z.string().regex(/^\w+$/),
  podSandboxId: z.string(),
  annotations: z.record(z.string(), z.string()).default({}),
});
const listSchema = z.object({ containers: z.array(containerSchema) });
const portsSchema = z.array(z.object({ name: z.string().optional(), containerPort: z.number() }));

const hookSchema = z.object({
  exec: z.object({ command: z.array(z.string()) }).optional(),
  sleep: z.object({ seconds: z.number() }).optional(),
  httpGet: z
    .object({
      scheme: z.string().default('HTTP'),
      host: z.string().default(''),
      port: z.union([z.number(), z.string()]),
      path: z.string().default('/'),
      httpHeaders: z.array(z.object({ name: z.string(), value: z.string() })).default([]),
    })
    .optional(),
});

function commandOf({ id, podSandboxId, annotations }: z.infer<typeof containerSchema>): string | undefined {
  const noted = (key: string) => parseJson(annotations[`io.kubernetes.container.${key}`] ?? '');
  const { exec, sleep, httpGet } = hookSchema.safeParse(noted('preStopHandler')).data ?? {};
  if (exec !== undefined) return `cri exec --sync --timeout "$1" -- ${quote([id, ...exec.command])}`;
  if (sleep !== undefined) return `timeout "$1" sleep ${sleep.seconds}`;
  if (httpGet === undefined) return undefined;
  const { scheme, host, port, path, httpHeaders } = httpGet;
  const number = portsSchema.safeParse(noted('ports')).data?.find(({ name }) => name === port)?.containerPort ?? port;
  const headers = httpHeaders.flatMap(({ name, value }) => ['-H', `${name}: ${value}`]);
  return `request_pod "$1" ${quote([podSandboxId, scheme.toLowerCase(), host, `${number}/${path.replace(/^\//, '')}`, ...headers])}`;
}
