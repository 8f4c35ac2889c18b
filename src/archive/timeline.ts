/** Which moments the files of one cluster hold, and which files have expired. Pure; the files are sorted by their last revision. */

import { timeOf } from '../components/backup/backup-paths.ts';
import type { BackupOptions } from '../model/cluster-spec.ts';
import { Failure } from '../model/failure.ts';
import { utc } from './moment.ts';
import type { SealedFile } from './storage/sealed-files.ts';

/** A backup, and the segments that follow it without a missing revision. */
export interface Chain {
  readonly base: SealedFile;
  readonly segments: readonly SealedFile[];
  /** The last of them. */
  readonly end: SealedFile;
}

export function wholeBackups(files: readonly SealedFile[]): readonly SealedFile[] {
  return files.filter(({ folder, isWhole }) => folder === 'backups' && isWhole);
}

export function isSegment({ folder }: SealedFile): boolean {
  return folder === 'archive' || folder === 'recent';
}

function chainFrom(files: readonly SealedFile[], base: SealedFile, until = Number.POSITIVE_INFINITY): Chain {
  const segments: SealedFile[] = [];
  let end = base;
  const later = files.filter((file) => isSegment(file) && file.isWhole && file.last > base.last);
  for (const next of later.sort((one, other) => one.first - other.first || other.last - one.last)) {
    if (next.first > end.last + 1 || (end !== base && end.at >= until + 1000)) break;
    if (next.last <= end.last) continue;
    segments.push(next);
    end = next;
  }
  return { base, segments, end };
}

/** Oldest first. Between two of them is a gap, or a restore. */
export function periodsOf(files: readonly SealedFile[]): readonly Chain[] {
  const periods: Chain[] = [];
  for (const base of wholeBackups(files)) if (base.last > (periods.at(-1)?.end.last ?? 0)) periods.push(chainFrom(files, base));
  return periods;
}

export function periodText({ base, end }: Chain): string {
  return end.at <= base.at ? utc(base.at) : `${utc(base.at)} to ${utc(end.at)}`;
}

/** Describes the revisions that keep the newest segments from being used; undefined: none are missing. */
export function openGap(files: readonly SealedFile[]): string | undefined {
  const end = periodsOf(files).at(-1)?.end;
  const beyond = files.filter((file) => isSegment(file) && file.last > (end?.last ?? 0));
  const [next, cut] = [beyond.find(({ isWhole }) => isWhole), beyond.find(({ isWhole }) => !isWhole)];
  if (next === undefined) return undefined;
  if (end === undefined) return 'the archive has no backup to begin with';
  // A restore raises the revision to the time in milliseconds.
  const excuse = next.first > 1e12 ? ', unless a restore has skipped them' : '';
  return `the archive has a gap after ${utc(end.at)}: it lacks the revisions ${end.last + 1} to ${next.first - 1}${cut ? `, and ${cut.path} is cut` : excuse}`;
}

/** `at`: undefined for the newest state. Throws ARCHIVE if the files do not hold that moment. */
export function chainTo(files: readonly SealedFile[], at: number | undefined): Chain {
  // Later revisions were recorded well before such a backup began: someone has put etcd back, and they are of another history.
  const isForked = (backup: SealedFile): boolean =>
    files.some((file) => file.first > backup.last && isSegment(file) && file.at < (timeOf(backup.label) ?? 0) - 60_000);
  const base = wholeBackups(files).findLast((file) => (at === undefined || file.at <= at) && !isForked(file));
  const chain = base && chainFrom(files, base, at);
  const gap = openGap(files);
  if (chain !== undefined && (at === undefined ? gap === undefined : at <= Math.max(chain.base.at, chain.end.at))) return chain;
  const periods = periodsOf(files);
  const nearest = chain ? Math.max(chain.base.at, chain.end.at) : periods[0]?.base.at;
  throw new Failure(
    'ARCHIVE',
    at === undefined ? (gap ?? 'the storage has no backup of this cluster') : `${utc(at)} is outside the archive`,
    {
      findings: [
        ...periods.slice(-10).map((period) => `it holds ${periodText(period)}`),
        ...files
          .filter(({ isWhole }) => !isWhole)
          .slice(-3)
          .map(({ path }) => `${path} is cut, or still being written`),
      ],
      remedy: nearest === undefined ? 'trivet status shows why nothing is copied' : `the nearest time is ${utc(nearest)}`,
    },
  );
}

/** As on the nodes: `keep` backups of each host, and at most two go for their age, as the clock may be wrong. The rest follows the backups. */
export function expiredFiles(
  files: readonly SealedFile[],
  { keep, keepDays }: Pick<BackupOptions, 'keep' | 'keepDays'>,
  now: number,
): readonly SealedFile[] {
  const backups = wholeBackups(files);
  const byHost = Map.groupBy(backups, ({ label }) => label.replace(/^[^-]*/, ''));
  const surplus = [...byHost.values()].flatMap((own) => own.slice(0, -keep));
  const aged = backups.slice(0, -1).filter((file) => !surplus.includes(file) && now - file.at > keepDays * 86_400_000);
  const gone = new Set([...surplus, ...aged.slice(0, 2)]);
  const oldest = backups.find((file) => !gone.has(file))?.last ?? 0;
  return files.filter((file) => gone.has(file) || file.last < oldest);
}
