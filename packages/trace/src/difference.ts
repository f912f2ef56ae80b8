import { encodeTrace, type TraceRecord } from '@synod/protocol';
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { formatCompact, plainJson, truncateText } from '@synod/protocol/internal/trace';

/** The first difference between two traces. */
export interface TraceDifference {
  /** Index of the first record that differs, from 0. */
  readonly index: number;
  /** The two records as lines of JSON. Absent if the trace ends before this index. */
  readonly recorded?: string;
  readonly replayed?: string;
  /** One sentence that describes the step and the difference. */
  readonly message: string;
}

/**
 * Strips the fields that can change while a machine's behaviour stays the same: charts, guard names and action names.
 * A fault record keeps only whether the fault begins or ends.
 */
export function behaviourOf(record: TraceRecord): TraceRecord {
  if (record.type === 'fault') {
    const { seq, at, node, clock, type, phase } = record;
    return { seq, at, node, clock, type, phase } as TraceRecord;
  }
  const { chart: _, guards: __, actions: ___, ...behaviour } = record as TraceRecord & Partial<Record<string, unknown>>;
  return behaviour as TraceRecord;
}

/** Finds the first record that is not identical in both traces; undefined if there is none. */
export function firstDifference(
  recorded: readonly TraceRecord[],
  replayed: readonly TraceRecord[],
): TraceDifference | undefined {
  for (let index = 0; index < Math.max(recorded.length, replayed.length); index++) {
    const before = recorded[index];
    const now = replayed[index];
    const old = before && encodeTrace(before);
    const fresh = now && encodeTrace(now);
    if (old === fresh || (before && now && differsByHiddenState(before, now))) continue;
    return {
      index,
      ...(old !== undefined && { recorded: old }),
      ...(fresh !== undefined && { replayed: fresh }),
      message: describeDifference(index, before, now),
    };
  }
  return undefined;
}

/** Traces of 0.3.0 and earlier hide the children of a state with a name such as `password`. */
function differsByHiddenState(before: TraceRecord, now: TraceRecord): boolean {
  if (!('state' in before && 'state' in now && JSON.stringify(before.state).includes(SECRET_PLACEHOLDER))) return false;
  const [old, fresh] = [before, now].map((each) =>
    encodeTrace({ ...each, state: plainJson(each.state, {}) as string }),
  );
  return old === fresh;
}

function describeDifference(index: number, before: TraceRecord | undefined, now: TraceRecord | undefined): string {
  if (!before) return `Only the replayed trace goes on with step ${index}, ${name(now)}.`;
  if (!now) return `The replayed trace ends before step ${index}, ${name(before)}.`;
  const old = before as unknown as Record<string, unknown>;
  const fresh = now as unknown as Record<string, unknown>;
  const others = Object.keys({ ...before, ...now }).filter((each) => each !== 'clock' && each !== 'seq');
  // Compare the type first and the vector clock last, because any difference changes the clock.
  const telling = ['type', 'node', 'at', ...others, 'clock', 'seq'];
  const field = telling.find((each) => formatCompact(old?.[each]) !== formatCompact(fresh?.[each]));
  if (field === undefined) return `Step ${index}, ${name(before)}, has its fields in another order.`;
  const [was, is] = [old?.[field], fresh?.[field]].map((value) =>
    value === undefined ? 'nothing' : truncateText(formatCompact(value), 120),
  );
  return `Step ${index}, ${name(before)}, differs in "${field}": recorded ${was}, replayed ${is}.`;
}

function name(record: TraceRecord | undefined): string {
  if (!record) return 'nothing';
  const who = 'actor' in record && record.actor !== undefined ? record.actor : record.node;
  return `"${record.type}" of ${who} at ${record.at} ms`;
}
