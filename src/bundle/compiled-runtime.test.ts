import { afterEach, expect, test } from 'vitest';
import type { BuildContext } from './build-context.ts';
import { checkRuntimeTools } from './compiled-runtime.ts';

const context: BuildContext = { parts: '/nowhere', log: '/dev/null', emit: () => undefined, signal: undefined };
const path = process.env.PATH;
afterEach(() => {
  process.env.PATH = path;
});

test('checkRuntimeTools: names what is missing before anything is compiled, and the way without it', async () => {
  process.env.PATH = '/nowhere';
  await expect(checkRuntimeTools(context, 'go1.24.4 linux/amd64')).rejects.toMatchObject({
    code: 'TOOL_MISSING',
    message: expect.stringContaining('go1.24.4 linux/amd64 is too old'),
    remedy: expect.stringContaining('--no-containerd'),
  });
  await expect(checkRuntimeTools(context, 'go1.26.6 linux/amd64')).rejects.toMatchObject({
    code: 'TOOL_MISSING',
    message: expect.stringContaining('no C compiler'),
    remedy: expect.stringMatching(/^apt-get install gcc libc6-dev; .*--no-containerd$/),
  });
});
