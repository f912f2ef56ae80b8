import { canonical } from '@synod/protocol/internal/values';
import { expect } from 'vitest';
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import type { TransitionRef } from '../../src/chart/chart.ts';
import { compile, createEngine, type Effect, type Engine } from '../../src/index.ts';

/** The result or error of a step. */
type StepResult =
  | { readonly snapshot: AnyMachineSnapshot; readonly effects: readonly Effect[]; readonly shown: string }
  | { readonly error: unknown };

/** Runs the compiled and the interpreted engine side by side, and asserts that their results are equal. */
export class Lockstep {
  readonly machine: AnyStateMachine;
  readonly #interpreted: Engine;
  readonly #compiled: Engine;

  constructor(machine: AnyStateMachine) {
    this.machine = machine;
    this.#interpreted = createEngine(machine);
    this.#compiled = compile(machine);
  }

  initial(input?: unknown): Both | undefined {
    const taken: string[] = [];
    const takenToo: string[] = [];
    const interpreted = attempt(() => this.#interpreted.initial(input, note(taken)));
    const compiled = attempt(() => this.#compiled.initial(input, note(takenToo)));
    expect(takenToo, 'the first state').toEqual(taken);
    return this.#same(interpreted, compiled, 'the first state');
  }

  /** Undefined when both threw the same error. */
  step(before: Both, event: EventObject): Both | undefined {
    const taken: string[] = [];
    const takenToo: string[] = [];
    const interpreted = attempt(() => this.#interpreted.step(before.interpreted, event, note(taken)));
    const compiled = attempt(() => this.#compiled.step(before.compiled, event, note(takenToo)));
    const where = `${JSON.stringify(before.interpreted.value)} on ${canonical(event)}`;
    expectSame(takenToo.join('\n'), taken.join('\n'), where);
    const both = this.#same(interpreted, compiled, where);
    if (both) {
      // A guard listener must not change the result.
      const told = attempt(() => this.#compiled.step(before.compiled, event, undefined, () => {}));
      this.#same(interpreted, told, `${where}, asking of guards`);
      // The engines must agree on whether the snapshot changed, and accept each other's snapshots.
      expectSame(both.compiled === before.compiled, both.interpreted === before.interpreted, where);
      this.#same(
        interpreted,
        attempt(() => this.#compiled.step(before.interpreted, event)),
        `${where}, crosswise`,
      );
      this.#same(
        attempt(() => this.#interpreted.step(before.compiled, event)),
        compiled,
        `${where}, crosswise`,
      );
    }
    return both;
  }

  #same(interpreted: StepResult, compiled: StepResult, where: string): Both | undefined {
    if ('error' in interpreted || 'error' in compiled) {
      expect('error' in compiled ? text(compiled.error) : 'no error', where).toBe(
        'error' in interpreted ? text(interpreted.error) : 'no error',
      );
      return undefined;
    }
    expectSame(compiled.shown, interpreted.shown, where);
    return { interpreted: interpreted.snapshot, compiled: compiled.snapshot, effects: interpreted.effects };
  }
}

/** Calls `expect` only for a difference, because it takes longer than a step. */
function expectSame<T>(actual: T, expected: T, where: string): void {
  if (actual !== expected) expect(actual, where).toBe(expected);
}

/** Records the reported transitions. */
const note = (list: string[]) => (each: EventObject, refs: readonly TransitionRef[]) =>
  void list.push(`${canonical(each)}: ${refs.join(' ')}`);

/** The snapshots of both engines, and their common effects. */
export interface Both {
  readonly interpreted: AnyMachineSnapshot;
  readonly compiled: AnyMachineSnapshot;
  readonly effects: readonly Effect[];
}

function attempt(compute: () => { snapshot: unknown; effects: readonly Effect[] }): StepResult {
  let result: ReturnType<typeof compute>;
  try {
    result = compute();
  } catch (error) {
    return { error };
  }
  const snapshot = result.snapshot as AnyMachineSnapshot;
  return { snapshot, effects: result.effects, shown: `${show(snapshot)}\n${canonical(result.effects)}` };
}

const text = (error: unknown): string =>
  error instanceof Error ? `${error.constructor.name}: ${error.message}` : `thrown: ${String(error)}`;

/** A snapshot's history as XState persists it. */
export const historyIdsOf = ({ historyValue }: AnyMachineSnapshot): Record<string, { readonly id: string }[]> =>
  Object.fromEntries(Object.entries(historyValue).map(([key, states]) => [key, states.map(({ id }) => ({ id }))]));

/** Serialises a snapshot, preserving the order of keys and states. */
export function show(snapshot: AnyMachineSnapshot): string {
  const { status, output, error, value, context, tags, children, machine, _nodes } = snapshot;
  return [
    canonical({ status, output, error, context, children, keys: Object.keys(snapshot) }),
    JSON.stringify(value),
    JSON.stringify(historyIdsOf(snapshot)),
    Object.keys(context).join(),
    [...tags].join(),
    _nodes.map(({ id }) => id).join(),
    canonical(snapshot.getMeta()),
    machine.id,
    snapshot.matches(value),
  ].join('\n');
}
