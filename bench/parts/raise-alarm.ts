/** A shell command for a control-plane node that raises etcd's alarm NOSPACE, as a member does when it exceeds its quota. */

const pki = '/etc/kubernetes/pki/etcd';
const post = `curl -sSf --noproxy '*' --cacert ${pki}/ca.crt --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key`;
const maintenance = 'https://127.0.0.1:2379/v3/maintenance';

export const raiseAlarm = `member=$(${post} -d '{}' ${maintenance}/status | sed 's/.*"member_id": *"\\([0-9]*\\)".*/\\1/')
${post} -d '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"'$member'"}' ${maintenance}/alarm`;
