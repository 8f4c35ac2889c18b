/** Simulates the private root. test/matrix/hosts.test.ts runs the real scripts. */

import { installedTools } from '../../src/components/tools/installed-tools.ts';
import type { Answer } from './fake-machine.ts';

const link = '/opt/trivet/tools';

export const toolsAnswers: Answer = ([program, first, script = '', name, ...args], { files, put }) => {
  const current = files.get(link)?.target;
  if (script === installedTools.argv[2]) {
    const isSetUp = current === undefined && files.has('/usr/local/lib/trivet/kernel-state');
    return {
      stdout: [current, ...[...files.keys()].filter((path) => path.startsWith(`${link}-`)), isSetUp ? 'distribution' : ''].join('\n'),
    };
  }
  if (program === 'test' && first === link) return { code: name === `/opt/trivet/${current}` ? 0 : 1 };
  if (name === 'unpack-tools') {
    if (!files.has(`${link}-new/tools.tar.gz`)) return { code: 1, stderr: 'tar: no archive\n' };
    const folder = /^folder=(.*)$/m.exec(script)?.[1] ?? '';
    put(`/opt/trivet/${folder}`, {});
    put(link, { target: folder });
    return {};
  }
  if (name !== 'retire-tools') return undefined;
  for (const folder of args) files.delete(`/opt/trivet/${folder}`);
  return {};
};
