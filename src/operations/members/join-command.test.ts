import { expect, test } from 'vitest';
import { caCertificate } from '../../../test/fake-host/fake-cluster.ts';
import { caHash, joinCommand } from './join-command.ts';

test('joinCommand: a command that kubeadm accepts, for both roles', () => {
  const input = { server: 'apiserver.cluster.local:6443', token: 'abcdef.0123456789abcdef', caHash: 'f00', certificateKey: undefined };
  const worker = 'kubeadm join apiserver.cluster.local:6443 --token abcdef.0123456789abcdef --discovery-token-ca-cert-hash sha256:f00';
  expect(joinCommand(input)).toBe(worker);
  expect(joinCommand({ ...input, certificateKey: 'c0ffee' })).toBe(`${worker} --control-plane --certificate-key c0ffee`);
});

test('caHash: SHA-256 of the public key', () => {
  // openssl x509 -pubkey -noout | openssl pkey -pubin -outform der | sha256sum
  expect(caHash(caCertificate)).toBe('faf3432d29732e21df2355baabe21aab407a09fcd18c4c40ed060731c8fe6814');
});
