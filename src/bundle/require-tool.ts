import { runLocal } from '../local/run-local.ts';
import { Failure } from '../model/failure.ts';

/** Throws TOOL_MISSING unless the program is installed on this computer. `purpose`: what it is needed for, as in "to push images". */
export async function requireTool(
  name: string,
  purpose: string,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<void> {
  if (await hasTool(name, signal)) return;
  throw new Failure('TOOL_MISSING', `${name} is not installed on this computer, and is needed ${purpose}`, {
    remedy: `${process.platform === 'darwin' ? 'brew' : 'apt-get'} install ${name}`,
  });
}

export function hasTool(name: string, signal?: AbortSignal): Promise<boolean> {
  return runLocal([name, '--version'], { ...(signal && { signal }) }).then(
    () => true,
    (cause: unknown) => (cause instanceof Failure && cause.code === 'TOOL_MISSING' ? false : Promise.reject(cause)),
  );
}
