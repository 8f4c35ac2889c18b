/** Asks Prometheus over SSH, which also works while the API is down. */

import type { CheckInput } from '../../model/check.ts';
import { unlessUnreadable } from '../../model/failure.ts';
import { fieldsOf, listOf, parseJson, recordsOf } from '../../model/json.ts';
import { dataDirectory } from './phases.ts';

export interface Alert {
  readonly name: string;
  readonly summary: string;
  readonly remedy: string;
  /** ISO 8601. */
  readonly since: string;
}

/** The answer of each Prometheus that runs. */
async function ask({ hosts, read }: CheckInput, path: string): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const argv = ['sh', '-c', `[ -d ${dataDirectory} ] && curl -sf --noproxy '*' --max-time 5 "$0"`, `http://127.0.0.1:19090/api/v1/${path}`];
  const answers = hosts.map((host) =>
    unlessUnreadable(read(host, { name: `prometheus ${path}`, argv, parse: ({ stdout }) => fieldsOf(parseJson(stdout)).data })),
  );
  return recordsOf(await Promise.all(answers));
}

/** undefined: no Prometheus answers. */
export async function firingAlerts(input: CheckInput): Promise<readonly Alert[] | undefined> {
  const answers = await ask(input, 'alerts');
  const firing = answers.flatMap(({ alerts }) => recordsOf(alerts)).filter(({ state }) => state === 'firing');
  const distinct = [...new Map(firing.map((alert) => [JSON.stringify(alert.labels), alert])).values()].map(
    ({ labels, annotations, activeAt }) => {
      const { summary, remedy } = fieldsOf(annotations);
      return { name: String(fieldsOf(labels).alertname), summary: String(summary), remedy: String(remedy), since: String(activeAt) };
    },
  );
  return answers.length === 0 ? undefined : distinct;
}

/** Seconds since 1970, and a value. */
export type Point = readonly [time: number, value: number];

/** By host, a point for each minute. Of two servers, the one that has more. */
export async function history(
  input: CheckInput,
  query: string,
  start: number,
  end: number,
): Promise<ReadonlyMap<string, readonly Point[]>> {
  const answers = await ask(input, `query_range?${new URLSearchParams({ query, start: `${start}`, end: `${end}`, step: '60' })}`);
  const series = answers
    .flatMap(({ result }) => recordsOf(result))
    .map(
      ({ metric, values }) =>
        [
          String(fieldsOf(metric).host),
          listOf(values)
            .map(listOf)
            .map(([time, value]): Point => [Number(time), Number(value)]),
        ] as const,
    );
  return new Map(series.toSorted(([, one], [, other]) => one.length - other.length));
}
