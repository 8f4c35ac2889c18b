/** Every subcommand of trivet, by the groups of `trivet --help` and in the order of a cluster's life. */

import { access } from './access.ts';
import { addon } from './addon.ts';
import { adopt } from './adopt.ts';
import { backup } from './backup.ts';
import { bundle } from './bundle.ts';
import { care } from './care.ts';
import { certs } from './certs.ts';
import { clean } from './clean.ts';
import { clusters } from './clusters.ts';
import { complete, completion } from './completion.ts';
import { dashboard } from './dashboard.ts';
import { doctor } from './doctor.ts';
import { drill } from './drill.ts';
import { endpoint } from './endpoint.ts';
import { etcd } from './etcd.ts';
import { explain } from './explain.ts';
import { init } from './init.ts';
import { join } from './join.ts';
import { kubeconfig, kubectlForwarder } from './kubeconfig.ts';
import { lab } from './lab.ts';
import { past } from './past.ts';
import { plan } from './plan.ts';
import { fence, maintenance, reboot, start, stop } from './reboot.ts';
import { remove } from './remove.ts';
import { render } from './render.ts';
import { renumber } from './renumber.ts';
import { replace } from './replace.ts';
import { reset } from './reset.ts';
import { restore } from './restore.ts';
import { schemes } from './schemes.ts';
import { secrets } from './secrets.ts';
import { exec, logs, ssh } from './ssh.ts';
import { status } from './status.ts';
import type { Subcommand } from './subcommand.ts';
import { support } from './support.ts';
import { up } from './up.ts';
import { upgrade } from './upgrade.ts';
import { validate } from './validate.ts';
import { versions } from './versions.ts';

export const subcommandGroups: Readonly<Record<string, readonly Subcommand[]>> = {
  Start: [init, adopt, up, status, kubeconfig],
  Change: [validate, plan, addon, join, remove, replace, renumber, upgrade, endpoint, reset],
  'Routine work': [reboot, maintenance, fence, stop, start, ssh, exec, logs, clusters],
  'Keep safe': [doctor, access, secrets, certs, etcd, backup, restore, past],
  'Prove it': [drill, dashboard, lab],
  More: [schemes, explain, versions, support, render, bundle, care, completion],
};

export const subcommands: readonly Subcommand[] = [...Object.values(subcommandGroups).flat(), clean, complete, kubectlForwarder];
