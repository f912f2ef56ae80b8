import type { Operation } from '@synod/checker/history';
import type { StoreRequest } from '@synod/machines/internal/store-comparison';

const requestOf = ({ input }: Operation) => input as StoreRequest;
const isAnswered = ({ outcome }: Operation) => outcome === 'returned';
const endOf = ({ returnedAt }: Operation) => returnedAt ?? Number.POSITIVE_INFINITY;
const ofType = (type: StoreRequest['type'], all: readonly Operation[]) =>
  all.filter((each) => requestOf(each).type === type);

/** A figure of reads and of writes; null if there were none. */
export type ByType = Readonly<Record<'reads' | 'writes', number | null>>;

function meanByType(operations: readonly Operation[], measure: (operation: Operation) => number): ByType {
  const mean = (some: readonly Operation[]) =>
    some.length === 0 ? null : some.reduce((sum, each) => sum + measure(each), 0) / some.length;
  return { reads: mean(ofType('Read', operations)), writes: mean(ofType('Write', operations)) };
}

export const answeredPercent = (operations: readonly Operation[]): ByType =>
  meanByType(operations, (each) => (isAnswered(each) ? 100 : 0));

export const meanLatencyMs = (operations: readonly Operation[]): ByType =>
  meanByType(operations.filter(isAnswered), (each) => endOf(each) - each.invokedAt);

/** The share of reads whose value had been overwritten: a later write had returned before the read began. */
export function stalePercent(histories: readonly (readonly Operation[])[]): number {
  const areStale = histories.flatMap((history) => {
    const writes = ofType('Write', history).filter(isAnswered);
    const writtenAt = new Map(writes.map((write) => [write.output, endOf(write)])).set(null, Number.NEGATIVE_INFINITY);
    return ofType('Read', history)
      .filter(isAnswered)
      .map((read) => {
        const since = writtenAt.get(read.output) ?? Number.POSITIVE_INFINITY;
        return writes.some(
          (write) =>
            requestOf(write).key === requestOf(read).key && write.invokedAt > since && endOf(write) < read.invokedAt,
        );
      });
  });
  return (100 * areStale.filter(Boolean).length) / Math.max(1, areStale.length);
}

export const formatFigure = (figure: number | null, unit: string, digits = 0): string =>
  figure === null ? '–' : `${figure.toFixed(digits)} ${unit}`;
