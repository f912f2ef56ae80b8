import type { AnyStateMachine } from 'xstate';
import { unlessPromise } from '../authoring/returned-promise.ts';
import {
  type ChartFunction,
  type GuardSource,
  implementationsOf,
  type MachineImplementations,
  type ParameterisedName,
} from '../chart/nodes.ts';
import { guardOperatorOf } from '../chart/operator-of.ts';
import { type GuardArgs, guardArgsOf, type MacrostepFrame } from './frame.ts';

/** A guard with its name looked up and its parameters bound. */
export type CompiledGuard = (args: GuardArgs, frame: MacrostepFrame) => unknown;

/** Compiles a guard. As in XState, a missing implementation throws only when the guard is evaluated. */
export function compileGuard(source: NonNullable<GuardSource>, machine: AnyStateMachine): CompiledGuard {
  if (typeof source === 'function') return compileCode(source, undefined, machine);
  const name = typeof source === 'string' ? source : source.type;
  const compileNamed = (resolved: MachineImplementations['guards'][string]): CompiledGuard => {
    if (typeof resolved === 'function')
      return compileCode(resolved, typeof source === 'string' ? undefined : source, machine);
    if (resolved) return compileGuard(resolved, machine);
    return () => {
      throw new Error(`Guard '${name}' is not implemented.'.`);
    };
  };
  let known = implementationsOf(machine).guards[name];
  let guard = compileNamed(known);
  // As in XState, a name is looked up at each use, because a test may put a mock in its place.
  return (args, frame) => {
    const current = implementationsOf(machine).guards[name];
    if (current !== known) [known, guard] = [current, compileNamed(current)];
    return guard(args, frame);
  };
}

function compileCode(
  code: ChartFunction,
  reference: ParameterisedName | undefined,
  machine: AnyStateMachine,
): CompiledGuard {
  const params = reference?.params;
  if (code.check) {
    const check = compileCheck(code, machine);
    if (typeof params !== 'function') return check;
    return (args, frame) => {
      params(guardArgsOf(frame));
      return check(args, frame);
    };
  }
  if (typeof params === 'function')
    return (args, frame) => unlessPromise(code(args, params(guardArgsOf(frame))), frame.system, 'A guard');
  return (args, frame) => unlessPromise(code(args, params), frame.system, 'A guard');
}

/** Compiles one of XState's built-in guards. */
function compileCheck(code: ChartFunction, machine: AnyStateMachine): CompiledGuard {
  // `stateIn` and similar guards need a full snapshot.
  if (!code.guards) return (args, frame) => code.check?.(frame.snapshot(), args, code);
  const parts = code.guards.map((guard) => compileGuard(guard as NonNullable<GuardSource>, machine));
  switch (guardOperatorOf(code)) {
    case 'and':
      return (args, frame) => parts.every((part) => part(args, frame));
    case 'or':
      return (args, frame) => parts.some((part) => part(args, frame));
    case 'not':
      return (args, frame) => !(parts[0] as CompiledGuard)(args, frame);
  }
}
