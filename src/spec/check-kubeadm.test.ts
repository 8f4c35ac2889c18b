import { expect, test } from 'vitest';
import { type Sample, sampleProblems, sampleResult, threeMasters } from './sample-file.ts';

const vip = 'controlPlaneEndpoint: {address: 192.0.2.100}';
const local = 'scheme: local-proxy';

/** The problems, or else the warnings. */
function outcome(sample: Sample): readonly string[] {
  const result = sampleResult(sample);
  return result.kind === 'ok'
    ? result.warnings
    : result.problems.map(
        ({ line, column, path, message }) => `${line}:${column} ${path.replace('spec.kubernetes.kubeadm.', '')}: ${message}`,
      );
}

const patches = 'with local-proxy trivet uses its own directory of patches, /etc/trivet/kubeadm-patches; leave this out';

test.each([
  [
    'patches with local-proxy',
    local,
    '{initConfiguration: {patches: {directory: /p}}, joinConfiguration: {patches: {directory: /p}}}',
    `5:64 initConfiguration.patches: ${patches}`,
    `5:111 joinConfiguration.patches: ${patches}`,
  ],
  [
    'bind-address with local-proxy',
    local,
    '{clusterConfiguration: {apiServer: {extraArgs: [{name: v, value: "2"}, {name: bind-address, value: 0.0.0.0}]}}}',
    "5:114 clusterConfiguration.apiServer.extraArgs[1]: with local-proxy each apiserver listens on its host's internalAddress only; leave bind-address out",
  ],
  [
    'bind-address where trivet care listens',
    'scheme: {kind: local-care, backend: proxy}',
    '{clusterConfiguration: {apiServer: {extraArgs: [{name: shutdown-delay-duration, value: 9s}, {name: shutdown-send-retry-after, value: "true"}, {name: bind-address, value: 0.0.0.0}]}}}',
    "5:185 clusterConfiguration.apiServer.extraArgs[2]: with local-care each apiserver listens on its host's internalAddress only; leave bind-address out",
  ],
  [
    'members by kubeadm with external etcd',
    `${vip}\netcd: external`,
    '{clusterConfiguration: {etcd: {local: {dataDir: /d}}}}',
    '5:74 clusterConfiguration.etcd.local: with external etcd kubeadm creates no members and ignores this; leave it out',
  ],
  [
    'an apiserver without anonymous clients',
    vip,
    '{clusterConfiguration: {apiServer: {extraArgs: [{name: anonymous-auth, value: "false"}]}}}',
    '5:91 clusterConfiguration.apiServer.extraArgs[0]: the kubelet checks the apiserver without credentials: it would get 401, and keep restarting it',
  ],
  [
    'the same in another spelling',
    vip,
    '{clusterConfiguration: {apiServer: {extraArgs: [{name: anonymous-auth, value: "False"}]}}}',
    '5:91 clusterConfiguration.apiServer.extraArgs[0]: the kubelet checks the apiserver without credentials: it would get 401, and keep restarting it',
  ],
  [
    'a mirror beside a bundle',
    `${vip}\nbundle: b.tar`,
    '{clusterConfiguration: {imageRepository: registry.example.org}}',
    '5:67 clusterConfiguration.imageRepository: the images come from spec.bundle, under their original names; leave this out',
  ],
])('kubeadmFindings: %s is refused', (_, spec, kubeadm, ...expected) => {
  const hosts = spec.includes('etcd') ? [...threeMasters, 'e1 31 etcd'] : threeMasters;
  expect(outcome({ spec, kubeadm, hosts })).toEqual(expected);
});

test.each([
  [
    'the map of arguments of older kubeadm versions',
    '{clusterConfiguration: {apiServer: {extraArgs: {profiling: "false", v: 2}}}}',
    '5:90 clusterConfiguration.apiServer.extraArgs: a map is not valid; expected a list: [{name: profiling, value: "false"}, {name: v, value: "2"}]',
  ],
  [
    'a map of arguments of any component',
    '{clusterConfiguration: {scheduler: {extraArgs: {v: 2}}, etcd: {local: {extraArgs: {v: 2}}}}, initConfiguration: {nodeRegistration: {kubeletExtraArgs: {v: 2}}}}',
    '5:90 clusterConfiguration.scheduler.extraArgs: a map is not valid; expected a list: [{name: v, value: "2"}]',
    '5:125 clusterConfiguration.etcd.local.extraArgs: a map is not valid; expected a list: [{name: v, value: "2"}]',
    '5:193 initConfiguration.nodeRegistration.kubeletExtraArgs: a map is not valid; expected a list: [{name: v, value: "2"}]',
  ],
  [
    'an argument whose value is no text',
    '{clusterConfiguration: {controllerManager: {extraArgs: [{name: profiling, value: false}]}}}',
    '5:124 clusterConfiguration.controllerManager.extraArgs[0].value: the boolean false is not valid; expected text: "false"',
  ],
  [
    'an argument without a name',
    '{clusterConfiguration: {apiServer: {extraArgs: [{v: "2"}, "--profiling=false", {name: --a, value: b}]}}}',
    '5:91 clusterConfiguration.apiServer.extraArgs[0]: an item needs a name; expected an item such as {name: v, value: "2"}',
    '5:101 clusterConfiguration.apiServer.extraArgs[1]: an item needs a name; expected an item such as {name: profiling, value: "false"}',
    '5:129 clusterConfiguration.apiServer.extraArgs[2].name: kubeadm adds the dashes itself: write a',
  ],
  [
    'volumes and variables that are no list',
    '{clusterConfiguration: {apiServer: {extraVolumes: {name: a}, extraEnvs: {A: b}}}}',
    '5:93 clusterConfiguration.apiServer.extraVolumes: a map is not valid; expected a list',
    '5:115 clusterConfiguration.apiServer.extraEnvs: a map is not valid; expected a list: [{name: A, value: "b"}]',
  ],
  [
    'text instead of a component',
    '{clusterConfiguration: {apiServer: profiling=false}}',
    '5:78 clusterConfiguration.apiServer: "profiling=false" is not valid; expected a map',
  ],
  [
    'names as text',
    '{clusterConfiguration: {apiServer: {certSANs: api.example.org}, etcd: {local: {serverCertSANs: "a.example.org,b.example.org"}}}}',
    '5:79 clusterConfiguration.apiServer.certSANs: trivet sets this from spec.controlPlaneEndpoint.extraSANs; leave it out here',
    '5:138 clusterConfiguration.etcd.local.serverCertSANs: "a.example.org,b.example.org" is not valid; expected a list: [a.example.org, b.example.org]',
  ],
  [
    'a misspelled key',
    '{clusterConfiguration: {apiServer: {extraArg: []}}}',
    '5:79 clusterConfiguration.apiServer.extraArg: APIServer has no such field; did you mean extraArgs?',
  ],
  [
    'a wrong type for the kubelet and kube-proxy',
    '{kubeletConfiguration: {maxPods: "200", failSwapOn: "false", evictionHard: {memory.available: 5}, shutdownGracePeriod: 30}, kubeProxyConfiguration: {conntrack: 5}}',
    '5:76 kubeletConfiguration.maxPods: "200" is not valid; expected 200 without quotes',
    '5:95 kubeletConfiguration.failSwapOn: "false" is not valid; expected false without quotes',
    '5:137 kubeletConfiguration.evictionHard["memory.available"]: the number 5 is not valid; expected text: "5"',
    '5:162 kubeletConfiguration.shutdownGracePeriod: the number 30 is not valid; expected a duration such as 30s',
    '5:203 kubeProxyConfiguration.conntrack: the number 5 is not valid; expected a map',
  ],
  [
    'a duration that Go does not know',
    '{clusterConfiguration: {certificateValidityPeriod: 90d, caCertificateValidityPeriod: 10y}}',
    '5:94 clusterConfiguration.certificateValidityPeriod: "90d" is not valid; expected a duration in hours: 2160h',
    '5:128 clusterConfiguration.caCertificateValidityPeriod: "10y" is not valid; expected a duration in hours: 87600h',
  ],
  [
    'such a duration for the kubelet, kube-proxy or kubeadm itself',
    '{initConfiguration: {timeouts: {discovery: 5 m}}, kubeletConfiguration: {shutdownGracePeriod: "30", evictionSoftGracePeriod: {memory.available: 1d}}, kubeProxyConfiguration: {conntrack: {udpTimeout: ""}}}',
    '5:86 initConfiguration.timeouts.discovery: "5 m" is not valid; expected a duration such as 30s',
    '5:137 kubeletConfiguration.shutdownGracePeriod: "30" is not valid; expected a duration such as 30s',
    '5:187 kubeletConfiguration.evictionSoftGracePeriod["memory.available"]: "1d" is not valid; expected a duration in hours: 24h',
    '5:242 kubeProxyConfiguration.conntrack.udpTimeout: an empty string is not valid; expected a duration such as 30s',
  ],
  [
    'such a duration in an argument',
    '{clusterConfiguration: {controllerManager: {extraArgs: [{name: cluster-signing-duration, value: 90d}]}}}',
    '5:139 clusterConfiguration.controllerManager.extraArgs[0].value: "90d" is not valid; expected a duration in hours: 2160h',
  ],
])('kubeadmFindings: %s is refused, with what to write', (_, kubeadm, ...expected) => {
  const problems = sampleProblems({ kubeadm }).map((line) => line.replace(/^c:/, '').replace('spec.kubernetes.kubeadm.', ''));
  expect(problems).toEqual(expected);
});

test('kubeadmFindings: a key without a value is not set', () => {
  expect(outcome({ kubeadm: '{clusterConfiguration: {apiServer: {extraArgs: null}}, kubeletConfiguration: {maxPods: null}}' })).toEqual([]);
});

test('kubeadmFindings: accepts durations as Go writes and reads them', () => {
  const durations = ['0', '0s', '8760h0m0s', '1h30m', '1.5h', '.5s', '100ms', '10µs'].map((value, index) => `t${index}: "${value}"`);
  expect(outcome({ kubeadm: `{kubeletConfiguration: {evictionSoftGracePeriod: {${durations.join(', ')}}}}` })).toEqual([]);
});

test.each([
  ['patches without local-proxy', vip, '{initConfiguration: {patches: {directory: /p}}}'],
  ['patches where the kernel carries the connections', 'scheme: local-care', '{initConfiguration: {patches: {directory: /p}}}'],
  ['another argument with local-proxy', local, '{clusterConfiguration: {apiServer: {extraArgs: [{name: v, value: "2"}]}}}'],
  [
    'the timeouts themselves',
    vip,
    '{clusterConfiguration: {scheduler: {extraEnvs: [{name: HTTP2_PING_TIMEOUT_SECONDS, value: "5"}, {name: HTTP2_READ_IDLE_TIMEOUT_SECONDS, value: "5"}]}}}',
  ],
  ['arguments of etcd without the profile', vip, '{clusterConfiguration: {etcd: {local: {extraArgs: [{name: a, value: b}]}}}}'],
])('kubeadmFindings: %s', (_, spec, kubeadm) => {
  expect(outcome({ spec, kubeadm })).toEqual([]);
});

test('kubeadmFindings: warns of kube-proxy’s IPVS mode with local-care/ipvs, unless it excludes the endpoint', () => {
  const spec = 'scheme: {kind: local-care, backend: ipvs}';
  expect(outcome({ spec, kubeadm: '{kubeProxyConfiguration: {mode: ipvs}}' })).toEqual([
    expect.stringMatching(/kubeProxyConfiguration\.mode is ipvs: .*excludeCIDRs: \["10\.103\.97\.2\/32"\]/),
  ]);
  expect(outcome({ spec, kubeadm: '{kubeProxyConfiguration: {mode: ipvs, ipvs: {excludeCIDRs: ["10.103.97.2/32"]}}}' })).toEqual([]);
  expect(outcome({ spec: 'scheme: local-care', kubeadm: '{kubeProxyConfiguration: {mode: ipvs}}' })).toEqual([]);
});

test('kubeadmFindings: a file that trivet mounts may not have a volume too', () => {
  const kubeadm =
    '{clusterConfiguration: {apiServer: {extraVolumes: [{name: a, hostPath: /a, mountPath: /etc/kubernetes/audit.yaml}]}}}, files: [{path: /etc/kubernetes/audit.yaml, source: a.yaml}]';
  expect(outcome({ kubeadm })).toEqual([
    '5:94 clusterConfiguration.apiServer.extraVolumes[0]: trivet mounts the files of spec.kubernetes.files itself; leave out the volume for /etc/kubernetes/audit.yaml',
  ]);
});

test.each(['/etc/kubernetes/pki/a.yaml', '/etc/kubernetes/manifests/a.yaml', 'audit.yaml', '/audit.yaml', '/etc/../a/b'])(
  'files: %s is not a path for a file of the control plane',
  (path) => {
    expect(outcome({ kubeadm: `{}, files: [{path: ${path}, source: a.yaml}]` })).toEqual([expect.stringContaining('is not valid')]);
  },
);

test('reservations and thresholds of the kubelet must be quantities', () => {
  const kubelet = '{systemReserved: {memory: 1GB, cpu: 500m}, kubeReserved: {memory: 10%}, evictionHard: {memory.available: 7.5%}}';
  expect(outcome({ spec: vip, kubeadm: `{kubeletConfiguration: ${kubelet}}` })).toEqual([
    expect.stringContaining('"1GB" is not valid'),
    expect.stringContaining('"10%" is not valid'),
  ]);
});
