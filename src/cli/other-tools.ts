/** Commands and flags of kubectl, sealos, kubeasz, k0sctl, kubespray and terraform, with their equivalents. */

/** Run as the command beside them. Never one that deletes: there, a wrong guess loses data. */
export const aliases: Readonly<Record<string, string>> = {
  ...toEach('up', 'create', 'apply', 'install', 'deploy'),
  ...toEach('status', 'health', 'nodes', 'ps', 'info'),
  ...toEach('plan', 'diff', 'preview'),
  ...toEach('validate', 'lint'),
  ...toEach('doctor', 'check', 'diagnose'),
  ...toEach('join', 'add', 'add-node'),
  ...toEach('adopt', 'import'),
  ...toEach('--version', 'version', '-v'),
};

/** Named, not run, because they may mean something else. */
export const suggestions: Readonly<Record<string, string>> = {
  cert: 'trivet certs. For more names, add them to spec.controlPlaneEndpoint.extraSANs, then: trivet up',
  ...toEach('trivet up', 'run', 'launch', 'scale'),
  'add-master': 'trivet join --master IP',
  ...toEach('trivet status', 'get', 'describe'),
  ...toEach('trivet schemes', 'ha'),
  ...toEach('trivet kubeconfig', 'config', 'login'),
  ...toEach('trivet backup now', 'snapshot', 'save'),
  ...toEach('trivet lab up', 'local', 'sandbox'),
  demo: 'trivet lab up creates practice hosts on this computer; in a checkout, npm run demo also creates a cluster and cuts its power',
  ...toEach('trivet maintenance start HOST', 'drain', 'cordon'),
  uncordon: 'trivet maintenance end HOST',
  ...toEach('trivet stop stops the whole cluster; trivet maintenance start HOST one host', 'shutdown', 'poweroff', 'halt'),
  ...toEach('trivet etcd defrag', 'defrag', 'compact'),
  ...toEach('trivet clusters', 'list', 'ls', 'contexts'),
  ...toEach('trivet dashboard', 'ui', 'web', 'gui', 'console'),
  ...toEach('trivet addon add NAME --chart PATH; or from a repository: --chart NAME --repo URL --version 1.2.3', 'helm', 'chart', 'charts'),
  ...toEach('trivet past log shows how objects changed; the logs of commands are in ~/.local/state/trivet/logs', 'history', 'events'),
  ...toEach(
    'trivet past restore brings back deleted objects, trivet restore a backup. For a setting, change the cluster file back: trivet up',
    'undo',
    'rollback',
    'revert',
  ),
  ...toEach('trivet status lists the nodes, trivet join --node IP adds one, trivet remove HOST takes one out', 'node', 'host', 'hosts'),
  ...toEach(
    'list the file in spec.files, then: trivet up. To fetch one: trivet ssh HOST -- cat PATH > FILE',
    'scp',
    'cp',
    'copy',
    'upload',
  ),
  ping: 'trivet status; for SSH alone: trivet exec -- true',
  ...toEach(
    'trivet exec -- crictl images lists them; trivet bundle create --image NAME adds one for the next trivet up',
    'images',
    'image',
    'load',
  ),
  ...toEach('trivet dashboard shows them, after trivet addon add monitoring', 'alerts', 'metrics', 'monitor', 'monitoring'),
  ingress: 'trivet addon add ingress',
  proxy: 'set spec.proxy in the cluster file, as trivet explain spec.proxy shows; then: trivet up',
  ...toEach('set spec.hooks in the cluster file, as trivet explain spec.hooks shows; then: trivet up', 'hook', 'hooks'),
  token: 'trivet join --print worker prints a command for kubeadm, with a token',
  top: 'kubectl top nodes, after trivet addon add metrics-server',
  shell: 'trivet ssh HOST',
  watch: 'trivet status --watch',
  restart: 'trivet reboot restarts the hosts in turn; trivet doctor finds what has stopped',
  ...toEach('trivet up applies changes from the cluster file; trivet reboot --run COMMAND updates the hosts', 'update', 'patch'),
};

/** The same for subcommands. By spelling, the nearest one to pull is push, which does the opposite. */
export const subcommandSuggestions: Readonly<Record<string, string>> = {
  ...toEach('trivet bundle create', 'bundle pull'),
  ...toEach('trivet certs renew', 'certs refresh', 'certs update', 'certs regenerate'),
  ...toEach('trivet certs status', 'certs check-expiration', 'certs check', 'certs list', 'certs show'),
  ...toEach('trivet backup now', 'backup create', 'backup save', 'backup snapshot'),
  ...toEach('trivet restore', 'backup restore'),
  ...toEach(
    'the hosts delete old backups by spec.backup.keep and keepDays: change those, then trivet up',
    'backup delete',
    'backup rm',
    'backup remove',
    'backup prune',
  ),
  ...toEach(
    'trivet backup now --to DIRECTORY copies a new one to this computer; trivet backup list shows where each one is',
    'backup download',
    'backup get',
    'backup export',
  ),
  ...toEach('trivet addon add NAME', 'addon enable', 'addon install'),
  ...toEach('trivet addon remove NAME', 'addon disable', 'addon uninstall', 'addon delete'),
  ...toEach('change its entry in spec.addons, then: trivet up', 'addon upgrade', 'addon update'),
  ...toEach('trivet addon list', 'addon available', 'addon search', 'addon status', 'addon ls'),
  ...toEach('trivet backup now', 'etcd backup', 'etcd snapshot'),
  ...toEach('trivet etcd defrag', 'etcd compact', 'etcd defragment'),
  ...toEach('trivet etcd status', 'etcd members', 'etcd health', 'etcd alarm'),
  ...toEach('trivet maintenance end HOST', 'maintenance stop', 'maintenance off'),
};

/** In other tools these delete a cluster, or remove one host. They get an explanation, as a wrong suggestion loses data. */
export const deletingWords = ['delete', 'destroy', 'uninstall', 'rm', 'del-node', 'del-master', 'teardown', 'down'];

/** Flags that are accepted as the one beside them, where a command has it and not its own of this name. */
export const flagAliases: Readonly<Record<string, readonly string[]>> = {
  ...flagsTo(['--file'], '--config', '-c', '--filename'),
  ...flagsTo(['--master'], '--masters', '--control-plane', '--controller'),
  ...flagsTo(['--node'], '--nodes', '--worker', '--workers'),
  ...flagsTo(['--pk'], '-i', '--key', '--ssh-key', '--identity-file', '--private-key'),
  ...flagsTo(['--user'], '-u', '--ssh-user'),
  ...flagsTo(['--port'], '--ssh-port'),
  ...flagsTo(['--version'], '--kubernetes-version', '--k8s-version'),
  ...flagsTo(['--verbose'], '-v', '--debug'),
  ...flagsTo(['--output', 'json'], '--json'),
};

const inFile = (key: string) => `set spec.network.${key} in the cluster file`;
const details = 'trivet doctor explains problems; commands that change hosts write a log to ~/.local/state/trivet/logs';

/** What to do instead, for flags that no command has. */
export const flagExplanations: Readonly<Record<string, string>> = {
  '-p': '--port NUMBER is the SSH port, --passwd-file FILE the SSH password',
  '--password': '--ask-passwd asks for the SSH password, --passwd-file FILE reads it',
  ...toEach(details, '-v', '--debug', '--verbose'),
  ...toEach('progress goes to standard error: add 2>/dev/null', '-q', '--quiet'),
  '--all': 'leave it out: a command concerns all hosts if you name none',
  'remove --all': 'name the hosts; trivet reset deletes the whole cluster',
  '--force': 'checks cannot be skipped: the error names what to fix. -y only answers the question',
  ...toEach('without a terminal trivet never asks; -y agrees', '--no-input', '--non-interactive'),
  '--timeout': 'each step has its own timeout; Ctrl-C stops a command, and the next run continues',
  ...toEach(inFile('podSubnet'), '--podcidr', '--pod-cidr', '--pod-network-cidr', '--cluster-cidr'),
  ...toEach(inFile('serviceSubnet'), '--svccidr', '--service-cidr'),
};

function toEach(meaning: string, ...words: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(words.map((word) => [word, meaning]));
}

function flagsTo(own: readonly string[], ...flags: readonly string[]): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(flags.map((flag) => [flag, own]));
}
