/** Steps that keep trivet's lines in /etc/hosts, even where another program rewrites the file. */

import type { Fact, ReadFact } from '../../model/fact.ts';
import type { Host } from '../../model/host.ts';
import type { Step } from '../../model/step.ts';
import { keepStep } from '../kernel-state/kernel-state.ts';
import { fileStep } from '../steps.ts';

/** With manage_etc_hosts, cloud-init replaces /etc/hosts by one of them at every boot. */
const templates = ['debian', 'redhat', 'suse', 'arch', 'alpine'].map((family) => `/etc/cloud/templates/hosts.${family}.tmpl`);

/** The templates of cloud-init on this host. */
const hostsTemplates: Fact<readonly string[]> = {
  name: 'hosts-templates',
  argv: ['ls', '-d', ...templates],
  parse: ({ stdout }) => templates.filter((path) => stdout.split('\n').includes(path)),
};

const copy = '/etc/trivet/hosts';
const name = 'cluster';

export interface HostsInput {
  readonly host: Host;
  readonly read: ReadFact;
  /** Precedes the ids of the steps. */
  readonly phase: string;
  readonly title: string;
  /** Lines of /etc/hosts; '' removes them. */
  readonly content: string;
}

/** Everything that writes these lines must use this, so that the copies agree. */
export async function hostsSteps({ host, read, phase, title, content }: HostsInput): Promise<readonly Step[]> {
  const found = await read(host, hostsTemplates);
  const block = (id: string, path: string, what: string): Step => ({
    id: `${phase}/${id}`,
    host: host.name,
    title: what,
    action: { kind: 'block', path, name, content },
  });
  return [
    // Before /etc/hosts: what is restored from it is never older.
    ...(host.adopted || content === '' ? [] : keptCopy(host, phase, content)),
    ...found.map((path, index) => block(`hosts-template${index === 0 ? '' : `-${index + 1}`}`, path, `the same in ${path}`)),
    block('hosts', '/etc/hosts', title),
  ];
}

/** The last text, which all hosts share. */
let marked = { content: '', lines: '' };

/** Configuration management and container runtimes may rewrite /etc/hosts at any time. */
function keptCopy(host: Host, phase: string, content: string): readonly Step[] {
  const [, endpoint = ''] = content.split(/\s/, 2);
  if (marked.content !== content)
    marked = { content, lines: `# BEGIN trivet ${name}\n${content.replace(/\n+$/, '')}\n# END trivet ${name}\n` };
  const { lines } = marked;
  return [
    fileStep(host, `${phase}/hosts-copy`, copy, lines),
    keepStep(host, `${phase}/keep-hosts`, {
      name: 'hosts-file',
      checks: [{ what: `${endpoint} in /etc/hosts`, command: `grep -q '^# BEGIN trivet ${name}$' /etc/hosts` }],
      restore: `{ [ -z "$(tail -c 1 /etc/hosts)" ] || echo; cat ${copy}; } >> /etc/hosts`,
    }),
  ];
}
