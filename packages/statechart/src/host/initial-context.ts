import type { AnyStateMachine } from 'xstate';
import { isMachine } from '../open/functions.ts';
import { unlessPromise } from '../returned-promise.ts';
import type { ContextKeeper } from './context-keeper.ts';
import { type InternalActor, originalMethodsOf } from './internals.ts';

// XState gives the same initial context to all actors of a machine. If one of them changes it in place, each later
// actor would be stored with that change. So a stored actor starts from its own copy.

/** The `config` that each replacement stands for. An entry action may spawn its own machine. */
const originals = new WeakMap<object, AnyStateMachine['config']>();

/** Computes the first snapshot of a new actor as XState does, but from a copy of the initial context. */
export function initWithOwnContext(actor: InternalActor, keeper: ContextKeeper): void {
  const init = () => originalMethodsOf(actor)._initState.call(actor);
  const machine = actor.logic;
  if (!isMachine(machine)) {
    init();
    actor._snapshot = keeper.reduced(actor, actor._snapshot);
    return;
  }
  // XState runs the entry actions in the call that reads `config.context`, so a later copy would come too late.
  const { config } = machine;
  const original = originals.get(config) ?? config;
  const initial: unknown = original.context;
  if (!initial) return init();
  const context =
    typeof initial === 'function'
      ? (args: object) => keeper.adopt(unlessPromise(initial(args), actor.system, 'The function "context"'))
      : keeper.adopt(initial);
  const replacement = { ...original, context };
  originals.set(replacement, original);
  Reflect.set(machine, 'config', replacement);
  try {
    init();
  } finally {
    Reflect.set(machine, 'config', config);
  }
}
