/** Simulates the commands that read and write the records of unfinished operations. */

import type { Answer } from './fake-machine.ts';

export const recordAnswers: Answer = ([, , script = '', name, path = '', text = ''], machine) => {
  switch (name) {
    case 'record-files': {
      const patterns = (script.split('\n')[1] ?? '').split(' ').filter((word) => word.startsWith('/var/'));
      const found = [...machine.files].filter(([file]) => patterns.some((one) => new RegExp(`^${one.replace('*', '.*')}$`).test(file)));
      return { stdout: found.map(([file, { content }]) => `==> ${file} <==\n${content}\n`).join('') };
    }
    case 'write-record':
      machine.put(path, { content: text, mode: 0o600 });
      return {};
    case 'has-record':
      return { code: machine.files.get(path)?.content === text ? 0 : 1 };
    case 'outdated-objects':
      return { code: 1 };
    default:
      return undefined;
  }
};
