import type { AnyStateMachine } from 'xstate';
import { isMachine } from '../open/functions.ts';
import { isPlainObject } from '../realms.ts';
import { copyData, objectsIn } from './copy-data.ts';
import { type InternalActor, originalMethodsOf } from './internals.ts';

// XState gives the same initial context to all actors of a machine. If one of them changes it in place, each later
// actor would be stored with that change. So a stored actor starts from its own copy.

const isImmutable = (value: object): boolean =>
  Object.isFrozen(value) &&
  [...objectsIn(value)].every((part) => Object.isFrozen(part) && (Array.isArray(part) || isPlainObject(part)));

/** Copies initial values. The objects in `input` and those that cannot change keep their identity. */
export function copyOfInitial<T>(values: T, input?: unknown): T {
  const given = objectsIn(input);
  return copyData(values, (part) => given.has(part) || isImmutable(part));
}

interface FactoryArgs {
  readonly input: unknown;
  spawn(logic: unknown, options?: { readonly input?: unknown }): unknown;
}

type Factory = (args: FactoryArgs) => unknown;

/** Calls a `context` function. What it passes to a child as input stays one object with the child's. */
function copyOfResult(factory: Factory, args: FactoryArgs): unknown {
  const inputs = [args.input];
  const spawn: FactoryArgs['spawn'] = (logic, options) => {
    inputs.push(options?.input);
    return args.spawn(logic, options);
  };
  const context = factory({ ...args, spawn });
  return copyOfInitial(context, inputs);
}

/** The `config` that each replacement stands for. An entry action may spawn its own machine. */
const originals = new WeakMap<object, AnyStateMachine['config']>();

/** Computes the first snapshot of a new actor as XState does, but from a copy of the initial context. */
export function initWithOwnContext(actor: InternalActor): void {
  const init = () => originalMethodsOf(actor)._initState.call(actor);
  const machine = actor.logic;
  if (!isMachine(machine)) {
    init();
    // `fromTransition` has an initial context too.
    const { context } = Object(actor._snapshot);
    if (context)
      actor._snapshot = { ...actor._snapshot, context: copyOfInitial(context, actor.options.input) } as never;
    return;
  }
  // XState runs the entry actions in the call that reads `config.context`, so a later copy would come too late.
  const { config } = machine;
  const original = originals.get(config) ?? config;
  const initial: unknown = original.context;
  if (!initial) return init();
  const context =
    typeof initial === 'function'
      ? (args: FactoryArgs) => copyOfResult(initial as Factory, args)
      : copyOfInitial(initial);
  const replacement = { ...original, context };
  originals.set(replacement, original);
  Reflect.set(machine, 'config', replacement);
  try {
    init();
  } finally {
    Reflect.set(machine, 'config', config);
  }
}
