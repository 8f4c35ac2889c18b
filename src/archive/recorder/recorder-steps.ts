/** Installs the recorder and rclone on a control-plane node. */

import { createHmac } from 'node:crypto';
import { parse } from 'yaml';
import { hostBundle, processor } from '../../components/host/architecture.ts';
import { stepOf } from '../../components/steps.ts';
import { type BundleFile, isRclone } from '../../model/bundle.ts';
import type { ClusterSpec } from '../../model/cluster-spec.ts';
import type { Host } from '../../model/host.ts';
import type { PlanInput } from '../../model/phase.ts';
import { Secret } from '../../model/secret.ts';
import type { CommandAction, Step } from '../../model/step.ts';
import type { StorageOptions } from '../../model/storage.ts';
import { recordText } from '../../model/stored-format.ts';
import { packedClusterFile } from '../packed-cluster-file.ts';
import { type StorageAccess, storageAccess } from '../storage/access.ts';
import { readSeal, type Seal, sealText } from '../storage/keys.ts';
import { encrypterFor } from '../storage/sealed-files.ts';
import { recorderDirectory, recorderUnit } from './paths.ts';
import type { RecorderSettings } from './settings.ts';

const program = '/usr/local/lib/trivet/recorder';
const rclone = '/usr/local/lib/trivet/rclone';
const start = `PATH=${rclone}:$PATH exec ${program} recorder`;

const unit = `# Written by trivet.
[Unit]
Description=trivet: copies backups and changes of etcd to the storage
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh -c '${start.replace('$', '$$$$')}'
Restart=always
RestartSec=2
RuntimeDirectory=trivet-recorder
RuntimeDirectoryMode=0700
Environment=TMPDIR=/run/trivet-recorder
Slice=trivet.slice
MemoryMax=1G
OOMScoreAdjust=500
NoNewPrivileges=yes

[Install]
WantedBy=multi-user.target
`;

/** Throws if one cannot be read: call it before any host is changed. */
export async function readStorageFiles(
  spec: ClusterSpec,
  { url, credentialsFile, sealFile }: StorageOptions,
): Promise<{ readonly seal: Seal; readonly access: StorageAccess; readonly files: string }> {
  return { seal: await readSeal(sealFile), access: await storageAccess(url, credentialsFile), files: packedClusterFile(spec) };
}

export async function recorderSteps(input: PlanInput, storage: StorageOptions): Promise<readonly Step[]> {
  const { cluster, host, read } = input;
  const step = stepOf(host, 'off-site');
  const { name, backup, keptFile } = cluster;
  const [openBundle, careExecutable] = [await hostBundle(input), await cluster.careExecutable?.(await read(host, processor))];
  const staying: readonly Pick<Host, 'name'>[] = keptFile === undefined ? cluster.hosts : parse(keptFile).spec.hosts;
  const hosts = cluster.hosts.filter((one) => staying.some((kept) => kept.name === one.name));
  const { seal, access, files } = await readStorageFiles({ ...cluster, hosts }, storage);
  const { keep, keepDays, archive = false } = backup;
  const settings: RecorderSettings = {
    cluster: name,
    host: host.name,
    keep,
    keepDays,
    archive,
    access,
    seal: sealText(seal),
    etcd: cluster.etcd.access(cluster, host),
  };
  const restarts = recorderUnit;
  const file = (id: string, path: string, content: string | Secret, mode: number) =>
    step(id, `write ${path}`, { kind: 'file', path, content, mode, owner: 'root:root', restarts });
  /** Runs a script once for each `version`. */
  const once = (id: string, title: string, version: string, script: string, more: Partial<CommandAction> = {}): Step => {
    const [marker, digest] = [`${recorderDirectory}/done-${id}-`, createHmac('sha256', seal.secret.reveal()).update(version).digest('hex')];
    const argv = ['sh', '-ec', `umask 077; ${script}; sync -f ${recorderDirectory}; rm -f ${marker}*; touch ${marker}${digest}`];
    const action: CommandAction = { kind: 'command', argv, check: ['test', '-e', marker + digest], timeoutSeconds: 120, ...more };
    return { ...step(id, title, action), undo: { removes: [recorderDirectory, rclone] } };
  };
  const upload = (id: string, source: string, path: string, { sha256, bytes }: Pick<BundleFile, 'sha256' | 'bytes'>) =>
    step(id, `upload ${path} (${Math.round(bytes / 1e6)} MB)`, { kind: 'upload', source, path, sha256, bytes, mode: 0o755, restarts });
  const packed = openBundle?.manifest.files.find(isRclone);
  const target = `${recorderDirectory}/files.age`;
  return [
    file('settings', `${recorderDirectory}/settings.json`, new Secret(recordText(settings)), 0o600),
    ...(careExecutable ? [upload('program', careExecutable.path, program, careExecutable)] : []),
    ...(packed
      ? [
          upload('upload-rclone', `${openBundle?.directory}/${packed.path}`, `${rclone}.tar.gz`, packed),
          once('rclone', 'unpack rclone', packed.sha256, `mkdir -p ${rclone}; tar -xzf ${rclone}.tar.gz -C ${rclone}`),
        ]
      : []),
    once('files', 'keep the cluster file and its files, encrypted', files, `base64 -d > ${target}.new; mv ${target}.new ${target}`, {
      stdin: new Secret(Buffer.from(await encrypterFor(seal).encrypt(files)).toString('base64')),
    }),
    file('unit', `/etc/systemd/system/${recorderUnit}`, unit, 0o644),
    step('service', `copy backups${archive ? ' and every change' : ''} to ${storage.url}`, {
      kind: 'service',
      unit: recorderUnit,
      enabled: true,
      active: true,
    }),
    once('check', 'check that the storage accepts files', JSON.stringify(access), `(${start} check)`, {
      optional: true,
      once: true,
      hint: packed
        ? 'check spec.backup.copies; the bucket must exist'
        : 'the bundle has no rclone: trivet bundle create, or install rclone on this host',
    }),
  ];
}
