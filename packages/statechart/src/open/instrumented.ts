import type { AnyStateMachine } from 'xstate';
import type { ActorSteps } from '../tree/actor.ts';
import type { InternedTransitions } from './outcomes.ts';

/** A copy of a machine that records its guards, with its transition names and its compiled steps. */
export interface InstrumentedMachine {
  readonly machine: AnyStateMachine;
  readonly internedTransitions: InternedTransitions;
  readonly steps: ActorSteps;
}

/** Returns a replacement for a machine. It must have the same chart. */
export type PrepareMachine = (machine: AnyStateMachine) => AnyStateMachine;
