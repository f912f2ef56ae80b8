import type { AnyActorScope, AnyStateMachine, EventObject } from 'xstate';
import { ParentStandIn } from '../actor.ts';
import type { InstrumentedMachine } from './instrumented.ts';
import type { PureActorRef, WholeAppOptions } from './open-world.ts';
import type { ErrorLocation } from './record.ts';

/** State shared by all steps of one `PureMachine`. */
export interface SharedStepState<TStep> extends ErrorLocation {
  /** A replacement for XState's actor system. */
  readonly system: object;
  /** The step that is being taken. */
  readonly current: TStep;
  readonly hosted: boolean;
  /** Whether sent events are discarded. */
  readonly isMuted: boolean;
  readonly wholeApp: WholeAppOptions | undefined;
  instrumented(machine: AnyStateMachine): InstrumentedMachine;
  scopeOf(ref: PureActorRef): AnyActorScope;
}

/** The root actor's reference. It is a class instance, so that code that walks a context does not descend into it. */
class Root {}

/** Creates the root actor's reference. `tellParent` gets the events that the machine sends to its parent. */
export function createRootRef(
  shared: SharedStepState<unknown>,
  machine: AnyStateMachine,
  input: unknown,
  tellParent: (event: EventObject) => void,
): PureActorRef {
  const system = shared.system as { _bookId(): string };
  const id = shared.wholeApp?.id ?? machine.id;
  const made = { id, sessionId: system._bookId(), system, logic: machine, options: { input }, src: machine };
  return Object.assign(new Root(), made, { _parent: new ParentStandIn(tellParent) }) as unknown as PureActorRef;
}
