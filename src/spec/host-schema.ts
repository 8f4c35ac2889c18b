/** The schema of a host in the cluster file, and of the SSH settings that hosts share. */

import * as z from 'zod';
import {
  address,
  expects,
  interfaceName,
  labelValuePattern,
  list,
  map,
  nodeName,
  path,
  port,
  qualifiedPattern,
  state,
  storedPasswords,
  text,
} from './schema-values.ts';

const passwordText = '{env: VARIABLE}, {file: PATH} or {prompt: true}';
const password = z
  .union(
    [...storedPasswords, z.strictObject({ prompt: z.literal(true).describe('Ask for the password on the terminal.') })],
    expects(passwordText),
  )
  .describe('Source of the password for SSH and sudo.');

const sshFields = {
  user: text('a user name', /^[^\s:@/-][^\s:/]*$/)
    .optional()
    .describe('User to log in as. Default: that of ~/.ssh/config, or root. Other users need sudo.'),
  port: port().optional().describe('SSH port. Default: that of ~/.ssh/config, or 22.'),
  keyFile: path().optional().describe('SSH private key. Default: those of OpenSSH and the SSH agent.'),
  knownHosts: path()
    .optional()
    .describe('known_hosts file. Default: the one of OpenSSH. New host keys are added, changed keys are refused.'),
  password: password.optional(),
};
export const ssh = (description: string) => z.strictObject(sshFields, map()).optional().describe(description);

const effectNames = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'] as const;
const taint = z.strictObject(
  {
    key: text('a taint key such as example.org/dedicated', qualifiedPattern).describe('Taint key, with or without a prefix.'),
    value: text('a label value: at most 63 letters, digits, -, _ and .', labelValuePattern).optional().describe('Taint value.'),
    effect: z
      .enum(effectNames, expects('NoSchedule, PreferNoSchedule or NoExecute'))
      .describe('Effect on pods that do not tolerate the taint.'),
  },
  map('a map with key, value and effect'),
);

export const host = z.strictObject(
  {
    name: nodeName().describe('Name of the host and of its Kubernetes node.'),
    address: address().describe('IP address for SSH connections from this computer.'),
    internalAddress: address().optional().describe('IP address for connections between the hosts. Default: the same as address.'),
    roles: z
      .array(z.enum(['master', 'worker', 'etcd', 'lb'], expects('master, worker, etcd or lb')), list)
      .min(1, expects('at least one role: master, worker, etcd or lb'))
      .describe(
        'master: control-plane node. worker: runs applications; a master can be one too. etcd: member of an external etcd. lb: load balancer of external-pair.',
      ),
    ssh: ssh('SSH settings of this host that differ from spec.ssh.'),
    labels: z
      .record(
        z.string().regex(qualifiedPattern, expects('a label key such as example.org/disk')),
        text('a label value in quotes, at most 63 characters', labelValuePattern),
        map('a map of labels'),
      )
      .default({})
      .describe('Labels of the Kubernetes node.'),
    taints: z.array(taint, list).default([]).describe('Additional taints of the Kubernetes node.'),
    interface: interfaceName().optional().describe('Network interface of internalAddress. Default: detected.'),
    adopted: z
      .literal(true, expects('true, or leave it out'))
      .optional()
      .describe('Written by trivet adopt: the host was set up without trivet, which leaves its software alone.'),
    state: state('absent: trivet up takes the host out of the cluster, as trivet remove does. Delete its line afterwards.'),
  },
  map('a map with name, address and roles'),
);
