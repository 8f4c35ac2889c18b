/** Subject: the static pods of the control-plane nodes are complete, unique and configured alike. */

import { shellFunctions } from '../../components/shell-program.ts';
import { type Examined, type ExaminedHost, error, type Finding, type Subject, warning } from './subject.ts';

export interface StaticPod {
  /** The file's name. */
  readonly file: string;
  /** kube-apiserver; '' if the file does not name a pod. */
  readonly name: string;
  readonly image: string;
  /** --advertise-address=192.0.2.11 */
  readonly flags: readonly string[];
}

const components = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** These have other values on each host. */
const ofTheHost = /^--(advertise-address|bind-address|etcd-servers|secure-port|node-ip)=/;

export const staticPods: Subject = {
  means: 'A control-plane node works differently from the others, or not at all: you may only notice when another one fails.',
  see: "ls -la /etc/kubernetes/manifests; grep -E '^ +- --| image: ' /etc/kubernetes/manifests/*",
  reads: {
    manifests: `${shellFunctions('static-pod.sh')}cd /etc/kubernetes/manifests && grep -HE '^  name: |^ +(- )?image: ' * &&
for pod in *; do flags_of "$PWD/$pod" | while read -r flag; do printf '%s:- %s\\n' "$pod" "$flag"; done; done`,
  },
  judge: (examined) => {
    const control = examined.hosts.filter(({ isMaster }) => isMaster).map((on) => ({ on, pods: podsOf(on) }));
    return [
      ...control.flatMap(({ on, pods }) => [...incomplete(on, pods), ...wrongAddresses(on, pods, examined)]),
      ...differences(control),
    ];
  },
};

export function podsOf({ lines }: Pick<ExaminedHost, 'lines'>): readonly StaticPod[] {
  const byFile = Map.groupBy(lines('manifests'), (line) => line.slice(0, line.indexOf(':')));
  return [...byFile].map(([file, all]) => {
    const rest = all.map((line) => line.slice(file.length + 1).trim());
    return {
      file,
      name: rest.find((line) => line.startsWith('name: '))?.slice('name: '.length) ?? '',
      image: /image: *(\S+)/.exec(rest.find((line) => /^(- )?image:/.test(line)) ?? '')?.[1] ?? '',
      flags: rest.filter((line) => line.startsWith('- --')).map((line) => line.slice(2)),
    };
  });
}

function incomplete({ host }: ExaminedHost, pods: readonly StaticPod[]): readonly Finding[] {
  const twice = [...Map.groupBy(pods, ({ name }) => name)].filter(([name, same]) => name !== '' && same.length > 1);
  const missing = components.filter((name) => !pods.some((pod) => pod.name === name));
  return [
    ...missing.map((name) =>
      error(
        host.name,
        `there is no static pod ${name}`,
        `restore /etc/kubernetes/manifests/${name}.yaml, or: kubeadm init phase ${name === 'kube-apiserver' ? 'control-plane apiserver' : `control-plane ${name.slice(5)}`} --config FILE`,
      ),
    ),
    ...twice.map(([name, same]) =>
      error(
        host.name,
        `${same.map(({ file }) => file).join(' and ')} in /etc/kubernetes/manifests both define ${name}: the kubelet reads every file there, copies too, and runs one of them`,
        `move the copy out of that directory: mv /etc/kubernetes/manifests/${same.find(({ file }) => file !== `${name}.yaml`)?.file} /root/`,
      ),
    ),
  ];
}

/** Found where the addresses of the first node were replaced by the virtual IP in all files. */
function wrongAddresses({ host }: ExaminedHost, pods: readonly StaticPod[], { cluster }: Examined): readonly Finding[] {
  const { address } = cluster.endpoint;
  if (address === host.internalAddress || address.startsWith('127.')) return [];
  const flags = pods.flatMap((pod) => pod.flags.map((flag) => ({ ...pod, flag })));
  return flags
    .filter(
      ({ flag }) =>
        /^--(advertise-address|listen-peer-urls|initial-advertise-peer-urls|advertise-client-urls)=/.test(flag) &&
        new RegExp(`\\b${address.replaceAll('.', '\\.')}\\b`).test(flag),
    )
    .map(({ name, file, flag }) =>
      error(
        host.name,
        `${name} uses the endpoint's address for itself (${flag.slice(0, flag.indexOf('='))}): it breaks when the address moves`,
        `use ${host.internalAddress} there, in /etc/kubernetes/manifests/${file}`,
      ),
    );
}

function differences(control: readonly { readonly on: ExaminedHost; readonly pods: readonly StaticPod[] }[]): readonly Finding[] {
  return components.flatMap((name) => {
    const all = control.flatMap(({ on, pods }) => {
      const pod = pods.find((each) => each.name === name);
      return pod === undefined ? [] : [{ host: on.host.name, flags: pod.flags.filter((flag) => !ofTheHost.test(flag)) }];
    });
    const flags = [...new Set(all.flatMap((each) => each.flags))];
    return flags.flatMap((flag) => {
      const having = all.filter((each) => each.flags.includes(flag)).map(({ host }) => host);
      const lacking = all.filter((each) => !each.flags.includes(flag)).map(({ host }) => host);
      // Reported once, on the side of the minority.
      if (lacking.length === 0 || having.length > lacking.length) return [];
      return [
        warning(
          undefined,
          `${name} has ${flag} on ${having.join(', ')} only, not on ${lacking.join(', ')}`,
          `make /etc/kubernetes/manifests/${name}.yaml the same everywhere, and the ConfigMap kubeadm-config, from which joining hosts get it`,
        ),
      ];
    });
  });
}
