import { redactValue } from '../secrets/redact-value.ts';
import { canonical } from '../values/canonical.ts';

/** Formats a value on one line, as short as possible. Strings are quoted only where necessary. */
export function formatCompact(value: unknown): string {
  if (typeof value === 'string') return /^[^\s{}[\],:"]+$/.test(value) ? value : JSON.stringify(value);
  return canonical(value).replaceAll(/"([A-Za-z_][\w.@-]*)"/g, '$1');
}

/**
 * Formats an event or a message on one line: its type and its fields,
 * without secrets and without `from` and `at`, which the host adds.
 */
export function describeEvent(event: object): string {
  const shown = redactValue(event);
  const { type, from: _, at: __, ...fields } = shown as { type?: unknown; from?: unknown; at?: unknown };
  const name = typeof type === 'string' ? type : 'something';
  return Object.keys(fields).length > 0 ? `${name}${formatCompact(fields)}` : name;
}

/** Formats a state value on one line: `leading.waiting`. Parallel regions are separated by `&`. */
export function describeState(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const regions = Object.entries(value).map(([key, inner]) => {
    const below = describeState(inner);
    return below === '' ? key : `${key}.${below}`;
  });
  return regions.join(' & ');
}

/** Shortens a text to at most `most` characters; a shortened text ends in `…`. */
export const truncateText = (text: string, most: number): string =>
  text.length <= most ? text : most < 1 ? '' : `${text.slice(0, most - 1)}…`;

/** As `toLocaleString('en')`, whose first call in a process takes 20 ms to load the data of locales. */
export const withCommas = (value: number): string =>
  Number.isSafeInteger(value) ? String(value).replaceAll(/\B(?=(\d{3})+$)/g, ',') : value.toLocaleString('en');
