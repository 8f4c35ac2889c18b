import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterFile } from '../../../test/fake-host/rehearsal.ts';
import { render } from './render.ts';

let directory = '';
let printed = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'trivet-render-'));
  printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    printed += text;
    return true;
  });
  const files = 'kubernetes: { files: [{ path: /etc/kubernetes/audit.yaml, source: ./audit.yaml }],';
  await writeFile(join(directory, 'cluster.yaml'), clusterFile({ masters: 3, workers: 0 }).replace('kubernetes: {', files));
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(directory, { recursive: true });
});

const offline = () => render('m1', { file: join(directory, 'cluster.yaml'), offline: true });

test('render --offline: shows the files of the control plane, without their content, and their mounts', async () => {
  await writeFile(join(directory, 'audit.yaml'), 'kind: Policy # of the user\n');
  await offline();
  expect(printed).toMatch(/\/etc\/kubernetes\/files\/[0-9a-f]{12}\/audit\.yaml/);
  expect(printed).toMatch(/mountPath: "?\/etc\/kubernetes\/audit\.yaml/);
  expect(printed).not.toContain('# of the user');
});

test('render --offline: a missing source file is an error, as in up', async () => {
  await expect(offline()).rejects.toMatchObject({ code: 'CLUSTER_FILE', message: `${join(directory, 'audit.yaml')} does not exist` });
});

test('render --offline: names the files of spec.files, without their content', async () => {
  await writeFile(join(directory, 'audit.yaml'), 'of the user\n');
  await appendFile(join(directory, 'cluster.yaml'), '  files: [{ path: /etc/mine.conf, source: audit.yaml, mode: "0640" }]\n');
  await offline();
  expect(printed).toContain(`==> /etc/mine.conf <==  0640 root:root  (own-files)\n(a copy of ${directory}/audit.yaml)`);
});
