/** A list from a trace. `hidden` is the number of leading items that were truncated. */
export interface TruncatedList {
  readonly hidden: number;
  readonly items: readonly unknown[];
}

/** Reads a list whose first item may be a truncation marker. Undefined if the value is not an array. */
export function readTraceList(value: unknown): TruncatedList | undefined {
  if (!Array.isArray(value)) return undefined;
  const [first] = value as unknown[];
  const hidden = typeof first === 'string' ? first.match(/^… (\d{1,15}) more$/)?.[1] : undefined;
  return hidden === undefined ? { hidden: 0, items: value } : { hidden: Number(hidden), items: value.slice(1) };
}

/** The strings in a possibly truncated list. */
export const stringsOf = (value: unknown): readonly string[] =>
  (readTraceList(value)?.items ?? []).filter((item) => typeof item === 'string');

export const isRecordObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
