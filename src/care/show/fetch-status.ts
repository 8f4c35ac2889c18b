/** Fetches the status of the running daemon from its Unix socket. */

import { request } from 'node:http';
import { errorCode, Failure, messageOf } from '../../model/failure.ts';
import { isRecord, parseJson } from '../../model/json.ts';
import type { CareStatus } from '../status.ts';

/** Throws Failure CARE_STATUS if no daemon listens, permission is denied, or the answer is invalid. */
export async function fetchStatus(socket: string, signal: AbortSignal = AbortSignal.timeout(5000)): Promise<CareStatus> {
  const { status, text } = await get(socket, '/status', signal).catch((cause: unknown) => {
    throw unanswered(socket, cause);
  });
  if (status === 503) throw new Failure('CARE_STATUS', `trivet care is not ready yet: ${text.trim()}`, { remedy: 'retry in a second' });
  const answer = parseJson(text);
  if (status === 200 && isStatus(answer)) return answer;
  throw new Failure('CARE_STATUS', `${socket} answered ${status} without a status: it does not belong to trivet care`, {
    remedy: `find its owner: ss -lxp | grep ${socket}`,
  });
}

/** Daemons of all versions have the same fields, as they are those of the JSON output. */
function isStatus(answer: unknown): answer is CareStatus {
  return isRecord(answer) && isRecord(answer.dataplane) && Array.isArray(answer.backends);
}

const maxBytes = 4 << 20;

function get(socketPath: string, path: string, signal: AbortSignal): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const sent = request({ socketPath, path, signal, agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk) => {
        text += chunk;
        if (text.length > maxBytes) response.destroy(new Error('the answer is longer than 4 MiB'));
      });
      response.on('error', reject).on('end', () => resolve({ status: response.statusCode ?? 0, text }));
    });
    sent.on('error', reject).end();
  });
}

function unanswered(socket: string, cause: unknown): Failure {
  switch (errorCode(cause)) {
    case 'ENOENT':
      return new Failure('CARE_STATUS', `trivet care is not running: ${socket} does not exist`, {
        cause,
        remedy: 'systemctl status trivet-care; or set its socket: --socket PATH',
      });
    case 'ECONNREFUSED':
      return new Failure('CARE_STATUS', `trivet care is not running: no process listens on ${socket}`, {
        cause,
        remedy: 'see why it stopped: journalctl --unit trivet-care --lines 50',
      });
    case 'EACCES':
    case 'EPERM':
      return new Failure('CARE_STATUS', `permission denied on ${socket}: the status is for root only`, {
        cause,
        remedy: 'sudo trivet care status',
      });
    default: {
      const why = messageOf(cause);
      return new Failure('CARE_STATUS', `trivet care does not answer on ${socket}: ${why}`, {
        cause,
        remedy: 'journalctl --unit trivet-care --lines 50',
      });
    }
  }
}
