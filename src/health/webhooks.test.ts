import { expect, test } from 'vitest';
import { bind, clusterFile, specOf } from '../../test/fake-host/rehearsal.ts';
import { webhooks } from './webhooks.ts';

const cluster = bind(specOf(clusterFile({ masters: 3, workers: 0 })), undefined);
const refusal = (write: number, name: string) =>
  `${write}:{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"Internal error occurred: failed calling webhook \\"${name}\\": failed to call webhook: Post \\"https://down.default.svc:443/?timeout=10s\\": service \\"down\\" not found","code":500}\n`;
const run = (outputs: Readonly<Record<string, string>>) =>
  webhooks.run({
    cluster,
    hosts: cluster.hosts,
    read: async ({ name }, fact) => fact.parse({ code: 0, stdout: outputs[name] ?? '', stderr: '' }),
  });

test("webhooks: one that blocks the cluster's own writes, or users' pods, is an error", async () => {
  expect(
    await run({ m2: `answered\n${refusal(4, 'a.example.org')}${refusal(5, 'a.example.org')}${refusal(6, 'b.example.org')}` }),
  ).toMatchObject([
    { severity: 'error', message: expect.stringMatching(/a.example.org .* ConfigMaps in kube-system, Secrets in kube-system$/) },
    { severity: 'error', message: expect.stringMatching(/b.example.org .* pods in default$/) },
  ]);
});

test('webhooks: names the apiserver that cannot reach one, unless none can', async () => {
  const m3 = `answered\n${refusal(0, 'a.example.org')}`;
  expect((await run({ m2: 'answered\n', m3 })).map(({ host }) => host)).toEqual(['m3']);
  expect((await run({ m2: m3, m3 })).map(({ host }) => host)).toEqual([undefined]);
});
