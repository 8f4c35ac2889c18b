/** Every file in examples/ parses, means what it says again after being rendered, and names the schema for editors. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { parseClusterFile } from '../../src/spec/parse-cluster-file.ts';
import { formatProblem } from '../../src/spec/problem.ts';
import { exampleClusterFile, renderClusterFile, schemaComment } from '../../src/spec/render-cluster-file.ts';
import { defaultKubernetesVersion } from '../../src/versions/versions.ts';

const directory = join(import.meta.dirname, '../../examples');
const context = { directory, home: '/home/operator' };

function parse(path: string, text: string) {
  const result = parseClusterFile(text, { ...context, path });
  expect(result.kind === 'problems' ? result.problems.map(formatProblem).join('\n') : '').toBe('');
  return result;
}

describe.each(readdirSync(directory).filter((name) => name.endsWith('.yaml')))('examples/%s', (name) => {
  const text = readFileSync(join(directory, name), 'utf8');

  test('names the schema and parses without a warning', () => {
    expect(text.split('\n')[0]).toBe(`${schemaComment}../schema/cluster.v1alpha1.json`);
    expect(parse(name, text)).toMatchObject({ kind: 'ok', warnings: [] });
  });

  test('has the default version of Kubernetes, if any (TRIVET_UPDATE_GOLDEN=1 writes it)', () => {
    const current = text.replace(/\bversion: v[\d.]+/g, `version: ${defaultKubernetesVersion}`);
    if (process.env.TRIVET_UPDATE_GOLDEN === '1') writeFileSync(join(directory, name), current);
    else expect(text).toBe(current);
  });

  test('rendered and parsed again, it is the same spec', () => {
    const first = parse(name, text);
    expect(first.kind === 'ok' && parse('again.yaml', renderClusterFile(first.spec))).toEqual(first);
  });
});

test('docs/settings.md: its audit log is that of the example, and its policy logs no contents', () => {
  const page = readFileSync(join(directory, '../docs/settings.md'), 'utf8');
  const section = page.slice(page.indexOf('## Example: an audit log'));
  const [policy, settings] = [...section.matchAll(/```yaml\n([\s\S]*?)```/g)].map(([, text = '']) => text);
  const hosts = '  scheme: local-care\n  hosts: [{ name: m1, address: 192.0.2.11, roles: [master] }]\n';
  const file = `apiVersion: trivet.dev/v1alpha1\nkind: Cluster\nmetadata: { name: audited }\n${settings}${hosts}`;
  expect(parse('settings.md', file)).toMatchObject({ kind: 'ok', warnings: [] });
  const example = readFileSync(join(directory, 'audit-and-encryption.yaml'), 'utf8');
  const lines = (text = '') => text.split('\n').filter((line) => /^ +- \{.*audit/.test(line));
  expect(lines(settings)).toEqual(lines(example));
  const { rules } = parseYaml(policy ?? '');
  expect(rules.map(({ level }: { level: string }) => level)).toEqual(['None', 'None', 'Metadata']);
});

test('exampleClusterFile: what trivet init prints without flags parses', () => {
  expect(parse('example', exampleClusterFile()).kind).toBe('ok');
});
