/** Fake clusters with many hosts. */

/** Three control-plane nodes, and workers with a label. The addresses are reserved for benchmarks. */
export function largeClusterFile(hosts: number): string {
  const line = (number: number) => {
    const address = `198.18.${Math.floor(number / 250)}.${(number % 250) + 1}`;
    return number <= 3
      ? `    - { name: m${number}, address: ${address}, roles: [master] }\n`
      : `    - { name: worker-${number}, address: ${address}, roles: [worker], labels: { rack: r${number % 20} } }\n`;
  };
  return `apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata: { name: large }
spec:
  controlPlaneEndpoint: { address: 198.18.0.254 }
  network: { podSubnet: 100.64.0.0/10 }
  hosts:
${Array.from({ length: hosts }, (_, index) => line(index + 1)).join('')}`;
}
