import { isObject } from '@synod/protocol/internal/values';
import type { AnyStateMachine } from 'xstate';
import { type ContextFieldSet, type RelevantFieldOptions, relevantContextFields } from '../relevance/fields.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { type Selection, WHOLE_VALUE } from '../values/value-keys.ts';
import type { StateKeys } from '../world/key.ts';
import type { LazySubjectState } from '../world/world.ts';

/** Projects contexts onto the fields that can affect which transitions are taken. */
export class RelevantContext {
  /** Whether the projection may omit any field. */
  readonly isPart: boolean;
  readonly #fields: ReadonlyMap<AnyStateMachine, ContextFieldSet>;
  readonly #parts = new WeakMap<object, unknown>();
  #keys: StateKeys | undefined;

  constructor({ machine, hosted }: TestSubject, options: RelevantFieldOptions) {
    // Nearly all of a protocol's context decides, and its code takes long to analyse.
    this.#fields = hosted ? new Map() : relevantContextFields(machine, options);
    this.isPart = [...this.#fields.values()].some((fields) => fields !== 'all');
  }

  /**
   * Returns a state key that ignores context fields which no guard, delay or child machine reads, and the inputs of
   * actors that are not machines.
   */
  likeness(world: SubjectState): string {
    if (!this.isPart) return world.key;
    const { keys, open } = world as LazySubjectState;
    this.#keys ??= keys.restrictedTo(memoizeWeak((machine) => this.#selectionOf(machine)));
    return this.#keys.of(open);
  }

  #selectionOf(machine: AnyStateMachine): Selection {
    const fields = this.#fields.get(machine) ?? 'all';
    const keys = fields === 'all' ? undefined : [...fields];
    return { keysOf: () => keys, at: () => WHOLE_VALUE };
  }

  /** Returns the relevant fields of a machine's context. */
  of(machine: AnyStateMachine, context: unknown): unknown {
    const fields = this.#fields.get(machine) ?? 'all';
    if (fields === 'all' || !isObject(context)) return context;
    return entryOf(this.#parts, context, () => Object.fromEntries([...fields].map((field) => [field, context[field]])));
  }
}
