import { isSynodError } from '@synod/protocol';
import { guardNamesOf, MissingImplementation } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { parseFunction } from '../code/source.ts';
import type { GuardResults } from '../steps/test-case.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { ScopedValue } from '../values/scoped.ts';

type Guard = (...args: unknown[]) => boolean;

/**
 * Chooses the result of a stub.
 * `usual` is the constant that its placeholder returns. Undefined leaves the guard as the machine has it.
 */
type Chooser = (name: string, usual: boolean | undefined) => boolean | undefined;

const choose = new ScopedValue<Chooser>();

/** Recognises a guard that is missing, only throws, or only returns the constant `usual`. */
function placeholderOf(guard: unknown): { readonly usual?: boolean } | undefined {
  if (guard === undefined || guard === null) return {};
  // XState's own guards have `check`, and a body that is never run.
  const body = typeof guard === 'function' && !('check' in guard) ? parseFunction(guard as Guard)?.body : undefined;
  const first = body?.type === 'BlockStatement' ? body.body[0] : body;
  if (first?.type === 'ThrowStatement') return {};
  const result = first?.type === 'ReturnStatement' ? first.argument : first;
  return result?.type === 'Literal' && typeof result.value === 'boolean' ? { usual: result.value } : undefined;
}

/** Whether a named guard only returns a constant, as a placeholder for the app's own guard does. */
export const isConstantGuard = (machine: AnyStateMachine, name: string): boolean =>
  placeholderOf(machine.implementations.guards[name])?.usual !== undefined;

/**
 * Replaces the named guards that an app provides later with stubs. Returns the same machine if there are none.
 * With `open`, these are the guards without an implementation and those that it lists. Without it, as in generated
 * tests, which must cover both results, they include each guard that only returns a constant.
 */
export const withGuardStubs = (machine: AnyStateMachine, open?: readonly string[]): AnyStateMachine =>
  entryOf(stubbedFormsOf(machine), open, () => addStubs(machine, open));

const stubbedFormsOf = memoizeWeak((_: AnyStateMachine) => new Map<readonly string[] | undefined, AnyStateMachine>());

function addStubs(machine: AnyStateMachine, open: readonly string[] | undefined): AnyStateMachine {
  const stubs = [...guardNamesOf(machine)].flatMap((name) => {
    const own = machine.implementations.guards[name] as Guard | undefined;
    const placeholder = open?.includes(name) ? {} : placeholderOf(own);
    if (!placeholder || (open && placeholder.usual !== undefined)) return [];
    const stub: Guard = (...args) => {
      const result = choose.current?.(name, placeholder.usual) ?? own?.(...args);
      if (result === undefined) throw new MissingImplementation('guard', name);
      return result;
    };
    return [[name, stub]];
  });
  return stubs.length === 0 ? machine : machine.provide({ guards: Object.fromEntries(stubs) });
}

/** Runs a synchronous step in which the stubs give `results`. */
export const withGuardResults = <T>(results: GuardResults | undefined, step: () => T): T =>
  results ? choose.during((name) => (Object.hasOwn(results, name) ? results[name] : undefined), step) : step();

/** Maximum combinations of results for one step. */
const MAX_COMBINATIONS = 64;

/**
 * Returns the combinations of results for the stubs that a step evaluates, by taking it once for each. A placeholder's
 * own result is not listed; undefined stands for an empty list. Combinations that make the machine loop are dropped,
 * because real guards may exclude them.
 */
export function guardResultsOf(step: () => unknown): readonly (GuardResults | undefined)[] {
  const found: (GuardResults | undefined)[] = [];
  const looping: GuardResults[] = [];
  const queue = [new Map<string, boolean>()];
  for (const chosen of queue) {
    const listed: Record<string, boolean> = {};
    const chooser: Chooser = (name, usual) => {
      const result = chosen.get(name) ?? usual ?? true;
      if (!chosen.has(name) && queue.length < MAX_COMBINATIONS) queue.push(new Map(chosen).set(name, !result));
      chosen.set(name, result);
      if (result !== usual) listed[name] = result;
      return result;
    };
    if (loops(() => choose.during(chooser, step))) looping.push(listed);
    else found.push(Object.keys(listed).length > 0 ? listed : undefined);
  }
  return found.length > 0 ? found : looping.slice(0, 1);
}

function loops(step: () => unknown): boolean {
  try {
    step();
    return false;
  } catch (error) {
    // Other errors are reported when the step is taken for a test.
    return isSynodError(error) && error.code === 'MACHINE_LOOPS';
  }
}
