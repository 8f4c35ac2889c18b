import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Addon, fullImageName } from '../model/addon.ts';
import { readValues } from './addon-files.ts';
import { namedAddons } from './named-addons.ts';
import { imagesIn } from './objects.ts';
import { openAddon } from './open-addon.ts';

const open = (addon: Addon) => openAddon(addon, async () => 'false');
const render = async (addon: Addon) => (await open(addon)).render('v1.37.0', []);

function saved(content: string | Buffer): string[] {
  const path = join(mkdtempSync(join(tmpdir(), 'addon-')), 'a.yaml');
  writeFileSync(path, content);
  return [path];
}

const map = 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\n';

test.each(namedAddons)('$name has all its parameters, and names the images of its pods', async ({ name }) => {
  const { objects, images } = await render({ name });
  expect(JSON.stringify(objects)).not.toMatch(/undefined|<</);
  expect(images).toEqual(expect.arrayContaining([...imagesIn(objects)]));
});

test('a manifest has the same digest wherever and however it is saved', async () => {
  const contents = [map, `\ufeff${map.replaceAll('\n', '\r\n')}`, Buffer.from(`\ufeff${map}`, 'utf16le'), `${map}data: {}`];
  const digests = await Promise.all(contents.map(async (content) => (await open({ name: 'a', manifests: saved(content) })).digest));
  expect(digests.map((digest) => digest === digests[0])).toEqual([true, true, true, false]);
});

test('values are read as Helm reads and merges them', async () => {
  const valuesFiles = saved('a: &a { mode: 0400, is: yes, day: 2026-01-01 }\nb: { <<: *a }');
  expect((await readValues({ name: 'a', valuesFiles, values: { b: { more: null } } })).b).toEqual({
    mode: 256,
    is: true,
    day: '2026-01-01',
    more: null,
  });
});

test.each([
  ['# nothing', 'there is no object'],
  [`${map}---\nreplicas: 3`, 'a.yaml:5: not a Kubernetes object'],
  [`${map}data: [`, 'a.yaml:4: not valid YAML'],
  [Buffer.from(`${map}data: { a: \xc3\xdc }`, 'latin1'), 'neither UTF-8'],
])('a bad manifest is named: %#', async (content, message) => {
  await expect(render({ name: 'a', manifests: saved(content) })).rejects.toThrow(message);
});

test.each([
  ['nginx', 'docker.io/library/nginx:latest'],
  ['a/b:1', 'docker.io/a/b:1'],
  ['host:5000/b', 'host:5000/b:latest'],
  ['quay.io/a:1@sha256:0', 'quay.io/a@sha256:0'],
])('fullImageName: %s', (image, full) => expect(fullImageName(image)).toBe(full));

test('image: replaces the first image of a named add-on, or each by its key', async () => {
  const imagesOf = async (image: unknown) => {
    const { render } = await openAddon({ name: 'metallb', addresses: ['192.0.2.240'], image }, () => Promise.reject(new Error('no Helm')));
    const { images, objects } = await render('v1.37.0', []);
    return images.flatMap((one) => (one.image.includes('own/') && JSON.stringify(objects).includes(one.image) ? one.image : 'usual'));
  };
  expect(await imagesOf('own/controller:1')).toEqual(['docker.io/own/controller:1', 'usual']);
  expect(await imagesOf({ speaker: 'example.org/own/speaker:1' })).toEqual(['usual', 'example.org/own/speaker:1']);
});
