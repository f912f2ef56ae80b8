import type { DiagramRow } from './rows.ts';

export interface VisibleRowsOptions {
  /** Maximum number of rows: the last ones, or with `around` the closest ones. Default: all; with `around`: 40. */
  readonly last?: number;
  /** Shows the rows around this trace time, in milliseconds. */
  readonly around?: number;
}

const AROUND = 40;

/** The ascending indexes of a long diagram's visible rows. The times in `moments` get equal shares of them. */
export function visibleRows(
  rows: readonly DiagramRow[],
  { last, around }: VisibleRowsOptions,
  moments: readonly number[],
): readonly number[] {
  const size = last ?? (around === undefined ? rows.length : AROUND);
  const times = [...new Set(size < rows.length ? moments : []), around ?? Number.POSITIVE_INFINITY].slice(-size);
  const share = Math.min(rows.length, Math.floor(size / times.length));
  const indexes = times.flatMap((time) => {
    const centre = rows.findIndex(({ at }) => at >= time);
    const from = Math.min(centre < 0 ? rows.length : Math.max(0, centre - Math.floor(share / 2)), rows.length - share);
    return Array.from({ length: share }, (_, offset) => from + offset);
  });
  return [...new Set(indexes)].sort((a, b) => a - b);
}

/** Removes the send row of a message that arrives in the next row, since the arrow shows both. */
export function withoutRedundantSendRows(rows: readonly DiagramRow[]): readonly DiagramRow[] {
  return rows.filter((row, index) => {
    const next = rows[index + 1];
    const isPlain =
      row.kind === 'sent' &&
      row.to.length === 1 &&
      next?.kind === 'arrow' &&
      next.id === row.to[0]?.id &&
      next.at - row.at <= 1;
    return !isPlain;
  });
}

/** Numbers the messages whose send and arrival are both visible, so that the reader can match them. */
export function withMessageNumbers(rows: readonly DiagramRow[]): readonly DiagramRow[] {
  const arrived = new Set(rows.map((row) => (row.kind === 'arrow' ? row.id : undefined)));
  const tags = new Map<string | undefined, number>();
  for (const row of rows)
    if (row.kind === 'sent') for (const { id } of row.to) if (arrived.has(id)) tags.set(id, tags.size + 1);
  const tagged = <T extends { readonly id?: string }>(each: T): T => {
    const tag = tags.get(each.id);
    return tag === undefined ? each : { ...each, tag };
  };
  return rows.map((row) => {
    if (row.kind === 'arrow') return tagged(row);
    return row.kind === 'sent' ? { ...row, to: row.to.map(tagged) } : row;
  });
}
