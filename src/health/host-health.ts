/** Reads the state of the Kubernetes components on one host. */

import { recorderStatusPath } from '../archive/recorder/paths.ts';
import { backupServiceName } from '../components/backup/backup-units.ts';
import { absenceOf, type MaintenanceRecord, maintenancePath } from '../components/host/maintenance-record.ts';
import { lines, readSections, sections } from '../components/host/sections.ts';
import { kernelStateUnit } from '../components/kernel-state/kernel-state.ts';
import { type MissingState, missingState, missingStateCommand } from '../components/kernel-state/missing-state.ts';
import type { Fact } from '../model/fact.ts';
import { type CpuTime, cpuTimeCommand, parseCpuTime } from './cpu-time.ts';

export interface HostHealth {
  /** systemd's state: active, activating, failed, inactive; empty without such a unit. */
  readonly containerd: string;
  readonly kubelet: string;
  /** Its last error, if it does not run: `running with swap on is not supported …`. Absent: unknown. */
  readonly kubeletError?: string;
  readonly containerdError?: string;
  readonly keepalived: string;
  /** HTTP status of the local apiserver's /readyz with etcd; 0 without an answer. */
  readonly apiserver: number;
  /** When the cluster that the local apiserver has in its caches was created. Absent: unknown. */
  readonly servesSince?: string;
  /** Whether the local controller manager and scheduler run. Absent: unknown. */
  readonly controllers?: { readonly 'kube-controller-manager': boolean; readonly 'kube-scheduler': boolean };
  readonly holdsVip: boolean;
  /** HTTP status of the endpoint on a new connection from this host; 0 without an answer. */
  readonly endpoint: number;
  readonly kernel: MissingState;
  /** systemd's result of the last backup by the timer: success, exit-code, timeout. Absent or empty: unknown. */
  readonly backup?: string;
  /** The lines of its status; absent: no recorder runs. */
  readonly recorder?: readonly string[];
  /** Absent: unknown. */
  readonly cpu?: CpuTime;
  /** Absent: the host is in service. */
  readonly absence?: MaintenanceRecord['state'];
}

/** UNIT STATE PATTERN: prints the last two. A unit that keeps crashing is active for moments; systemd makes that link at each start. */
const lastWords = `young=$(find /run/systemd/units -name 'invocation:[kc]*' -mmin -0.2)
unit_words() {
  case $2:$young in active:*":$1.service"*) since=-25s ;; active:* | inactive:*) return ;; *) since=-1h ;; esac
  journalctl -u "$1" --since=$since -n 1000 -o cat --no-pager | grep -E "$3" | tail -n 2 | cut -c 1-1000
}`;

/** systemd's state, and the reason. */
function unitState(state: string, words: string): readonly [string, string | undefined] {
  const all = lines(words);
  const last = all
    .at(-1)
    ?.replace(/.* err="(.*)"$/, '$1')
    .replace(/^(containerd|failed to run Kubelet): |.*level=fatal /, '');
  if (state !== 'active') return [state, last];
  return all.length > 1 ? ['activating', last] : [state, undefined];
}

/** One round trip. The requests run in parallel: a silent apiserver costs 3 s instead of 5. */
export function hostHealth(address: string, endpoint: { readonly address: string; readonly port: number }): Fact<HostHealth> {
  return {
    name: `host-health ${address}`,
    argv: sections(
      {
        // A cluster may refuse anonymous clients.
        requests: `pem=/var/lib/kubelet/pki/kubelet-client-current.pem; [ -r $pem ] || pem=
client="-sk \${pem:+--cert $pem --key $pem}"; flags="$client -o /dev/null"
curl $flags --noproxy '*' --max-time 3 -w 'endpoint %{http_code}\\n' "https://$2:$3/readyz?exclude=etcd&exclude=etcd-readiness" \\
  --next $flags --noproxy '*' --max-time 2 -w 'apiserver %{http_code}\\n' "https://$1:6443/readyz" \\
  --next $client -A trivet --noproxy '*' --max-time 1 "https://$1:6443/api/v1/namespaces/default/services/kubernetes?resourceVersion=0"`,
        // A systemctl takes as long as a request to the apiserver.
        units: `set -- $(systemctl is-active containerd kubelet keepalived ${kernelStateUnit}); containerd=$1 kubelet=$2 state=$4; printf '%s\\n' "$1" "$2" "$3"`,
        'kubelet-error': `${lastWords}; unit_words kubelet "$kubelet" '"command failed"|"Failed to (start ContainerManager|listen and serve)"|^panic: '`,
        'containerd-error': `unit_words containerd "$containerd" '^(containerd|panic): |level=fatal'`,
        addresses: "hostname -I | tr ' ' '\\n'",
        // Listening sockets at the ports 10257 and 10259, which also a slow process keeps.
        controllers: "echo ports; grep -hoE ':281[13] [0:]+ 0A' /proc/net/tcp /proc/net/tcp6",
        maintenance: `[ ! -e ${maintenancePath} ] || cat ${maintenancePath}`,
        recorder: `[ ! -e ${recorderStatusPath} ] || cat ${recorderStatusPath}`,
        cpu: cpuTimeCommand,
        kernel: missingStateCommand,
        backup: `[ ! -e /etc/systemd/system/${backupServiceName} ] || systemctl show --property=Result --value ${backupServiceName}`,
      },
      [address, endpoint.address, String(endpoint.port)],
    ),
    parse: ({ stdout }) => {
      const section = readSections(stdout);
      const [runtime = '', agent = '', keepalived = ''] = lines(section('units'));
      const [containerd, containerdError] = unitState(runtime, section('containerd-error'));
      const [kubelet, kubeletError] = unitState(agent, section('kubelet-error'));
      const cpu = parseCpuTime(section('cpu'));
      const statuses = new Map(lines(section('requests')).map((line) => [line.split(' ')[0], Number(line.split(' ')[1]) || 0]));
      const [, servesSince] = /"creationTimestamp":"([^"]+)/.exec(section('requests')) ?? [];
      const controllers = section('controllers');
      const absence = absenceOf(section('maintenance'));
      return {
        ...(absence && { absence }),
        containerd,
        kubelet,
        ...(kubeletError && { kubeletError }),
        ...(containerdError && { containerdError }),
        keepalived,
        apiserver: statuses.get('apiserver') ?? 0,
        ...(servesSince && { servesSince }),
        ...(controllers === ''
          ? {}
          : {
              controllers: { 'kube-controller-manager': controllers.includes(':2811 '), 'kube-scheduler': controllers.includes(':2813 ') },
            }),
        holdsVip: lines(section('addresses')).includes(endpoint.address),
        endpoint: statuses.get('endpoint') ?? 0,
        kernel: missingState(section('kernel')),
        backup: section('backup'),
        ...(section('recorder') && { recorder: lines(section('recorder')) }),
        ...(cpu === undefined ? {} : { cpu }),
      };
    },
  };
}
