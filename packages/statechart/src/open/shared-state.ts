import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import type { ActorSteps } from '../tree/actor.ts';
import type { TreeSystem } from '../tree/system.ts';
import type { InstrumentedMachine } from './instrumented.ts';
import type { WholeAppOptions } from './open-world.ts';
import type { ErrorLocation } from './record.ts';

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
