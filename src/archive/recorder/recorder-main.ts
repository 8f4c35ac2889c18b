/** The daemon of trivet-recorder.service: copies this host's backups to the storage and, on one host at a time, records etcd's changes. */

import { execSync } from 'node:child_process';
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { hashesCommand, hashesIn } from '../../components/host/cluster-traces.ts';
import { messageOf } from '../../model/failure.ts';
import { storedValue } from '../../model/stored-format.ts';
import { etcdClient } from '../etcd-client.ts';
import { parseSeal } from '../storage/keys.ts';
import { withRclone } from '../storage/rclone.ts';
import { tryRights } from '../storage/try-rights.ts';
import { archiveJob } from './archive-job.ts';
import { copyJob } from './copy-job.ts';
import { recorderDirectory, recorderStatusPath } from './paths.ts';
import type { RecorderContext, RecorderSettings } from './settings.ts';

/** With `check`, it only tries the storage. */
export async function recorderMain([verb]: readonly string[]): Promise<number> {
  // V8 would grow its young generation to 32 MB.
  setFlagsFromString('--semi-space-growth-factor=1');
  try {
    const context = recorderContext();
    if (verb === 'check') {
      await context.withStore((store) => tryRights(store, `${context.of.cluster}-${context.settings.host}`));
      return 0;
    }
    const { archive } = context.settings;
    context.report('state', archive ? 'waiting' : 'copying');
    const repeat = async (subject: 'copies' | 'archive', seconds: number, job: () => Promise<void>): Promise<never> => {
      for (;;) {
        await job().then(
          () => context.report(subject, undefined),
          (error: unknown) => {
            context.report(subject, `${subject === 'copies' ? 'backups are not copied' : 'changes are not archived'}: ${messageOf(error)}`);
            return delay(10_000);
          },
        );
        await delay(seconds * 1000);
      }
    };
    return await Promise.race([repeat('copies', 2, copyJob(context)), ...(archive ? [repeat('archive', 1, archiveJob(context))] : [])]);
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`);
    return 1;
  }
}

function recorderContext(): RecorderContext {
  const path = `${recorderDirectory}/settings.json`;
  const value = storedValue(path, readFileSync(path, 'utf8'));
  if (value === undefined) throw new Error(`${path} is damaged: run trivet up`);
  const settings: RecorderSettings = Object(value);
  const { access, cluster, etcd } = settings;
  const lines = new Map<string, string | undefined>();
  return {
    settings,
    seal: parseSeal(settings.seal, path),
    of: {
      cluster,
      ca: hashesIn(execSync(hashesCommand, { encoding: 'utf8', stdio: 'pipe' }))
        .join()
        .slice(0, 12),
    },
    etcd: etcdClient(etcd.endpoints, () => ({
      ca: readFileSync(etcd.caFile),
      cert: readFileSync(etcd.certFile),
      key: readFileSync(etcd.keyFile),
    })),
    withStore: (work) =>
      withRclone('rclone', access, (store) =>
        work({
          ...store,
          put: async (...args) => {
            if (access.settings.type === 'local') await refuseOwnDisk(access.path);
            await store.put(...args);
          },
        }),
      ),
    report: (subject, text) => {
      if (lines.get(subject) === text) return;
      process.stderr.write(`${text ?? `resolved: ${lines.get(subject)}`}\n`);
      lines.set(subject, text);
      writeFileSync(`${recorderStatusPath}.new`, [...lines.values()].flatMap((line) => (line === undefined ? [] : `${line}\n`)).join(''));
      renameSync(`${recorderStatusPath}.new`, recorderStatusPath);
    },
    auditAt: undefined,
  };
}

/** That is what a missing mount looks like, and copies would fill the node's disk. */
async function refuseOwnDisk(path: string): Promise<void> {
  const { dev } = await stat(path);
  if (['/', '/var/lib', '/var/lib/etcd'].some((own) => statSync(own, { throwIfNoEntry: false })?.dev === dev)) {
    throw new Error(`${path} is on a disk of this host. Is it mounted?`);
  }
}
