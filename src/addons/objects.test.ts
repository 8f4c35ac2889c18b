import { expect, test } from 'vitest';
import { readDocuments } from './objects.ts';

test('readDocuments reads numbers as Helm and kubectl do', () => {
  const text = '[41e7302, 0x123456789abcdef01, 1.2.3, "1_0", 1_000, 12e3, -0x1F, 0b11, -0644, 089, 0, .5, +1.0]';
  const values = ['41e7302', '0x123456789abcdef01', '1.2.3', '1_0', 1000, 12_000, -31, 3, -420, 89, 0, 0.5, 1];
  expect(readDocuments(text, 'values.yaml')[0]?.value).toEqual(values);
  expect(() => readDocuments('a: .inf', 'values.yaml')).toThrow('values.yaml:1: not valid YAML: .inf and .nan need quotes');
});
