import { expect, test } from 'vitest';
import { testCluster } from '../../health/preflight/healthy-survey.ts';
import { endpointDifferences } from './file-fits.ts';

test('endpointDifferences finds the scheme, and the address, of before a move', async () => {
  const refusal = (built: object) => {
    const answers: Readonly<Record<string, object>> = {
      'cluster-traces': { hasReceipt: true, clusterName: 'test' },
      'endpoint-as-built': { certificate: { names: ['apiserver.cluster.local', '192.0.2.100', '192.0.2.101'] }, ...built },
    };
    const read = async <T>(_: unknown, { name }: { readonly name: string }): Promise<T> =>
      JSON.parse(JSON.stringify(answers[name.split(' ')[0] ?? '']));
    return endpointDifferences(testCluster, read).then(([first]) => first && `${first.host}: ${first.message}`);
  };
  const named = (address: string) => ({ named: { address, domain: 'apiserver.cluster.local' } });
  expect(await refusal({ scheme: 'vip-on-masters/none', ...named('192.0.2.100') })).toBeUndefined();
  expect(await refusal(named('192.0.2.101'))).toMatch(/^m1: its clients find .* at 192\.0\.2\.101, /);
  expect(await refusal({ scheme: 'local-care/nft' })).toMatch(/^m1: it was built with the scheme local-care\/nft/);
});
