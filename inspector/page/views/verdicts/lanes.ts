import type { ClientOperation } from '../../../src/model/system/verdicts.ts';

// Layout of client operations: assigns them to rows and computes time windows.

/** A part of the time axis. */
export interface TimeWindow {
  readonly from: number;
  readonly to: number;
}

/** An operation on its row. */
export interface OperationBar {
  readonly operation: ClientOperation;
  /** The row number across all clients, from 0. */
  readonly row: number;
  /** The end time. An unanswered operation lasts to the end of the history. */
  readonly end: number;
}

export interface HistoryLayout {
  readonly placed: readonly OperationBar[];
  /** Each client's first row and row count. Concurrent operations need several rows. */
  readonly clients: readonly { readonly name: string; readonly row: number; readonly rows: number }[];
  readonly rows: number;
  readonly whole: TimeWindow;
}

/** Assigns operations to rows. A client gets extra rows only for overlapping operations. */
export function layoutHistory(operations: readonly ClientOperation[]): HistoryLayout {
  const times = operations.flatMap(({ invokedAt, returnedAt = invokedAt }) => [invokedAt, returnedAt]);
  const first = times.reduce((least, time) => Math.min(least, time), Number.POSITIVE_INFINITY);
  const last = times.reduce((most, time) => Math.max(most, time), Number.NEGATIVE_INFINITY);
  const whole = operations.length > 0 ? { from: first, to: Math.max(last, first + 1) } : { from: 0, to: 1 };
  const byClient = new Map<string, ClientOperation[]>();
  for (const operation of operations) {
    const own = byClient.get(operation.client);
    if (own) own.push(operation);
    else byClient.set(operation.client, [operation]);
  }
  const placed: OperationBar[] = [];
  const clients: HistoryLayout['clients'][number][] = [];
  let row = 0;
  for (const name of [...byClient.keys()].sort()) {
    const ends: number[] = [];
    for (const operation of (byClient.get(name) ?? []).toSorted((a, b) => a.invokedAt - b.invokedAt)) {
      const end = operation.returnedAt ?? whole.to;
      const free = ends.findIndex((taken) => taken <= operation.invokedAt);
      const own = free < 0 ? ends.length : free;
      ends[own] = end;
      placed.push({ operation, row: row + own, end });
    }
    clients.push({ name, row, rows: ends.length });
    row += ends.length;
  }
  return { placed, clients, rows: row, whole };
}

/** The operations that intersect a window. */
export const operationsInWindow = ({ placed }: HistoryLayout, { from, to }: TimeWindow): readonly OperationBar[] =>
  placed.filter(({ operation, end }) => operation.invokedAt <= to && end >= from);

/** Maximum number of operations in the default window. */
const AROUND = 24;

/**
 * The initial time window. It covers the operations that violate linearizability, or else those nearest to `around`.
 */
export function defaultTimeWindow({ placed, whole }: HistoryLayout, around: number | undefined): TimeWindow {
  const offending = placed.filter(({ operation: { offends, stuck } }) => offends || stuck);
  if (offending.length > 0) return padded(offending, whole);
  if (placed.length <= AROUND) return padded(placed, whole);
  const moment = around ?? whole.to;
  const near = placed.toSorted((a, b) => distance(a, moment) - distance(b, moment)).slice(0, AROUND);
  return padded(near, whole);
}

/** Scales a window by `factor` around the fraction `about` of its length, staying within `whole`. */
export function zoomTimeWindow({ from, to }: TimeWindow, factor: number, about: number, whole: TimeWindow): TimeWindow {
  const length = Math.min((to - from) * factor, (whole.to - whole.from) * 1.1);
  const pivot = from + (to - from) * about;
  return kept({ from: pivot - length * about, to: pivot + length * (1 - about) }, whole);
}

/** Shifts a window by a fraction of its length. */
export const panTimeWindow = ({ from, to }: TimeWindow, part: number, whole: TimeWindow): TimeWindow =>
  kept({ from: from + (to - from) * part, to: to + (to - from) * part }, whole);

function kept({ from, to }: TimeWindow, whole: TimeWindow): TimeWindow {
  const margin = (whole.to - whole.from) * 0.05;
  const length = to - from;
  const start = Math.max(whole.from - margin, Math.min(from, whole.to + margin - length));
  return { from: start, to: start + length };
}

function padded(shown: readonly OperationBar[], whole: TimeWindow): TimeWindow {
  const from = Math.min(...shown.map(({ operation }) => operation.invokedAt));
  const to = Math.max(...shown.map(({ operation }) => operation.returnedAt ?? operation.invokedAt));
  const margin = Math.max((to - from) * 0.08, (whole.to - whole.from) * 0.002);
  return { from: from - margin, to: to + margin };
}

const distance = ({ operation, end }: OperationBar, moment: number): number =>
  moment < operation.invokedAt ? operation.invokedAt - moment : Math.max(0, moment - end);

/** About `count` round values for axis ticks. */
export function timeWindowTicks({ from, to }: TimeWindow, count: number): readonly number[] {
  const rough = (to - from) / count;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5, 10].find((times) => times * power >= rough) ?? 10);
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.max(0, Math.floor(to / step) - first + 1) }, (_, index) => (first + index) * step);
}
