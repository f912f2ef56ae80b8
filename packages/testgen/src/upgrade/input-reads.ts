import { contextFor, initialContextOf } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';

/** The top-level fields of its input that a function as `context` looks for, also through a schema that it calls. */
export const inputReadsOf = memoizeWeak((machine: AnyStateMachine): readonly string[] => {
  const { context } = machine.config;
  const reads = new Set(initialContextOf(machine).reads);
  const note = (_: object, key: string | symbol): undefined => {
    if (typeof key === 'string' && !(key in {})) reads.add(key);
  };
  const empty = new Proxy({}, { get: note, has: (_, key) => !!note(_, key) });
  if (typeof context === 'function') contextFor(context as never, empty);
  return [...reads];
});

/** The fields of the input that only the first machine reads. */
export const readOnlyBy = (machine: AnyStateMachine, other: AnyStateMachine): string[] =>
  inputReadsOf(machine).filter((key) => !inputReadsOf(other).includes(key));
