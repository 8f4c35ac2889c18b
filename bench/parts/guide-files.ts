/** Reads the configuration files of two guides (bench/guides), with the fixes that they need to start in the lab. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labNetwork } from '../../src/lab/lab-plan.ts';
import { packageRoot } from '../../src/local/package-root.ts';

export type KeepalivedGuide = 'a' | 'b-preempt' | 'b-nopreempt';
export type BalancerGuide = 'b-haproxy' | 'b-nginx';
export type GuideVariant = KeepalivedGuide | BalancerGuide | 'kube-vip';

interface Fix {
  readonly what: string;
  readonly from: RegExp;
  readonly to: string;
}

const subnet = labNetwork.vip.slice(0, labNetwork.vip.lastIndexOf('.'));

const keepalivedB: readonly Fix[] = [
  { what: 'interface ens32 → eth0', from: /\bens32\b/g, to: 'eth0' },
  { what: `VIP 10.0.0.50 → ${labNetwork.vip}`, from: /\b10\.0\.0\.50\b/g, to: labNetwork.vip },
  { what: `masters 10.0.0.51–53 → ${subnet}.11–13`, from: /\b10\.0\.0\.5([123])\b/g, to: `${subnet}.1$1` },
];

const fixesByVariant: Readonly<Record<KeepalivedGuide | BalancerGuide, readonly Fix[]>> = {
  a: [
    { what: 'interface ens33 → eth0', from: /\bens33\b/g, to: 'eth0' },
    { what: `VIP 192.168.182.220/24 → ${labNetwork.vip}/24`, from: /192\.168\.182\.220/g, to: labNetwork.vip },
  ],
  'b-preempt': keepalivedB,
  'b-nopreempt': keepalivedB,
  'b-haproxy': [
    { what: 'nbproc 1 is removed: haproxy rejects it since 2.5', from: /^ *nbproc 1\n/m, to: '' },
    { what: `masters 192.168.13.117 → ${subnet}.11`, from: /192\.168\.13\.117/g, to: `${subnet}.11` },
    { what: `192.168.13.118 → ${subnet}.12`, from: /192\.168\.13\.118/g, to: `${subnet}.12` },
    { what: `192.168.13.119 → ${subnet}.13`, from: /192\.168\.13\.119/g, to: `${subnet}.13` },
  ],
  'b-nginx': [
    {
      what: 'modules from /etc/nginx/modules-enabled, as the document uses the path of CentOS',
      from: /\/usr\/share\/nginx\/modules\//g,
      to: '/etc/nginx/modules-enabled/',
    },
    { what: `masters 10.0.0.11–13 → ${subnet}.11–13`, from: /\b10\.0\.0\.1([123])\b/g, to: `${subnet}.1$1` },
  ],
};

const notes: Readonly<Record<GuideVariant, readonly string[]>> = {
  a: [
    'the line notification_email_from is removed (a private address; no mail is sent)',
    'not fixed: track_script refers to check_nginx, which is not defined; keepalived 2.3 ignores it with a warning, so nothing is checked',
  ],
  'b-preempt': ['the package psmisc is installed, as the check uses its killall'],
  'b-nopreempt': ['the package psmisc is installed, as the check uses its killall'],
  'b-haproxy': ['run in the foreground by a unit of the benchmark (-db), on every host'],
  'b-nginx': ['run in the foreground by a unit of the benchmark (daemon off), on every host'],
  'kube-vip': ['run as a systemd unit on each control-plane node, with its default lease of 15/10/2 s and the local apiserver'],
};

/** Lists all differences from the documents. */
export function fixesOf(variant: GuideVariant): readonly string[] {
  return [...(variant === 'kube-vip' ? [] : fixesByVariant[variant].map(({ what }) => what)), ...notes[variant]];
}

/** Returns keepalived.conf for one control-plane node. Throws if a fix does not apply. */
export function guideKeepalived(variant: KeepalivedGuide, machine: string): Promise<string> {
  return fixed(variant, `${machine}.conf`);
}

/** Returns haproxy.cfg or nginx.conf, which is the same for every host. Throws if a fix does not apply. */
export function guideBalancer(variant: BalancerGuide): Promise<string> {
  return fixed(variant, variant === 'b-haproxy' ? 'haproxy.cfg' : 'nginx.conf');
}

async function fixed(variant: KeepalivedGuide | BalancerGuide, file: string): Promise<string> {
  const path = join(packageRoot(), 'bench', 'guides', variant, file);
  let text = await readFile(path, 'utf8');
  for (const { what, from, to } of fixesByVariant[variant]) {
    const next = text.replace(from, to);
    if (next === text) throw new Error(`${path}: this fix does not apply: ${what}`);
    text = next;
  }
  return text;
}
