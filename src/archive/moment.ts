/** Times as users type and read them. A parser that guesses, such as chrono, takes China's CST for Chicago's and month 13 for a day. */

import { Failure } from '../model/failure.ts';

const units: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** 2026-12-18T16:50:03Z */
export function utc(milliseconds: number): string {
  return new Date(milliseconds).toISOString().replace(/\.\d+/, '');
}

/** Returns milliseconds since 1970, and calls `assumed` unless the text begins with a date and has a zone. Throws USAGE. */
export function parseMoment(given: string, now: number, assumed: (text: string) => void): number {
  const typed = given.normalize('NFKC').trim();
  const [, word, rest = typed] = /^(yesterday|today|昨天|今天),? *(?:at )?(.*)$/i.exec(typed) ?? [];
  const text = usualForm(rest, now);
  const refused = (why: string) =>
    new Failure('USAGE', `${JSON.stringify(given)} ${why}`, {
      remedy: 'write 2026-12-18T14:03:00+08:00, "2026-12-18 14:03", 14:03, or 90m for 90 minutes ago',
    });
  if (word === undefined && /^-?(\d{1,6}[smhd]){1,4}( ago)?$/.test(text)) {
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
  if (Number.isNaN(today) || (date !== undefined && (word !== undefined || !utc(Date.parse(date)).startsWith(date))))
    throw refused('is not a time');
  const isYesterday = word === undefined ? date === undefined && today > now : /^[y昨]/i.test(word);
  const at = isYesterday ? on(utc(now - offset - 86_400_000)) : today;
  const where = zone === '' ? `, in the zone of this computer (${Intl.DateTimeFormat().resolvedOptions().timeZone}),` : '';
  if (zone === '' || date === undefined || !/^\d{4}/.test(typed)) assumed(`${given}${where} is ${utc(at)}`);
  return at;
}

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const chineseUnits: Readonly<Record<string, string>> = { 秒: 's', 分钟: 'm', 小时: 'h', 天: 'd', 前: '' };

/** Times as people say them, and as date, journalctl, kubectl and Go print them. 01/02 and the names of other zones than this computer's are ambiguous, and stay. */
function usualForm(text: string, now: number): string {
  const date = (year: string | number, month: string | number, day: string): string =>
    `${year}-${String(month).padStart(2, '0')}-${day.padStart(2, '0')} `;
  const named = (name: string, day: string, year: string | undefined): string => {
    const [month, thisYear] = [months.indexOf(name.toLowerCase()), new Date(now).getFullYear()];
    return date(year ?? thisYear - Number(new Date(thisYear, month, Number(day)).getTime() > now), month + 1, day);
  };
  // Such as China Standard Time. Europe leaves the Standard out.
  const words = /\((.*)\)/.exec(new Date(now).toString())?.[1] ?? '';
  const ownZone = [words, words.replace('Standard', '')].map((name) => name.replaceAll(/[^A-Z]/g, ''));
  return text
    .replace(/(?<=:\d\d) ([A-Z]{3,4})(?=$| \d{4}$)/, (all, zone) => (zone !== 'GMT' && ownZone.includes(zone) ? '' : all))
    .replace(/^@(\d{1,10}(\.\d+)?)$/, (_, seconds) => new Date(seconds * 1000).toISOString())
    .replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z')
    .replaceAll(/ *(秒|分钟|小时|天|前) */g, (_, unit) => chineseUnits[unit] ?? '')
    .replaceAll(/(?<=\d) *(sec|second|min|minute|hr|hour|day)s?(?![a-z])(?: +(?=\d))?/gi, (_, unit) => unit[0].toLowerCase())
    .replace(/^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? +(?=\d{4}-|\d\d? [a-z]{3}|[a-z]{3} )/i, '')
    .replace(/^(\d{4})[/年] ?(\d\d?)[/月] ?(\d\d?)(?:日 ?(?:星期. )?| )/, (_, year, month, day) => date(year, month, day))
    .replace(/^([a-z]{3} +\d\d?) (.*) (\d{4})$/i, '$1 $3 $2')
    .replace(/^(\d\d?) ([a-z]{3})[a-z]* (?:(\d{4}) )?/i, (_, day, month, year) => named(month, day, year))
    .replace(/^([a-z]{3})[a-z]* +(\d\d?),? (?:(\d{4}) )?/i, (_, month, day, year) => named(month, day, year))
    .replace(
      /(?<![\d:])(1[0-2]|0?[1-9])(:[\d:]+)? ?([ap])m\b/i,
      (_, hour, minutes, half) => `${(hour % 12) + (/p/i.test(half) ? 12 : 0)}${minutes ?? ':00'}`,
    )
    .replace(/([+-]\d{4}) [A-Z]{3,5}$/, '$1')
    .replace(/(?:GMT|UTC)([+-])(\d\d?)$/, (_, sign, hours) => `${sign}${hours.padStart(2, '0')}`)
    .replace(/GMT$/, 'UTC');
}
