import { shortValueText } from '../same.ts';
import { invalidMappingError, TYPE_PARSERS } from './template.ts';

/** Milliseconds per unit. */
const UNITS = new Map(Object.entries({ seconds: 1e3, milliseconds: 1, microseconds: 1e-3, nanoseconds: 1e-6 }));

/** The fields of a pattern, longer names first. */
const FIELDS = {
  YYYY: '\\d{4}',
  MMM: '[A-Za-z]{3}',
  MM: '\\d\\d?',
  DD: '\\d\\d?',
  HH: '\\d\\d?',
  mm: '\\d\\d',
  ss: '\\d\\d',
  SSS: '\\d+',
  Z: 'Z|[-+]\\d\\d:?\\d\\d',
} as const;
type Field = keyof typeof FIELDS;

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const MONTH_NAME = new RegExp(`\\b(${MONTHS.join('|')})`, 'i');
const DAY = 86_400_000;
/** A number is read as Unix time if some unit puts it between these dates. */
const EARLIEST = Date.UTC(2010, 0);
const LATEST = Date.UTC(2100, 0);

/** Reads the times of one log, in the order of its lines. */
export class TimeReader {
  /** The configured time format or, by default, the unit inferred from the first numeric timestamp. */
  format: string | undefined;
  readonly #isGiven: boolean;
  readonly #pattern: RegExp | undefined;
  #last = Number.NEGATIVE_INFINITY;

  /** @throws SynodError `MAPPING_INVALID` for a format that is neither a unit nor a pattern. */
  constructor(format: string | undefined) {
    this.format = format;
    this.#isGiven = format !== undefined;
    this.#pattern = format === undefined || UNITS.has(format) ? undefined : patternOf(format);
  }

  /** Returns milliseconds. @throws SynodError `MAPPING_INVALID`. */
  read(value: unknown): number {
    const text = String(value);
    const time = this.#pattern ? this.#byPattern(this.#pattern, text) : this.#plain(text);
    if (Number.isFinite(time)) return time;
    const what = this.#isGiven ? `does not have the timeFormat "${this.format}"` : 'is ambiguous or cannot be read';
    throw invalidMappingError(
      `the time "${shortValueText(text)}" ${what}; give a "timeFormat" such as "seconds" or "DD.MM.YYYY HH:mm:ss,SSS"`,
    );
  }

  #plain(text: string): number {
    const number = TYPE_PARSERS.number(text) as number | undefined;
    if (number !== undefined) {
      this.format ??=
        [...UNITS].find(([, ms]) => number * ms >= EARLIEST && number * ms < LATEST)?.[0] ?? 'milliseconds';
      return number * (UNITS.get(this.format) as number);
    }
    if (this.#isGiven || !isUnambiguous(text)) return Number.NaN;
    return Date.parse(text.replace(/(:\d\d),(?=\d)/, '$1.'));
  }

  #byPattern(pattern: RegExp, text: string): number {
    const fields: Partial<Record<Field, string>> | undefined = pattern.exec(text.trim())?.groups;
    if (!fields) return Number.NaN;
    const { YYYY = '2000', MMM, MM = '1', DD = '1', HH = '0', mm = '00', ss = '00', SSS = '0', Z = 'Z' } = fields;
    const two = (number: string | number): string => String(number).padStart(2, '0');
    const month = two(MMM === undefined ? MM : MONTHS.indexOf(MMM.toLowerCase()) + 1);
    const time = Date.parse(`${YYYY}-${month}-${two(DD)}T${two(HH)}:${mm}:${ss}.${SSS.padEnd(3, '0')}${Z}`);
    if (fields.DD !== undefined) return time;
    // A time of day that goes back by more than half a day belongs to the next day.
    this.#last = time + Math.max(0, Math.round((this.#last - time) / DAY)) * DAY;
    return this.#last;
  }
}

/**
 * Whether a date begins with its year, or names its month and has a year of four digits and a time of day.
 * `Date.parse` reads most other texts too, but guesses which number is the day, the month or the year.
 */
const isUnambiguous = (text: string): boolean =>
  /^\W*\d{4}([-/.])\d\d?\1\d\d?(?!\d)/.test(text) ||
  (MONTH_NAME.test(text) && /(?<![\d.:+]|:\d\d ?-|(GMT|UTC)-)\d{4}(?!\d)/.test(text) && /\d:\d\d/.test(text));

function patternOf(format: string): RegExp {
  const names = new RegExp(Object.keys(FIELDS).join('|'), 'g');
  const used: readonly string[] = format.match(names) ?? [];
  if (!used.includes('HH') || !used.includes('mm') || new Set(used).size < used.length)
    throw invalidMappingError(
      `the timeFormat "${format}" is unknown; use ${[...UNITS.keys()].join(', ')}, or a pattern with HH, mm and any of YYYY, MM, MMM, DD, ss, SSS, Z`,
    );
  const literal = format.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(/ +/g, ' +');
  return new RegExp(`^${literal.replace(names, (name) => `(?<${name}>${FIELDS[name as Field]})`)}$`);
}
