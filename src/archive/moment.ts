/** Times as users type and read them. */

import { Failure } from '../model/failure.ts';

const units: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** 2026-12-18T16:50:03Z */
export function utc(milliseconds: number): string {
  return new Date(milliseconds).toISOString().replace(/\.\d+/, '');
}

/** Returns milliseconds since 1970, and calls `assumed` unless the text has a date and a zone. Throws USAGE. */
export function parseMoment(given: string, now: number, assumed: (text: string) => void): number {
  const text = given
    .normalize('NFKC')
    .trim()
    .replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z');
  const refused = (why: string) =>
    new Failure('USAGE', `${JSON.stringify(given)} ${why}`, {
      remedy: 'write 2026-12-18T14:03:00+08:00, "2026-12-18 14:03", 14:03, or 90m for 90 minutes ago',
    });
  if (/^-?(\d{1,6}[smhd]){1,4}( ago)?$/.test(text)) {
    const at = [...text.matchAll(/(\d+)(\w)/g)].reduce((left, [, count, unit = '']) => left - Number(count) * (units[unit] ?? 0), now);
    assumed(`${given} is ${utc(at)}`);
    return at;
  }
  const [, date, hour = '', minute, second = ':00', named] =
    /^(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d?)(:\d\d)(:\d\d(?:\.\d+)?)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/i.exec(text) ?? [];
  const zone = named?.replace(/^[a-z]+$/i, 'Z').replace(/^(.\d\d)$/, '$1:00') ?? '';
  const offset = zone === '' ? new Date(now).getTimezoneOffset() * 60_000 : Date.parse(`1970-01-01T00:00${zone}`) || 0;
  const on = (day: string) => Date.parse(`${day.slice(0, 10)}T${hour.padStart(2, '0')}${minute}${second}${zone}`);
  const today = on(date ?? utc(now - offset));
  // Date.parse takes 30 February for a day in March.
  if (Number.isNaN(today) || (date !== undefined && !utc(Date.parse(date)).startsWith(date))) throw refused('is not a time');
  const at = date === undefined && today > now ? on(utc(now - offset - 86_400_000)) : today;
  const where = zone === '' ? `, in the zone of this computer (${Intl.DateTimeFormat().resolvedOptions().timeZone}),` : '';
  if (zone === '' || date === undefined) assumed(`${given}${where} is ${utc(at)}`);
  return at;
}
