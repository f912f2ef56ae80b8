import { unlessPromise } from '../authoring/returned-promise.ts';
import type { ChartFunction, GuardSource, MachineImplementations, ParameterisedName } from '../chart/nodes.ts';
import { guardOperatorOf } from '../chart/operator-of.ts';
import { type GuardArgs, guardArgsOf, type MacrostepFrame } from './frame.ts';

/** A guard with its name looked up and its parameters bound. */
export type CompiledGuard = (args: GuardArgs, frame: MacrostepFrame) => unknown;

/** Compiles a guard. As in XState, a missing implementation throws only when the guard is evaluated. */
export function compileGuard(source: NonNullable<GuardSource>, implementations: MachineImplementations): CompiledGuard {
  if (typeof source === 'function') return compileCode(source, undefined, implementations);
  const name = typeof source === 'string' ? source : source.type;
  const resolved = implementations.guards[name];
  if (!resolved) {
    return () => {
      throw new Error(`Guard '${name}' is not implemented.'.`);
    };
  }
  if (typeof resolved !== 'function') return compileGuard(resolved, implementations);
  return compileCode(resolved, typeof source === 'string' ? undefined : source, implementations);
}

function compileCode(
  code: ChartFunction,
  reference: ParameterisedName | undefined,
  implementations: MachineImplementations,
): CompiledGuard {
  const params = reference?.params;
  if (code.check) {
    const check = compileCheck(code, implementations);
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
function compileCheck(code: ChartFunction, implementations: MachineImplementations): CompiledGuard {
  // `stateIn` and similar guards need a full snapshot.
  if (!code.guards) return (args, frame) => code.check?.(frame.snapshot(), args, code);
  const parts = code.guards.map((guard) => compileGuard(guard as NonNullable<GuardSource>, implementations));
  switch (guardOperatorOf(code)) {
    case 'and':
      return (args, frame) => parts.every((part) => part(args, frame));
    case 'or':
      return (args, frame) => parts.some((part) => part(args, frame));
    case 'not':
      return (args, frame) => !(parts[0] as CompiledGuard)(args, frame);
  }
}
