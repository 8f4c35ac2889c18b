import { expect, test } from 'vitest';
import { ingress } from './ingress.ts';

test.each([
  ['install', ['CustomResourceDefinition', 'GatewayClass', 'Gateway']],
  ['existing', ['GatewayClass', 'Gateway']],
  ['none', []],
])('gatewayApi: %s brings %j', (gatewayApi, kinds) => {
  const { gateway } = Object(ingress).parameters({ name: 'ingress', gatewayApi });
  expect([...new Set(gateway.map(({ kind }: { kind: string }) => kind))]).toEqual(kinds);
});
