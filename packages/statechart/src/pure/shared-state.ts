import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import type { InternedTransitions } from '../guards/outcomes.ts';
import type { ActorSteps } from '../tree/driver.ts';
import type { TreeSystem } from '../tree/system.ts';
import type { WholeAppOptions } from './open-world.ts';
import type { ErrorLocation } from './record.ts';

/** A copy of a machine that records its guards, with its transition names and its compiled steps. */
export interface InstrumentedMachine {
  readonly machine: AnyStateMachine;
  readonly internedTransitions: InternedTransitions;
  readonly steps: ActorSteps;
}

/** Returns a replacement for a machine. It must have the same chart. */
export type PrepareMachine = (machine: AnyStateMachine) => AnyStateMachine;

/** State shared by all steps of one `PureMachine`. */
export interface SharedStepState extends ErrorLocation {
  readonly system: TreeSystem;
  readonly hosted: boolean;
  /** Whether sent events are discarded. */
  readonly isMuted: boolean;
  readonly wholeApp: WholeAppOptions | undefined;
  instrumented(machine: AnyStateMachine): InstrumentedMachine;
  stepsOf(logic: AnyActorLogic): ActorSteps;
}
