import type { HostStep } from '@synod/protocol/internal/host';
import { canonical } from '@synod/protocol/internal/values';
import { isPlainObject } from '@synod/statechart/internal';
import type { AnyMachineSnapshot } from 'xstate';
import type { ModelTimer } from './actor-state.ts';
import { ContextKeys } from './context-keys.ts';
import type { ExactKeys } from './exact-keys.ts';
import type { Disk } from './slow-disk.ts';

/** Identifies the states of a running actor, without the context fields that the model ignores. */
export class ActorStateKeys {
  readonly #ignored: ReadonlySet<string>;
  readonly #values: ContextKeys;
  readonly #exact: ExactKeys;
  readonly #histories = new WeakMap<object, number>();
  /** The last context's fields, and the indices of the ignored ones. Most contexts of an actor share their fields. */
  #shape = { all: [] as string[], ignored: [] as number[], text: '' };

  constructor(ignored: readonly string[] | undefined, exact: ExactKeys) {
    this.#ignored = new Set(ignored);
    this.#values = new ContextKeys(this.#ignored, exact);
    this.#exact = exact;
  }

  /** Returns the same text for states that are equal by value. */
  byValue({ value, historyValue, context }: AnyMachineSnapshot, timers: readonly ModelTimer[], disk?: Disk): string {
    const keys = this.#values;
    const fields = isPlainObject(context) ? keys.of(context) : `=${canonical(this.seen(context))}`;
    let key = `${keys.idOf(value)} ${this.#ofHistory(historyValue)} ${fields}`;
    for (const { id, event } of timers) key += ` ${keys.idOf(id)}=${event}`;
    return disk ? key + canonical(disk) : key;
  }

  /** Lists the values that a state consists of. */
  parts({ value, historyValue, context }: AnyMachineSnapshot, timers: readonly ModelTimer[], disk?: Disk): unknown[] {
    const parts = this.#ofContext(context);
    parts.push(this.#values.idOf(value), this.#ofHistory(historyValue), disk);
    for (const { id, event, fired } of timers) parts.push(id, fired ?? event);
    return parts;
  }

  /** If the result of a step has new objects, executes the step again to learn which of them are constants. */
  findConstants(step: HostStep, execute: () => HostStep, before?: AnyMachineSnapshot): void {
    const values = this.#ofStep(step, before?.context);
    if (!values.some((value) => this.#exact.isNew(value))) return;
    const again = this.#ofStep(execute(), before?.context);
    for (let at = 0; at < values.length; at++) this.#exact.findConstants(values[at], again[at]);
  }

  /** Returns a context without the ignored fields. */
  seen(context: object): object {
    if (this.#ignored.size === 0) return context;
    const seen: Record<string, unknown> = { ...context };
    for (const field of this.#ignored) seen[field] = undefined;
    return seen;
  }

  /** Gives a variant the ignored fields of the first one, so that these fields cause no difference between them. */
  withIgnoredOf(first: AnyMachineSnapshot | undefined, variant: AnyMachineSnapshot): AnyMachineSnapshot {
    if (!first || this.#ignored.size === 0) return variant;
    const context = { ...variant.context };
    for (const field of this.#ignored) if (field in context) context[field] = first.context[field];
    return { ...variant, context };
  }

  /** Numbers a history by the ids of its states. XState's state nodes are cyclic, so they have no canonical text. */
  #ofHistory(history: AnyMachineSnapshot['historyValue']): number {
    let number = this.#histories.get(history);
    if (number === undefined) {
      const ids = Object.entries(history).map(([key, states]) => [key, states.map(({ id }) => id).sort()]);
      number = this.#values.idOf(Object.fromEntries(ids));
      this.#histories.set(history, number);
    }
    return number;
  }

  /** Lists the objects that a step has assigned, and the fields of its events. */
  #ofStep(
    { snapshot: { context }, outputs, timers }: HostStep,
    before?: Readonly<Record<string, unknown>>,
  ): readonly unknown[] {
    const values: unknown[] = [];
    if (context !== before)
      for (const field in context) {
        const value = context[field];
        if (typeof value === 'object' && value !== before?.[field] && !this.#ignored.has(field)) values.push(value);
      }
    for (const output of outputs) values.push(...Object.values(output.kind === 'send' ? output.message : output.event));
    for (const timer of timers) if (timer.kind === 'setTimer') values.push(...Object.values(timer.event));
    return values;
  }

  #ofContext(context: Readonly<Record<string, unknown>>): unknown[] {
    if (!isPlainObject(context)) return [this.seen(context)];
    const all = Object.keys(context);
    const last = this.#shape.all;
    if (all.length !== last.length || all.some((field, at) => field !== last[at])) {
      const ignored = all.flatMap((field, at) => (this.#ignored.has(field) ? at : []));
      this.#shape = { all, ignored, text: JSON.stringify(all) };
    }
    const values = Object.values(context);
    for (const at of this.#shape.ignored) values[at] = undefined;
    values.push(this.#shape.text);
    return values;
  }
}
