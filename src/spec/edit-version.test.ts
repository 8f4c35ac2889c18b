import { expect, test } from 'vitest';
import { withVersion } from './edit-version.ts';

test('withVersion changes the version and the bundle, and keeps comments', () => {
  const text = `spec:
  kubernetes:
    version: v1.34.4 # ours
    ignorePreflightErrors: [Mem]
  bundle: "/a/v1.34.4" # from the cache
  hosts: []
`;
  expect(withVersion(text, 'v1.35.12', '/a/v1.35.12')).toBe(
    text.replace('version: v1.34.4', 'version: v1.35.12').replace('"/a/v1.34.4"', '/a/v1.35.12'),
  );
  expect(withVersion(text, 'v1.35.12', undefined)).toContain('bundle: "/a/v1.34.4"');
  expect(withVersion(text, 'v1.34.4', '/with space')).toContain('bundle: "/with space" # from the cache');
});

test('withVersion names the version where the file had the default', () => {
  expect(withVersion('spec:\n  hosts: []\n', 'v1.35.12', '/b')).toBe(
    'spec:\n  hosts: []\n  kubernetes:\n    version: v1.35.12\n  bundle: /b\n',
  );
  expect(withVersion('spec:\n  kubernetes: { files: [] }\n  hosts: []\n', 'v1.35.12', undefined)).toBe(
    'spec:\n  kubernetes: { files: [], version: v1.35.12 }\n  hosts: []\n',
  );
  expect(withVersion('spec:\n  kubernetes:\n    # Ours.\n    files: []\n', 'v1.35.12', undefined)).toBe(
    'spec:\n  kubernetes:\n    # Ours.\n    files: []\n    version: v1.35.12\n',
  );
});

test('withVersion changes the path of a signed bundle, but leaves a pinned digest to the operator', () => {
  const text = 'spec:\n  bundle: { path: /a, publicKey: RW } # signed\n  kubernetes: { version: v1.34.4 }\n';
  expect(withVersion(text, 'v1.35.12', '/b')).toBe(text.replace('path: /a', 'path: /b').replace('v1.34.4', 'v1.35.12'));
  const pinned = text.replace('publicKey: RW', 'digest: sha256:0');
  expect(withVersion(pinned, 'v1.35.12', '/b')).toBeUndefined();
  // The same bundle has the new version, too.
  expect(withVersion(pinned, 'v1.35.12', undefined)).toBe(pinned.replace('v1.34.4', 'v1.35.12'));
});

test('withVersion gives up on a file that it cannot edit', () => {
  expect(withVersion('spec: [', 'v1.35.12', undefined)).toBeUndefined();
});
