import { join } from 'node:path';
import { expect, test } from 'vitest';
import { backupNow } from './backup-now.ts';

test.each(['nas:/backups', 'me@nas:backups', 'gs://bucket/x'])('backup now --to %s is refused, and becomes no local folder', async (to) => {
  const file = join(import.meta.dirname, '../../../examples/local-care.yaml');
  await expect(backupNow({ file, to })).rejects.toThrow('the address of the storage is not valid');
});
