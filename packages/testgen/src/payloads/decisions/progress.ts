import { isPlainObject } from '@synod/protocol/internal/values';
import type { DecisionCall } from '@synod/statechart/internal';
import { encodeFieldPath } from '../../code/term.ts';
import { traceDecision } from './trace.ts';

/** How close one call of a guard is to a wanted outcome. */
export interface GuardProgress {
  readonly isOpen: boolean;
  /** The parts of the context that the guard has read, by their encoded paths. */
  readonly reads: ReadonlyMap<string, unknown>;
  /** Higher is closer. The first number that differs decides. */
  readonly scores: readonly number[];
}

export function progressOf(call: DecisionCall, wanted: boolean): GuardProgress {
  const reads = new Map<string, unknown>();
  const watch = (value: unknown, path: readonly string[]): unknown => {
    if (!isPlainObject(value)) return value;
    const get = (target: object, key: string | symbol) => {
      const part = Reflect.get(target, key);
      const inner = [...path, String(key)];
      reads.set(encodeFieldPath(inner), part);
      return watch(part, inner);
    };
    // A proxy of a frozen object could not wrap its parts.
    return new Proxy({ ...value }, { get });
  };
  const { conditions } = traceDecision({ ...call, args: { ...call.args, context: watch(call.args.context, []) } });
  const isOpen = call.outcome === wanted;
  const distance = conditions.at(-1)?.distance ?? 0;
  const filled = [...reads.values()].filter(Boolean).length;
  return { isOpen, reads, scores: [Number(isOpen), conditions.length, -distance, reads.size, filled] };
}

export const isCloser = (a: GuardProgress, b: GuardProgress): boolean =>
  (a.scores.map((score, at) => score - (b.scores[at] as number)).find(Boolean) ?? 0) > 0;
