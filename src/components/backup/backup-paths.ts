/** Where backups are on control-plane nodes. Outside /var/lib/trivet, which reset deletes. */

export const backupDirectory = '/var/lib/trivet-backup';

/** One file for each backup. */
export const snapshotDirectory = `${backupDirectory}/snapshots`;

/** Ends the name of a backup's file. */
export const backupSuffix = '.tar.gz';

/** Contains the id of the last restore that replaced the data on this host. */
export const restoredMarker = `${backupDirectory}/restored`;

/** A snapshot that was recovered from a member's disk, until it is packed. */
export const recoveredSnapshot = `${backupDirectory}/recovered.db`;

/** Files of an unfinished restore. */
export const restoreDirectory = `${backupDirectory}/restore`;

/** To delete the backups. The directory itself may be a link to another disk, which is not followed. */
export const backupPaths = [snapshotDirectory, `${backupDirectory}/removed`, restoreDirectory, recoveredSnapshot, backupDirectory];

/** `20261218T165003Z`: begins the name of a backup and is the id of a restore. */
export function timeStamp(at: Date): string {
  return at.toISOString().replaceAll(/[-:]|\.\d+/g, '');
}

/** Milliseconds since 1970 of a time stamp at the start of a text; undefined if there is none. */
export function timeOf(text: string): number | undefined {
  const [, year, month, day, hour, minute, second] = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z/.exec(text) ?? [];
  return year === undefined ? undefined : Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
}
