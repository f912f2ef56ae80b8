import { checkRedact, SecretPolicy } from '@synod/protocol/internal/secrets';
import { formatCompact } from '@synod/protocol/internal/trace';
import { escapeLine } from '@synod/protocol/internal/values';
import { usageError } from '@synod/terminal/options';
import { formatCount, formatTable, paint } from '@synod/terminal/output';
import { writeErr } from '@synod/terminal/stdout';

/** The default length of a list at a terminal. */
export const TERMINAL_LIMIT = 100;

export const entitiesText = (count: number): string => `${formatCount(count)} ${count === 1 ? 'entity' : 'entities'}`;

export const timeText = (time: number | undefined): string =>
  new Date(time ?? Number.NaN).toJSON()?.replace(/\.\d+Z$/, 'Z') ?? '-';

const UNITS = [
  ['d', 86_400],
  ['h', 3_600],
  ['min', 60],
] as const;

/** The time that has passed since `time`, in the largest unit of which it has at least two. */
export function ageText(time: number): string {
  const seconds = Math.max(0, Date.now() - time) / 1_000;
  const [unit, size] = UNITS.find(([, each]) => seconds >= 2 * each) ?? ['s', 1];
  return `${formatCount(Math.floor(seconds / size))} ${unit}`;
}

export const fieldsText = (fields: object): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}=${formatCompact(value)}`)
    .join(' ');

export const tableText = (rows: readonly (readonly string[])[]): string => formatTable(rows, () => undefined);

/** @throws SynodError `USAGE` for a malformed value of `--redact`. */
export function checkRedactFlag({ redact = [] }: { readonly redact?: readonly string[] }): void {
  try {
    checkRedact(redact);
  } catch (error) {
    throw usageError((error as Error).message);
  }
}

/** Unlike a remark, a warning also appears with `--json`. */
export function printWarning({ json }: { readonly json?: boolean }, text: string, id?: string): void {
  const warning = SecretPolicy.of().text(text);
  const line = escapeLine(id === undefined ? warning : `${id}: ${warning}`);
  writeErr(`${json ? JSON.stringify({ warning, id }) : `${paint('yellow', 'warning')} ${line}`}\n`);
}
