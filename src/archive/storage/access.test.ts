import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { storageAccess } from './access.ts';

const [id, secret] = ['EXAMPLEID', 'example/Secret+1'];
const env = `AWS_ACCESS_KEY_ID=${id}\nAWS_SECRET_ACCESS_KEY=${secret}\n`;
const profiles = `[default]\naws_access_key_id = OTHER\naws_secret_access_key = other\nregion = far\n\n[profile backup]\n${env}`;
const endpoint = 'https://minio.example.org:9000';
const minio = JSON.stringify({ url: 'https://console.example.org', accessKey: id, secretKey: secret });

function read(text: string, url = 's3://backups/prod') {
  const file = join(mkdtempSync(join(tmpdir(), 'trivet-access-')), 'credentials');
  writeFileSync(file, text, { mode: 0o600 });
  return storageAccess(url, file);
}

test.each([
  ['comments', env.replaceAll('\n', ' #rotated in May\r\n'), { provider: 'AWS' }],
  ['a download of AWS', `\ufeffAccess key ID,Secret access key\r\n${id},${secret}\r\n`, {}],
  ['a download of Alibaba', `"AccessKey ID","AccessKey Secret"\n"${id}","${secret}"`, {}],
  ['a CSV with a comma in a field', `Password,Access key ID,Secret access key\n"a,b",${id},${secret}`, {}],
  ['PowerShell', `$Env:AWS_ACCESS_KEY_ID="${id}"\n$Env:AWS_SECRET_ACCESS_KEY="${secret}"`, {}],
  ['exports', `${env}export AWS_ENDPOINT_URL="${endpoint}"\nAWS_DEFAULT_REGION=garage\nAWS_REGION=garage`, { endpoint, region: 'garage' }],
  [
    'rclone.conf',
    `[minio]\nprovider = Minio\naccess_key_id = ${id}\nsecret_access_key = ${secret}\nendpoint = ${endpoint}`,
    { endpoint, provider: 'Minio' },
  ],
  ['.s3cfg', `[default]\naccess_key = ${id}\naccess_token =\nsecret_key = ${secret}\nhost_base = minio.example.org:9000`, { endpoint }],
  ['a Secret', `kind: Secret\ndata:\n  AWS_ACCESS_KEY_ID: ${btoa(id)}\n  AWS_SECRET_ACCESS_KEY: ${btoa(`${secret}\n`)}`, {}],
  ['a file in a Secret', `kind: Secret\ndata: {cloud: ${btoa(`[default]\n${env}`)}}`, {}],
])('storageAccess reads %s', async (_, text, more) => {
  expect((await read(text)).settings).toMatchObject({ access_key_id: id, secret_access_key: secret, ...more });
});

test.each([
  ['s3://backups/prod?profile=backup', profiles, { access_key_id: id }],
  [`s3://backups/prod?endpoint=${endpoint}`, minio, { endpoint }],
  [`s3://backups/prod?endpoint=${endpoint}`, `${env}AWS_ENDPOINT_URL=https://other.example.org`, { endpoint }],
  ['s3://backups/prod?endpoint=https://oss-cn-hangzhou.aliyuncs.com', env, { provider: 'Alibaba' }],
  ['s3://backups/prod?endpoint=https://cos.ap-beijing.myqcloud.com/', env, { provider: 'TencentCOS' }],
  ['s3://backups.s3.eu-west-1.amazonaws.com/prod', env, { provider: 'AWS', region: 'eu-west-1' }],
  ['s3://s3.amazonaws.com/backups/prod', env, { provider: 'AWS' }],
])('storageAccess understands %s', async (url, text, settings) => {
  expect(await read(text, url)).toMatchObject({ path: 'backups/prod', settings });
});

test('storageAccess keeps a bucket of AWS with dots, and a secret with $ or #', async () => {
  const found = await read('AWS_ACCESS_KEY_ID=AKIAEXAMPLE\nAWS_SECRET_ACCESS_KEY=pa$$word#1', 's3://backups.example.org/prod');
  expect(found).toMatchObject({ path: 'backups.example.org/prod', settings: { secret_access_key: 'pa$$word#1' } });
});

test.each([
  [`${env}aws_session_token = token`, undefined, 'expire'],
  [env.replace(id, '$MINIO_USER'), undefined, 'the value of AWS_ACCESS_KEY_ID itself'],
  [env.replace(secret, '"$(pass show s3)"'), undefined, 'runs no shell'],
  [profiles, undefined, '?profile=NAME; it has default, backup'],
  [minio, undefined, 'add the address of its S3 API'],
  [minio.slice(0, -5), undefined, 'it may be cut off'],
  [env.replace(id, ''), undefined, 'a value for AWS_ACCESS_KEY_ID'],
  [env, 's3://minio.example.org/backups', 's3://backups?endpoint=https://minio.example.org'],
  [env, 's3://minio.example.org:9000/backups', `s3://backups?endpoint=${endpoint}`],
  [env, 's3://backups?endpoint=minio.example.org:9000', `s3://backups?endpoint=${endpoint}`],
  [env, 'anna@nas:/srv/backups', 'sftp://anna@nas/srv/backups'],
  [env, 'anna@nas:backups', 'sftp://anna@nas/~/backups'],
])('storageAccess refuses case %#, and says what to write', async (text, url, advice) => {
  const { message, remedy } = await read(text, url).then(
    () => expect.unreachable(),
    (error) => error,
  );
  expect(`${message} ${remedy}`).toContain(advice);
  expect(`${message} ${remedy}`).not.toContain(secret);
});
