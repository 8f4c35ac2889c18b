import { expect, onTestFinished, test, vi } from 'vitest';
import { parseMoment, utc } from './moment.ts';

const now = Date.parse('2026-12-18T17:00:00Z');

test.each([
  ['2026-12-18T14:03:00+08:00', '2026-12-18T06:03:00Z', 0],
  ['2026-12-18 14:03 -0330', '2026-12-18T17:33:00Z', 0],
  ['20261218T140301Z', '2026-12-18T14:03:01Z', 0],
  ['2026-12-18 14:03 GMT+8', '2026-12-18T06:03:00Z', 0],
  ['0:30+08', '2026-12-18T16:30:00Z', 1],
  ['２３：５９ utc', '2026-12-17T23:59:00Z', 1],
  ['yesterday 14:03 UTC', '2026-12-17T14:03:00Z', 1],
  ['昨天 23:03+08', '2026-12-18T15:03:00Z', 1],
  ['10 minutes ago', '2026-12-18T16:50:00Z', 1],
  ['1 hour 10min', '2026-12-18T15:50:00Z', 1],
  ['10 分钟前', '2026-12-18T16:50:00Z', 1],
  ['2pm UTC', '2026-12-18T14:00:00Z', 1],
  ['12:05 AM UTC', '2026-12-18T00:05:00Z', 1],
  ['2026/12/3 14:03', utc(new Date(2026, 11, 3, 14, 3).getTime()), 1],
  ['2026-12-17 14:03:00 +0800 CST', '2026-12-17T06:03:00Z', 0],
  ['Thu, 17 Dec 2026 14:03:00 +0000', '2026-12-17T14:03:00Z', 1],
  ['Thu 2026-12-17 14:03:00 UTC', '2026-12-17T14:03:00Z', 1],
  ['Thu Dec  3 14:03:00 UTC 2026', '2026-12-03T14:03:00Z', 1],
  ['Dec 31 14:03:00', utc(new Date(2025, 11, 31, 14, 3).getTime()), 1],
  ['@1798725780', '2026-12-31T14:03:00Z', 1],
  ['1h30m ago', '2026-12-18T15:30:00Z', 1],
  ['2026-12-18 14:03', utc(new Date(2026, 11, 18, 14, 3).getTime()), 1],
])('parseMoment reads %s, and says what it assumes', (text, moment, notes) => {
  const assumed = vi.fn();
  expect(utc(parseMoment(text, now, assumed))).toBe(moment);
  expect(assumed).toHaveBeenCalledTimes(notes);
});

test.each([
  '',
  '5',
  'yesterday',
  'yesterday 5m',
  'Monday 14:03',
  '13pm',
  '01/02/2026 14:03',
  'Foo 3 14:03',
  '2 months ago',
  '500ms',
  '2026-12-18',
  '2026-02-30 10:00',
  '2026-13-01 10:00',
  '25:00',
  '14:03 XYZT',
  '14:03+99',
  '99999999999d',
])('parseMoment refuses %j', (text) => {
  expect(() => parseMoment(text, now, vi.fn())).toThrow('is not a time');
});

test("parseMoment knows the name of this computer's zone, and no other", () => {
  vi.stubEnv('TZ', 'Asia/Shanghai');
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const text of ['Thu Dec 17 14:03:00 CST 2026', '2026年 12月 17日 星期四 14:03:00 CST'])
    expect(utc(parseMoment(text, now, vi.fn()))).toBe('2026-12-17T06:03:00Z');
  expect(() => parseMoment('14:03 IST', now, vi.fn())).toThrow('is not a time');
});
