/** Compares the systemd unit, the static pod and the flag reference of trivet care with reviewed files. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { careHelp, careReference } from '../../../src/cli/care/help-text.ts';
import { packageRoot } from '../../../src/local/package-root.ts';
import { careStaticPod } from '../../../src/schemes/local-care/care-static-pod.ts';
import { careUnit } from '../../../src/schemes/local-care/care-unit.ts';
import { expectGolden } from '../../contract/golden-file.ts';

const flags = ['--vs=10.103.97.2:6443', '--rs=192.168.0.2:6443', '--rs=192.168.0.3:6443'];
const backends = ['nft', 'ipvs', 'proxy'] as const;

describe.each(backends)('with %s', (backend) => {
  test('careUnit matches the golden file', () => {
    expectGolden(`care/${backend}/trivet-care.service`, careUnit({ backend, arguments: [...flags, `--backend=${backend}`] }));
  });

  test('careStaticPod matches the golden file, and mounts all its volumes', () => {
    const text = careStaticPod({
      backend,
      arguments: [...flags, `--backend=${backend}`, '--discover=true'],
      image: 'trivet.local/care:v0.1.0',
      files: ['/etc/kubernetes/pki/ca.crt', '/etc/kubernetes/kubelet.conf'],
      directories: ['/var/lib/kubelet/pki'],
      writes: ['/var/lib/trivet-care', '/run/trivet-care'],
    });
    expectGolden(`care/${backend}/trivet-care.yaml`, text);
    const { spec } = parse(text);
    expect(spec.containers[0].volumeMounts.map((mount: { name: string }) => mount.name)).toEqual(
      spec.volumes.map((volume: { name: string }) => volume.name),
    );
    expect(spec.containers[0].securityContext.capabilities.drop).toEqual(['ALL']);
  });
});

test('careUnit escapes characters that systemd would interpret', () => {
  const unit = careUnit({
    backend: 'nft',
    arguments: ['--health-path=/a%20b?c=$HOME', '--health-req-body=say "hi" \\ \n'],
    program: '/opt/my trivet',
  });
  expect(unit).toContain('ExecStart="/opt/my trivet" care --health-path=/a%%20b?c=$$HOME "--health-req-body=say \\"hi\\" \\\\ \\n"\n');
});

test('careUnit allows writes only to the given directories', () => {
  expect(careUnit({ backend: 'proxy', arguments: [], writes: ['/run/trivet-vip'] })).toContain('ReadWritePaths=-/run/trivet-vip\n');
  expect(careUnit({ backend: 'proxy', arguments: [] })).not.toContain('ReadWritePaths');
});

test('care-flags.md lists every flag of trivet care', () => {
  const path = join(packageRoot(), 'docs', 'reference', 'care-flags.md');
  if (process.env.TRIVET_UPDATE_GOLDEN === '1') writeFileSync(path, careReference());
  expect(readFileSync(path, 'utf8')).toBe(careReference());
});

test.each([60, 80, 100])('careHelp fits a terminal with %i columns, except its example', (columns) => {
  const lines = careHelp(columns).split('\n').slice(0, -3);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(columns);
});
