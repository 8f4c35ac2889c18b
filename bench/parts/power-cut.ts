/** Renders the first screen of the READMEs from the recording of a power cut: what clients noticed, and when. Pure, except for loadPowerCut. */

import { join } from 'node:path';
import { z } from 'zod';
import { type GapFigures, judgeGap } from '../../src/drill/judge/judge-gaps.ts';
import { vipOwnerAt } from '../../src/drill/judge/judge-times.ts';
import { type Lane, probedUntil } from '../../src/drill/judge/lanes.ts';
import { seconds } from '../../src/drill/judge/reason.ts';
import { readRecording } from '../../src/drill/recording/read-recording.ts';
import { type Judged, judged } from '../../src/drill/report/judged.ts';
import { headline, noticedFromMs } from '../../src/drill/report/summary.ts';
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

/** Returns a client's attempts and its longest gap while the host was off. */
export function whileOff(lane: Lane, { cutMs, restoredMs }: PowerCut): { readonly lane: Lane; readonly gap: GapFigures } {
  const own = { ...lane, attempts: lane.attempts.filter(({ event }) => event.endedMs < restoredMs) };
  return { lane: own, gap: judgeGap(own, { faultMs: cutMs, untilMs: restoredMs }) };
}

const requests = ['new connections', 'linearizable reads', 'writes'] as const;

export interface PowerCutWords {
  readonly cut: (host: string, heldVip: boolean) => string;
  readonly firstError: string;
  readonly vipMoved: (host: string) => string;
  readonly again: Readonly<Record<(typeof requests)[number], (gap: string) => string>>;
  /** `gap`: undefined if clients noticed nothing. */
  readonly restored: (host: string, gap: string | undefined) => string;
  readonly lastFailure: string;
  readonly replicasBack: string;
  readonly healthy: (writes: number) => string;
  readonly picture: (headline: string) => string;
  readonly measured: (figures: {
    readonly date: string;
    readonly scheme: string;
    readonly hosts: number;
    readonly on: PowerCut['on'];
  }) => string;
}

/** Markdown: the time line, the picture, and how it was measured. */
export function powerCutProof(cut: PowerCut, words: PowerCutWords): string {
  const { on, drill } = cut;
  const { header } = drill.recording;
  const date = header.startedAt.slice(0, 10);
  return `\`\`\`text
${timeLine(cut, words).join('\n')}
\`\`\`

![${words.picture(headline(drill))}](docs/images/power-cut.svg)

${words.measured({ date, scheme: header.scheme, hosts: header.machines.length, on })}`;
}

function timeLine(cut: PowerCut, words: PowerCutWords): readonly string[] {
  const { drill, cutMs, restoredMs, healthyMs } = cut;
  const { recording, verdict } = drill;
  const { application } = verdict;
  const [host = ''] = verdict.fault.victims;
  const clients = drill.lanes.filter(({ probe }) => requests.some((one) => one === probe));
  const errors = clients.flatMap(({ attempts }) => attempts.filter(({ event }) => !event.ok && event.endedMs > cutMs));
  const firstErrorMs = Math.min(...errors.map(({ event }) => event.endedMs));
  const moved = recording.lines.find(({ event }) => event.kind === 'vip' && event.atMs > cutMs && event.owner !== undefined)?.event;
  const later = clients.map((lane) => judgeGap(lane, { faultMs: restoredMs, untilMs: probedUntil(drill.lanes) }).gapMs);
  const laterMs = Math.max(0, ...later);
  const moments: readonly (readonly [ms: number, text: string])[] = [
    [cutMs, words.cut(host, vipOwnerAt(recording, cutMs) === host)],
    ...(firstErrorMs < restoredMs ? [[firstErrorMs, words.firstError] as const] : []),
    ...(moved?.kind === 'vip' && moved.owner !== undefined ? [[moved.atMs, words.vipMoved(moved.owner)] as const] : []),
    ...requests.flatMap((probe) => {
      const gaps = clients.filter((lane) => lane.probe === probe).map((lane) => whileOff(lane, cut).gap);
      const noticedMs = noticedFromMs(recording, probe);
      const longestMs = Math.max(0, ...gaps.map(({ gapMs }) => gapMs));
      const endMs = Math.max(...gaps.filter(({ gapMs }) => gapMs > noticedMs).map((gap) => gap.endMs ?? restoredMs));
      return longestMs > noticedMs ? [[endMs, words.again[probe](seconds(longestMs))] as const] : [];
    }),
    ...(application === undefined ? [] : [[cutMs + application.failedUntilMs, words.lastFailure] as const]),
    ...(application?.replicas?.backMs ? [[cutMs + application.replicas.backMs, words.replicasBack] as const] : []),
    [restoredMs, words.restored(host, laterMs > noticedFromMs(recording, 'writes') ? seconds(laterMs) : undefined)],
    [healthyMs, words.healthy(verdict.writes.reduce((sum, { acknowledged }) => sum + acknowledged, 0))],
  ];
  const times = moments.map(([ms]) => `${ms > cutMs ? '+' : ''}${seconds(ms - cutMs)}`);
  const width = Math.max(...times.map(({ length }) => length));
  return moments
    .map(([ms, text], index) => ({ ms, line: `${times[index]?.padStart(width)}  ${text}` }))
    .toSorted((a, b) => a.ms - b.ms)
    .map(({ line }) => line);
}

export const englishPowerCut: PowerCutWords = {
  cut: (host, heldVip) => `${host} loses power${heldVip ? '; it had the virtual IP' : ''}`,
  lastFailure: 'requests stop failing for an application that had one of two replicas there',
  replicasBack: 'it has two replicas again',
  firstError: 'a client sees the first error',
  vipMoved: (host) => `${host} takes over the virtual IP`,
  again: {
    'new connections': (gap) => `new connections succeed again, interrupted for ${gap}`,
    'linearizable reads': (gap) => `reads succeed again, interrupted for ${gap}`,
    writes: (gap) => `writes succeed again, interrupted for ${gap}`,
  },
  restored: (host, gap) => `${host} has power again${gap === undefined ? '' : `; requests interrupted for up to ${gap} while it rejoins`}`,
  healthy: (writes) => `cluster healthy; none of ${writes} acknowledged writes lost`,
  picture: (text) => `The drill's page: ${text}`,
  measured: ({ date, scheme, hosts, on }) =>
    `Recorded on ${date} by \`trivet drill run machine-power-off --application\`: ${hosts} practice hosts on one computer with ${on.cores} cores (${on.processor}), scheme \`${scheme}\`, \`nodeFailover: fast\`. [Judge the recording yourself](docs/drills.md#results).`,
};

export const chinesePowerCut: PowerCutWords = {
  cut: (host, heldVip) => `${host} 断电${heldVip ? '（当时持有虚拟 IP）' : ''}`,
  lastFailure: '应用的最后一个失败请求（它的两个副本之一在该节点上）',
  replicasBack: '应用恢复为两个副本',
  firstError: '客户端收到第一个错误',
  vipMoved: (host) => `虚拟 IP 切换到 ${host}`,
  again: {
    'new connections': (gap) => `新建连接恢复，中断 ${gap}`,
    'linearizable reads': (gap) => `读请求恢复，中断 ${gap}`,
    writes: (gap) => `写请求恢复，中断 ${gap}`,
  },
  restored: (host, gap) => `${host} 恢复供电${gap === undefined ? '' : `；重新加入集群期间，请求最长中断 ${gap}`}`,
  healthy: (writes) => `集群恢复健康；${writes} 次已确认的写入无一丢失`,
  picture: () => '故障演练的报告页面：断电前后各类请求是否成功',
  measured: ({ date, scheme, hosts, on }) =>
    `${date} 由 \`trivet drill run machine-power-off --application\` 录制：${hosts} 台练习主机运行在同一台 ${on.cores} 核电脑（${on.processor}）上，方案为 \`${scheme}\`，\`nodeFailover: fast\`。您可以[自行核验录制数据](docs/drills.md#results)（英文）。`,
};
