/** The recorded power cut that the READMEs show, and the words around it. */

import { join } from 'node:path';
import { z } from 'zod';
import { type GapFigures, judgeGap } from '../../src/drill/judge/judge-gaps.ts';
import type { Lane } from '../../src/drill/judge/lanes.ts';
import { readRecording } from '../../src/drill/recording/read-recording.ts';
import { type Judged, judged } from '../../src/drill/report/judged.ts';
import { loadResult, resultsDirectory } from './results.ts';
import { environmentSchema } from './surroundings.ts';

/** The whole recording, so that readers can judge it themselves. */
export const powerCutRecording = join(resultsDirectory, 'power-cut.ndjson.gz');
/** Name of the result with the environment, which a recording lacks. */
export const powerCutResult = 'power-cut';

const resultSchema = z.object({ on: environmentSchema.pick({ cores: true, processor: true }) });

export interface PowerCut {
  readonly on: z.infer<typeof resultSchema>['on'];
  readonly drill: Judged;
  /** In milliseconds since the recording's start. */
  readonly cutMs: number;
  readonly restoredMs: number;
  readonly healthyMs: number;
}

export async function loadPowerCut(): Promise<PowerCut> {
  const { on } = resultSchema.parse(await loadResult(powerCutResult));
  return powerCut(judged(await readRecording(powerCutRecording)), on);
}

/** Throws if the recording proves nothing: another drill, or one that did not pass. */
export function powerCut(drill: Judged, on: PowerCut['on']): PowerCut {
  const { recording, verdict } = drill;
  const { injectedMs: cutMs, healedMs: restoredMs } = verdict.fault;
  if (recording.header.drill !== 'machine-power-off') throw new Error(`${recording.name} is a recording of ${recording.header.drill}`);
  if (verdict.result !== 'pass') throw new Error(`${recording.name}: ${verdict.result}: ${verdict.reasons[0]?.text}`);
  if (cutMs === undefined || restoredMs === undefined || verdict.recover === undefined) throw new Error(`${recording.name} is incomplete`);
  return { on, drill, cutMs, restoredMs, healthyMs: restoredMs + verdict.recover.ms };
}

/** Returns a client's longest gap while the host was off. */
export function whileOff(lane: Lane, { cutMs, restoredMs }: PowerCut): GapFigures {
  const attempts = lane.attempts.filter(({ event }) => event.endedMs < restoredMs);
  return judgeGap({ ...lane, attempts }, { faultMs: cutMs, untilMs: restoredMs });
}

const english = {
  readme: 'README.md',
  path: 'docs/images/power-cut.svg',
  title: 'One of three control-plane nodes loses power',
  cut: 'power off',
  connections: 'connections to the API',
  writes: 'writes to the API',
  application: 'app partly on that node',
  pause: (seconds: string): string => `longest pause ${seconds} s`,
  errors: (seconds: string): string => `some errors for ${seconds} s`,
  kept: (writes: number): string => `Green: served. Amber: some errors. Red: no answer. None of ${writes} acknowledged writes was lost.`,
  measured: (scheme: string, hosts: number, cores: number): string =>
    `[One drill](docs/drills.md#results) that passed, with the default scheme \`${scheme}\`, on ${hosts} practice hosts that share ${cores} cores. [It can take longer](bench/README.md#dead-nodes) if the node led etcd or the controllers.`,
};

export type PowerCutWords = typeof english;

export const languages: readonly PowerCutWords[] = [
  english,
  {
    readme: 'README.zh-CN.md',
    path: 'docs/images/power-cut-zh.svg',
    title: '三个控制平面节点之一断电',
    cut: '断电',
    connections: '连接 API',
    writes: '写入 API',
    application: '有 Pod 在该节点的应用',
    pause: (seconds) => `最长停顿 ${seconds} 秒`,
    errors: (seconds) => `${seconds} 秒内部分请求失败`,
    kept: (writes) => `绿色：正常；黄色：部分失败；红色：无响应。${writes} 次已确认的写入无一丢失。`,
    measured: (scheme, hosts, cores) =>
      `这是[一次通过的演练](docs/drills.md#results)：使用默认方案 \`${scheme}\`，${hosts} 台练习主机共用 ${cores} 个核心。若该节点是 etcd 或控制器的 leader，[用时可能更长](bench/README.md#dead-nodes)。`,
  },
];

/** Markdown: the picture, and how it was measured. */
export function powerCutProof({ on, drill }: PowerCut, { title, path, measured }: PowerCutWords): string {
  const { scheme, machines } = drill.recording.header;
  return `![${title}](${path})\n\n${measured(scheme, machines.length, on.cores)}`;
}
