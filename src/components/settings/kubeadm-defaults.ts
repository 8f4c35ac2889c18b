/** Removes what kubeadm adds to settings when it stores them, so that they can be compared with those of a cluster file. */

import { isDeepStrictEqual } from 'node:util';
import { subnetAddress } from '../../model/ipv4.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import { isObject } from '../../model/json.ts';
import { asObject } from '../apply-difference.ts';
import type { ClusterSettings } from '../kubeadm/kubeadm-config.ts';

export function withoutDefaults({ cluster, kubelet, kubeProxy }: ClusterSettings): ClusterSettings {
  const { podSubnet = '', serviceSubnet = '10.96.0.0/12', dnsDomain = 'cluster.local' } = asObject(cluster.networking);
  const derived = {
    // Of a Service that kubeadm creates with the tenth address.
    kubelet: { clusterDNS: [subnetAddress(String(serviceSubnet), 10) ?? ''], clusterDomain: dnsDomain },
    kubeProxy: { clusterCIDR: podSubnet },
  };
  // From 1.35 on, kubeadm stores the endpoints of an external etcd twice.
  const { endpoints: httpEndpoints = null } = asObject(asObject(cluster.etcd).external);
  return {
    cluster: without(cluster, { ...clusterDefaults, etcd: { external: { httpEndpoints } } }),
    kubelet: without(kubelet, { ...kubeletDefaults, ...derived.kubelet }),
    kubeProxy: without(kubeProxy, { ...kubeProxyDefaults, ...derived.kubeProxy }),
  };
}

/** Removes equal values, and objects that become empty. */
function without(settings: JsonObject, defaults: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(settings).flatMap(([key, value]): readonly (readonly [string, Json])[] => {
      const usual = defaults[key];
      if (isDeepStrictEqual(value, usual)) return [];
      if (!isObject(value) || !isObject(usual)) return [[key, value]];
      const left = without(value, usual);
      return Object.keys(left).length === 0 ? [] : [[key, left]];
    }),
  );
}

const clusterDefaults: JsonObject = {
  caCertificateValidityPeriod: '87600h0m0s',
  certificateValidityPeriod: '8760h0m0s',
  certificatesDir: '/etc/kubernetes/pki',
  encryptionAlgorithm: 'RSA-2048',
  imageRepository: 'registry.k8s.io',
};

const logging: JsonObject = {
  flushFrequency: 0,
  options: { json: { infoBufferSize: '0' }, text: { infoBufferSize: '0' } },
  verbosity: 0,
};

/** As kubeadm 1.34 to 1.37 stores them. Zero means that the kubelet uses its own default. */
const kubeletDefaults: JsonObject = {
  authentication: {
    anonymous: { enabled: false },
    webhook: { cacheTTL: '0s', enabled: true },
    x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' },
  },
  authorization: { mode: 'Webhook', webhook: { cacheAuthorizedTTL: '0s', cacheUnauthorizedTTL: '0s' } },
  containerRuntimeEndpoint: '',
  cpuManagerReconcilePeriod: '0s',
  crashLoopBackOff: {},
  evictionPressureTransitionPeriod: '0s',
  fileCheckFrequency: '0s',
  healthzBindAddress: '127.0.0.1',
  healthzPort: 10248,
  httpCheckFrequency: '0s',
  imageMaximumGCAge: '0s',
  imageMinimumGCAge: '0s',
  logging,
  memorySwap: {},
  nodeStatusReportFrequency: '0s',
  nodeStatusUpdateFrequency: '0s',
  rotateCertificates: true,
  runtimeRequestTimeout: '0s',
  shutdownGracePeriod: '0s',
  shutdownGracePeriodCriticalPods: '0s',
  staticPodPath: '/etc/kubernetes/manifests',
  streamingConnectionIdleTimeout: '0s',
  syncFrequency: '0s',
  volumeStatsAggPeriod: '0s',
};

/** Without the mode: trivet's default is another one. */
const kubeProxyDefaults: JsonObject = {
  bindAddress: '0.0.0.0',
  bindAddressHardFail: false,
  clientConnection: {
    acceptContentTypes: '',
    burst: 0,
    contentType: '',
    kubeconfig: '/var/lib/kube-proxy/kubeconfig.conf',
    qps: 0,
  },
  configSyncPeriod: '0s',
  conntrack: {
    maxPerCore: null,
    min: null,
    tcpBeLiberal: false,
    tcpCloseWaitTimeout: null,
    tcpEstablishedTimeout: null,
    udpStreamTimeout: '0s',
    udpTimeout: '0s',
  },
  detectLocal: { bridgeInterface: '', interfaceNamePrefix: '' },
  detectLocalMode: '',
  enableProfiling: false,
  healthzBindAddress: '',
  hostnameOverride: '',
  iptables: { localhostNodePorts: null, masqueradeAll: false, masqueradeBit: null, minSyncPeriod: '0s', syncPeriod: '0s' },
  ipvs: {
    excludeCIDRs: null,
    minSyncPeriod: '0s',
    scheduler: '',
    strictARP: false,
    syncPeriod: '0s',
    tcpFinTimeout: '0s',
    tcpTimeout: '0s',
    udpTimeout: '0s',
  },
  logging,
  metricsBindAddress: '',
  nftables: { masqueradeAll: false, masqueradeBit: null, minSyncPeriod: '0s', syncPeriod: '0s' },
  nodePortAddresses: null,
  oomScoreAdj: null,
  portRange: '',
  showHiddenMetricsForVersion: '',
  winkernel: { enableDSR: false, forwardHealthCheckVip: false, networkName: '', rootHnsEndpointName: '', sourceVip: '' },
};
