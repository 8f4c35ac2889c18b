import { expect, test } from 'vitest';
import { mentionedImages, readDocuments } from './objects.ts';

test('readDocuments reads numbers as Helm and kubectl do', () => {
  const text = '[41e7302, 0x123456789abcdef01, 1.2.3, "1_0", 1_000, 12e3, -0x1F, 0b11, -0644, 089, 0, .5, +1.0]';
  const values = ['41e7302', '0x123456789abcdef01', '1.2.3', '1_0', 1000, 12_000, -31, 3, -420, 89, 0, 0.5, 1];
  expect(readDocuments(text, 'values.yaml')[0]?.value).toEqual(values);
  expect(() => readDocuments('a: .inf', 'values.yaml')).toThrow('values.yaml:1: not valid YAML: .inf and .nan need quotes');
});

test('mentionedImages finds those that an operator is told of, and no addresses or secrets', () => {
  const args = ['--sidecar-image=db/sidecar:1', '--engine-image', 'engine:edge', '--to=db.example.org:5432', 'https://example.org/a:b'];
  const env = [
    { name: 'AGENT_IMAGE', value: 'db/agent:1' },
    { name: 'CACHE', value: 'redis:6379' },
  ];
  const objects = [
    { spec: { containers: [{ args, env }] } },
    { kind: 'ConfigMap', data: { file: 'driver: "example.org/db/driver:1"\nkey: example.org/role\nat: db.example.org:80/path' } },
    { kind: 'Database', spec: { imageName: 'example.org:5000/server:17.2' } },
    { kind: 'Secret', stringData: { image: 'user:password' } },
  ];
  expect(mentionedImages(objects)).toEqual([
    ...['docker.io/db/sidecar:1', 'docker.io/library/engine:edge', 'docker.io/db/agent:1'],
    ...['example.org/db/driver:1', 'example.org:5000/server:17.2'],
  ]);
});
