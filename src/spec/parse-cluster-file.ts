/** The text of a cluster file → ClusterSpec, or all problems with line and column. */

import { homedir } from 'node:os';
import { isNode, LineCounter, parseAllDocuments } from 'yaml';
import type { ClusterSpec } from '../model/cluster-spec.ts';
import { listOf } from '../model/json.ts';
import { asKubectlReads } from '../model/yaml-style.ts';
import type { SshDefaults } from './cluster-spec.ts';
import { type Finding, formatPath, type Path } from './finding.ts';
import { type Problem, type SpecResult, withoutPasswords } from './problem.ts';
import { maximumCharacters, readYaml, type Span } from './read-yaml.ts';
import { record } from './record.ts';
import { isAnsibleInventory, isManifest, otherTool } from './unsupported.ts';
import { validate } from './validate.ts';

export interface ParseOptions {
  /** The file as the operator named it, for messages. */
  readonly path: string;
  /** Absolute; relative paths in the file start here. */
  readonly directory: string;
  /** Accept an even number of control-plane nodes, with a warning. Default false. */
  readonly allowEven?: boolean;
  /** The value of ~; default: the operator's home. */
  readonly home?: string;
  /** The user and the port for hosts whose file names none. Default: root and 22. */
  readonly sshDefaults?: SshDefaults | undefined;
}

/** Never throws, whatever the text. */
export function parseClusterFile(text: string, options: ParseOptions): SpecResult {
  // Of a text that is too large, only the first line is shown.
  const toProblem = placer(text.slice(0, maximumCharacters), options.path);
  const ofOtherTool = (span: Span, message: string): SpecResult => {
    const expected = `a cluster file; trivet init --from ${options.path === '<stdin>' ? '-' : options.path} creates one`;
    return { kind: 'problems', problems: [toProblem(span, '', message, expected)] };
  };
  if (isAnsibleInventory(text)) return ofOtherTool({ start: 0, end: 0 }, 'an inventory of Ansible, as kubespray and kubeasz use');
  const { documents, problems: yamlProblems } = readYaml(text);
  const problems = yamlProblems.map((problem) => toProblem(problem, '', problem.message, ''));
  const [document, second] = documents.filter(({ value }) => value !== null);
  if (document === undefined) {
    if (problems.length === 0)
      problems.push(toProblem({ start: 0, end: 0 }, '', 'the file is empty', 'a cluster; trivet init creates one'));
    return { kind: 'problems', problems };
  }
  const tool = otherTool(document.value);
  if (tool !== undefined) return ofOtherTool(document.locate(['apiVersion'], 'value'), `a file of ${tool}`);
  if (isManifest(document.value)) {
    const expected = 'a cluster file; apply a manifest with kubectl, or: trivet addon add NAME --manifest FILE';
    return { kind: 'problems', problems: [toProblem(document.locate(['kind'], 'value'), '', 'an object of Kubernetes', expected)] };
  }
  if (/^trivet\.dev\/v(?!1alpha1$)[1-9]\d*((alpha|beta)[1-9]\d*)?$/.test(String(Object(document.value).apiVersion))) {
    const expected = 'trivet.dev/v1alpha1; or use the trivet that wrote the file';
    return {
      kind: 'problems',
      problems: [toProblem(document.locate(['apiVersion'], 'value'), 'apiVersion', 'the format of a newer trivet', expected)],
    };
  }
  if (second !== undefined) {
    problems.push(toProblem({ start: second.start, end: second.start }, '', 'a second document', 'one cluster in each file'));
  }
  if (yamlProblems.some((problem) => problem.breaks)) return { kind: 'problems', problems };
  const { directory, home = homedir(), allowEven = false, sshDefaults } = options;
  const context = { directory, home, allowEven, sshDefaults };
  const { spec, findings, warnings } = validate(document.value, context);
  const strays = findings.filter(mayHoldPassword);
  const hiddenLines = new Set(strays.map(({ path }) => toProblem(document.locate(path, 'key'), '', '', '').line));
  for (const finding of findings) {
    const { path, at, message, expected, suggestion, code } = finding;
    const span = document.locate(path, at);
    // In braces, a comma ends an unquoted password, and its rest becomes a key without a colon.
    const isRest = strays.includes(finding) && !/^\s*:/.test(text.slice(span.end, span.end + 80));
    const { source, ...problem } = toProblem(span, formatPath(isRest ? path.slice(0, -1) : path), message, expected);
    // Below a key such as password, withoutPasswords() does not know that a value is secret.
    const isSecret = path.includes('receivers') || path.slice(0, -1).some((part) => /^pass/i.test(String(part)));
    const written = text.slice(span.start, span.end);
    // After a typo, YAML may take a part of a password for a key or a value. Only the whole line shows that it is one.
    const masked = source?.text.slice(problem.column - 1, problem.column - 1 + written.length) ?? '';
    const hide = (part: string) => (masked.includes('*') ? part.replaceAll(JSON.stringify(written), () => JSON.stringify(masked)) : part);
    // YAML reads 1.10 as 1.1, and 010 as 10.
    const meant = suggestion === `"${Number(written)}"` ? `"${written}"` : suggestion;
    const isShown = source !== undefined && !isSecret && !source.text.includes('receivers:') && !hiddenLines.has(problem.line);
    problems.push({
      ...problem,
      path: hide(problem.path),
      message: hide(message),
      ...(isShown && { source }),
      ...(meant === undefined ? {} : { suggestion: meant }),
      ...(code === undefined ? {} : { code }),
    });
  }
  if (spec !== undefined && problems.length === 0) {
    const whole = withHelmValues(spec, document.value, text, (path) => {
      const message = 'a merge key (<<) in these values must refer to a map';
      // The line is not shown: it may contain a secret.
      const { source: _, ...problem } = toProblem(document.locate(path, 'key'), formatPath(path), message, '<<: *anchor');
      problems.push(problem);
    });
    if (problems.length === 0) return { kind: 'ok', spec: whole, warnings };
  }
  return { kind: 'problems', problems: problems.toSorted((a, b) => a.line - b.line || a.column - b.column) };
}

/** An unknown key where a password belongs: withoutPasswords() cannot know every spelling. */
function mayHoldPassword({ path, at, suggestion }: Finding): boolean {
  return at === 'key' && (suggestion === undefined ? ['login', 'ssh', 'proxy'].includes(String(path.at(-2))) : /^pass/.test(suggestion));
}

/** Values are pasted from files for Helm, to which `no` is false and 0644 is octal. */
function withHelmValues(spec: ClusterSpec, data: unknown, text: string, refuse: (path: Path) => void): ClusterSpec {
  if (!spec.addons?.some(({ values }) => values)) return spec;
  const document = parseAllDocuments(text, asKubectlReads).find((each) => each.has('spec'));
  const names = listOf(Object(data).spec.addons).map((one) => record(one).name);
  const addons = spec.addons.map((addon) => {
    const path = ['spec', 'addons', names.indexOf(addon.name), 'values'];
    const node = document?.getIn(path, true);
    if (!addon.values || document === undefined || !isNode(node)) return addon;
    try {
      return { ...addon, values: node.toJS(document, { maxAliasCount: -1 }) };
    } catch {
      // Only a merge key can fail here: readYaml() has checked the rest.
      refuse(path);
      return addon;
    }
  });
  return { ...spec, addons };
}

/** Converts offsets into problems with line, column and the text of the line. */
export function placer(text: string, file: string) {
  const lines = text.split(/\r\n|\n|\r/);
  const counter = new LineCounter();
  counter.addNewLine(0);
  for (const { index, 0: end } of text.matchAll(/\r\n|\n|\r/g)) counter.addNewLine(index + end.length);
  // A minified file has all its problems in one line.
  const shown: string[] = [];
  return (span: Span, path: string, message: string, expected: string): Problem => {
    const { line, col } = counter.linePos(Math.min(span.start, text.length));
    shown[line] ??= withoutPasswords(lines[line - 1] ?? '');
    const source = { text: shown[line], length: Math.max(1, span.end - span.start) };
    return { code: 'CLUSTER_FILE', file, line, column: col, path, message, expected, source };
  };
}
