import type { TracePosition } from '@synod/inspector/internal/export';
import { InvalidArgumentError } from 'commander';

export interface ExportOptions {
  readonly export: string;
  readonly out?: string;
  readonly actor?: readonly string[];
  readonly node?: readonly string[];
  readonly role?: string;
  /** For a page: the module of the run's protocol, if the protocol is not built in. */
  readonly module?: string;
  readonly by?: 'actor' | 'node';
  readonly axis?: 'time' | 'busy' | 'order';
  readonly theme?: 'light' | 'dark';
  readonly detail?: 'full' | 'overview';
  readonly from?: TracePosition;
  readonly to?: TracePosition;
  /** Milliseconds since 1970. */
  readonly epoch?: number;
  readonly json?: boolean;
}

/** Parses a position in a run, for commander: `120` is a record number, `1.5s` and `1500ms` are times. */
export function parseRunPosition(text: string): TracePosition {
  if (/^\d{1,15}$/.test(text)) return { record: Number(text) };
  const [, number, unit] = /^(\d{1,12}(?:\.\d{1,6})?)(ms|s)$/.exec(text) ?? [];
  if (number === undefined)
    throw new InvalidArgumentError('Expected a record number such as 120, or a time such as 1500ms or 1.5s.');
  return { ms: Number(number) * (unit === 's' ? 1_000 : 1) };
}

/** Parses a date and time, for commander. Returns milliseconds since 1970. */
export function parseDate(text: string): number {
  const ms = Date.parse(text);
  if (Number.isFinite(ms) && ms >= 0) return ms;
  throw new InvalidArgumentError('Expected a date after 1970, such as 2026-01-31T12:00:00Z.');
}
