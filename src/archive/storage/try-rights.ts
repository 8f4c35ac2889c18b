/** Tries all that the recorder must do in a storage. rclone reports a file that it may not read as missing, and its deletion as a success. */

import { buffer } from 'node:stream/consumers';
import { Failure, messageOf } from '../../model/failure.ts';
import type { Store } from './rclone.ts';

/** `name`: differs between the hosts that share the storage. Throws STORAGE. */
export async function tryRights(store: Store, name: string): Promise<void> {
  const path = `recent/check-${name}`;
  const lacking = (verb: string) => (cause: unknown) => {
    const message = `trivet can write to ${store.url}, but not ${verb} there, so old files would pile up; give its account that right`;
    throw new Failure('STORAGE', `${message} (${messageOf(cause)})`, { cause });
  };
  await store.put(path, 1, [Buffer.of(10)]);
  await store.list('backups').catch(lacking('list'));
  await store.get(path).then(buffer).catch(lacking('read'));
  await store.remove(path).catch(lacking('delete'));
}
