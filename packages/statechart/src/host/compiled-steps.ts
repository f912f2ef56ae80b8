import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { LIVE_ACTORS, type LiveActors } from '../compile/actors.ts';
import { ConfigurationCache } from '../compile/configurations.ts';
import type { MergesContexts } from '../compile/contexts.ts';
import { Macrostep } from '../compile/macrostep.ts';
import { unlessThrown } from '../errors.ts';
import { machineAndDescendants } from '../open/functions.ts';
import { hasGuardListener } from '../open/guard-hooks.ts';
import { mergeContext } from './assign-hook.ts';
import { hookDelays, isHookedAction, isHosted } from './delays.ts';
import { hookGuards } from './synchronous-guards.ts';

/** Parallel states can form countless configurations. Beyond this number, XState takes the steps of a machine again. */
const MAX_CONFIGURATIONS = 2_000;

const HOSTED_ACTORS: LiveActors = { ...LIVE_ACTORS, isLeftToXState: isHookedAction };

const CONTEXTS: MergesContexts = { merge: mergeContext };

const compiled = new WeakSet<AnyStateMachine>();

/**
 * Lets the hosted actors of a machine and of its children take compiled steps.
 * Under `createActor` the machine behaves as before. An actor whose guards are traced needs XState's steps too.
 */
export function compileHostedSteps(machine: AnyStateMachine): void {
  if (compiled.has(machine)) return;
  for (const each of machineAndDescendants(machine)) if (!compiled.has(each)) replaceTransition(each);
}

function replaceTransition(machine: AnyStateMachine): void {
  compiled.add(machine);
  hookDelays(machine);
  hookGuards(machine);
  const interpret = machine.transition;
  // XState reports the mistakes of a chart, some of them only when a step meets them.
  let configurations = unlessThrown(() => new ConfigurationCache(machine, HOSTED_ACTORS, CONTEXTS));
  function transition(snapshot: AnyMachineSnapshot, event: EventObject, live: AnyActorScope): AnyMachineSnapshot {
    if (configurations && configurations.size > MAX_CONFIGURATIONS) configurations = undefined;
    if (!configurations || snapshot.machine !== machine || !isHosted(live) || hasGuardListener(machine, live.self))
      return interpret.call(machine, snapshot, event, live);
    const options = { self: live.self, system: live.system, live };
    return new Macrostep(configurations, snapshot, configurations.at(snapshot), event, options).run();
  }
  Reflect.defineProperty(machine, 'transition', { value: transition, writable: true, configurable: true });
}
