import { stat } from 'node:fs/promises';

/** Follows symbolic links. Returns false for a path that cannot be accessed. */
export function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
