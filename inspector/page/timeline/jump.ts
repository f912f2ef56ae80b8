import type { TraceStore } from '../../src/model/store/trace-store.ts';
import type { RecordKind } from '../../src/model/system/read.ts';

/** The options of the "Step to" menu. */
export const JUMP_TARGETS = {
  shown: 'shown event',
  change: 'state change',
  message: 'message',
  lost: 'lost message',
  failure: 'crash or restart',
  timer: 'fired timer',
  note: 'note or fault',
  alike: 'same event as selected',
} as const;
export type JumpTarget = keyof typeof JUMP_TARGETS;

const FAILURES: ReadonlySet<RecordKind> = new Set(['crash', 'restart', 'stop', 'spawn']);

/**
 * Returns a predicate for the records that match a "Step to" option. `selected` is the selected record's index. The
 * option `shown` uses the event list's filter instead.
 */
export function jumpPredicate(
  jump: Exclude<JumpTarget, 'shown'>,
  selected: number | undefined,
): (trace: TraceStore, index: number) => boolean {
  switch (jump) {
    case 'change':
      return (trace, index) => trace.kind(index) === 'transition' && trace.weight(index) === 'rare';
    case 'message':
      return (trace, index) => trace.kind(index) === 'send';
    case 'lost':
      return (trace, index) => trace.kind(index) === 'drop';
    case 'failure':
      return (trace, index) => FAILURES.has(trace.kind(index));
    case 'timer':
      return (trace, index) => trace.kind(index) === 'timer.fired';
    case 'note':
      return (trace, index) => ['note', 'fault'].includes(trace.kind(index));
    case 'alike':
      return (trace, index) =>
        selected !== undefined &&
        selected >= trace.first &&
        trace.kind(index) === trace.kind(selected) &&
        trace.label(index) === trace.label(selected);
  }
}

/** The index of the first match at or after `from`, or with `by` = -1 the last match before it. */
export function nextJumpTarget(
  trace: TraceStore,
  from: number,
  by: 1 | -1,
  isWanted: (trace: TraceStore, index: number) => boolean,
): number | undefined {
  for (let index = by > 0 ? from : from - 1; index >= trace.first && index < trace.length; index += by)
    if (isWanted(trace, index)) return index;
  return undefined;
}
