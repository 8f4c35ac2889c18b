/** Where the recorder is on a host. */

export const recorderUnit = 'trivet-recorder.service';
export const recorderDirectory = '/var/lib/trivet/recorder';
/** Its first line is `recording`, `waiting` or `copying`; each other one is a problem. */
export const recorderStatusPath = '/run/trivet-recorder/status';
