/** A git repository with the cluster file of a lab, and the jobs of docs/pipeline.md. Each job has a checkout of its own, as on another runner. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type Document, parseDocument } from 'yaml';
import { labDirectories } from '../../../src/lab/lab-directories.ts';
import { trivet } from '../on-lab.ts';

export function pipelineOf(lab: string) {
  const { directory, clusterFile } = labDirectories(lab);
  const [repository, saved] = [join(directory, 'repository'), join(directory, 'plan.json')];
  const file = join(repository, 'cluster.yaml');
  const git = (cwd: string, ...args: readonly string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...args], { cwd, encoding: 'utf8' });

  async function job(...args: readonly string[]) {
    const cwd = mkdtempSync(join(directory, 'job-'));
    git(cwd, 'clone', '-q', repository, '.');
    const result = await trivet([...args, '-f', join(cwd, 'cluster.yaml')], { cwd });
    expect(git(cwd, 'status', '--short'), 'what the job has changed in its checkout').toBe('');
    return { ...result, cwd };
  }
  async function succeeds(...args: readonly string[]) {
    const result = await job(...args);
    expect(result.code, result.stderr).toBe(0);
    return result;
  }

  return {
    file,
    saved,
    job,
    /** `change`: gets the cluster file. `files`: others, by their names. */
    commit(change: (document: Document) => unknown, files: Readonly<Record<string, string>> = {}) {
      if (!existsSync(repository)) {
        git(directory, 'init', '-q', repository);
        cpSync(clusterFile, file);
        cpSync(join(import.meta.dirname, 'charts/greeter'), join(repository, 'greeter'), { recursive: true });
      }
      const document = parseDocument(readFileSync(file, 'utf8'));
      change(document);
      for (const [name, text] of Object.entries({ ...files, 'cluster.yaml': document.toString({ lineWidth: 0 }) }))
        writeFileSync(join(repository, name), text);
      git(repository, 'add', '.');
      git(repository, 'commit', '-q', '--allow-empty', '-m', 'change');
    },
    revert: () => void git(repository, 'revert', '--no-edit', 'HEAD'),
    /** Returns all that the reviewer reads. */
    async plan(...flags: readonly string[]): Promise<string> {
      await succeeds('validate');
      const { stdout } = await succeeds('plan', '--out', saved, '-o', 'markdown', ...flags);
      console.log(stdout);
      return stdout;
    },
    apply: () => succeeds('up', '--plan', saved),
    /** Returns the messages. */
    async refusal(code: string, plan = saved): Promise<string> {
      const { stderr } = await job('up', '--plan', plan);
      expect(stderr).toContain(`error ${code}`);
      return stderr;
    },
    async nightly(): Promise<{ readonly code: number; readonly stdout: string }> {
      const { code, stdout } = await job('plan', '--exit-code');
      console.log(stdout);
      return { code, stdout };
    },
  };
}
