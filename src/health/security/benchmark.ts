/** doctor --security: the automated rules of the CIS Kubernetes Benchmark 1.12, and what a level has beyond them, on any cluster of kubeadm. */

import { parse } from 'yaml';
import { lines, readSections } from '../../components/host/sections.ts';
import { askKeys } from '../../components/kubeadm/security/key-steps.ts';
import { shellProgram } from '../../components/shell-program.ts';
import type { Check, Problem } from '../../model/check.ts';
import { masters, nodes } from '../../model/cluster.ts';
import type { Fact } from '../../model/fact.ts';
import { fieldsOf } from '../../model/json.ts';
import { valueOrReason } from '../cluster-facts.ts';
import { fileRules, flagRules, kubeletRules, levelOf } from './rules.ts';

type Finding = Pick<Problem, 'message' | 'remedy'>;

export const benchmark: Check = {
  name: 'security',
  run: async ({ cluster, read }) => {
    const argv = ['sh', '-c', shellProgram('health/security/settings.sh', {}), 'security-settings'];
    const fact: Fact<{ readonly stdout: string }> = { name: 'security-settings', argv, secret: true, parse: (result) => result };
    const found = nodes(cluster).map(async (host): Promise<readonly Problem[]> => {
      const common = { check: 'security', host: host.name } as const;
      const seen = await valueOrReason(read(host, fact));
      if (typeof seen === 'string') return [{ ...common, severity: 'error', message: `not checked: ${seen}`, remedy: 'trivet status' }];
      const control = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', ...(cluster.etcd.name === 'stacked' ? ['etcd'] : [])];
      const findings = [...findingsIn(seen.stdout, ['kubelet', ...(host.roles.includes('master') ? control : [])])];
      if (host === masters(cluster)[0]) {
        const { code, stdout } = await askKeys({ cluster, host, read }, 'count');
        const plain = /(\d+) identity$/m.exec(stdout)?.[1];
        if (code !== 0) findings.push({ message: 'the Secrets in etcd are not checked', remedy: 'trivet secrets status' });
        if (plain) findings.push({ message: `etcd has Secrets as plain text: ${plain}`, remedy: 'trivet secrets rotate' });
      }
      return findings.map((finding) => ({ ...common, severity: 'warning', ...finding }));
    });
    return (await Promise.all(found)).flat();
  },
};

/** `stdout`: of settings.sh. */
export function findingsIn(stdout: string, expected: readonly string[]): readonly Finding[] {
  const section = readSections(stdout);
  const flag = (component: string, name: string): string | undefined => {
    const match = [...section(component).matchAll(new RegExp(`^--${name}(?:=(.*)|\\n(?!--)(.*)|$)`, 'gm'))].at(-1);
    return match && (match[1] ?? match[2] ?? 'true');
  };
  const finding = (id: string, message: string, byHand: string): Finding => ({
    message: `${message} (CIS ${id})`,
    remedy: levelOf(id) ? `set spec.security to ${levelOf(id)}, and run trivet up; a setting of your own wins` : byHand,
  });
  const config: unknown = parse(section('kubelet-config'), { logLevel: 'silent' });
  const inFile = 'correct it in spec.kubernetes.kubeadm, and run trivet up';
  const flags = Object.entries(flagRules).flatMap(([component, rules]) =>
    rules.flatMap(([id, name, wanted]) => {
      const value = flag(component, name);
      const message = `${component} ${value === undefined ? `lacks --${name}` : `has --${name}=${value}`}`;
      return section(component) === '' || wanted.test(value ?? '') ? [] : finding(id, message, inFile);
    }),
  );
  const kubelet = kubeletRules.flatMap(([id, name, wanted, path]) => {
    const value = String(flag('kubelet', name) ?? path.split('.').reduce((inner, key) => fieldsOf(inner)[key], config) ?? '');
    return section('kubelet') === '' || wanted.test(value) ? [] : finding(id, `the kubelet has ${path}: ${value || 'none'}`, inFile);
  });
  const files = lines(section('files')).flatMap((line) => {
    const [, kind = '', mode = '', owner, path = ''] = /^(\S+) (\d+) (\S+) (.*)/.exec(line) ?? [];
    const [, ofMode, ofOwner] = fileRules.find(([pattern]) => pattern.test(`${kind} ${path}`)) ?? [];
    const [allowed, wanted] = kind === 'data' ? [0o700, 'etcd:etcd'] : [0o600, 'root:root'];
    return [
      ...(ofMode && Number.parseInt(mode, 8) & ~allowed
        ? [finding(ofMode, `${path} has the mode ${mode}`, `chmod ${allowed.toString(8)} ${path}`)]
        : []),
      ...(ofOwner && owner !== wanted ? [finding(ofOwner, `${path} belongs to ${owner}`, `chown ${wanted} ${path}`)] : []),
    ];
  });
  const admitsAll = section('kube-apiserver') !== '' && !/^[^#]*enforce"?: *["']?(baseline|restricted)/m.test(section('admission'));
  return [
    ...expected.flatMap((component) =>
      section(component) === '' ? { message: `${component} does not run, and is not checked`, remedy: 'trivet doctor' } : [],
    ),
    ...flags,
    ...kubelet,
    ...files,
    ...(section('proxy-metrics') === '' ? [] : [finding('4.3.1', "other hosts can read kube-proxy's metrics", inFile)]),
    ...(admitsAll ? [finding('5.2.1', 'namespaces without a Pod Security label admit privileged pods', '')] : []),
  ];
}
