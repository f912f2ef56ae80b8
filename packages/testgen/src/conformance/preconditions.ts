import { SynodError } from '@synod/protocol';
import { fitsDescriptor, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { isSkipped, type Refusals, refusalNotes, sendsRefused } from '../play/refusals.ts';
import type { AnyImplementation } from '../steps/implementation.ts';
import { isRefusal } from '../steps/step.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import type { ModelEdge } from './graph.ts';
import type { SystemMismatch } from './system.ts';

/** Keeps the refused events that `play` skips out of counts and reports. */
export class Preconditions {
  readonly #machine: AnyStateMachine;
  #refusals: Refusals;

  constructor(machine: AnyStateMachine) {
    this.#machine = machine;
  }

  /** Reads the `refusals` of an implementation, and returns the implementation. `play` validates it. */
  readonly learn = (system: AnyImplementation): AnyImplementation => {
    this.#refusals = system?.refusals;
    return system;
  };

  get notes(): readonly string[] {
    return refusalNotes(this.#refusals);
  }

  readonly isSent = ({ stimulus, taken }: ModelEdge): boolean =>
    !('send' in stimulus) || sendsRefused(this.#refusals, stimulus.send.type) || !isRefusal(taken);

  /** Removes the skipped steps from the result of a run. @throws SynodError `ADAPTER_INCOMPLETE` for an unknown event type. */
  readonly asPlayed = (found: SystemMismatch | undefined): SystemMismatch | undefined => {
    const refusals = this.#refusals;
    if (typeof refusals === 'object') this.#assertKnown(refusals);
    return (
      found && {
        ...found,
        test: { ...found.test, steps: found.test.steps.filter((step) => !isSkipped(refusals, step)) },
      }
    );
  };

  #assertKnown(types: readonly string[]): void {
    const known = machineAndDescendants(this.#machine).flatMap((each) => eventDescriptorsOf(each));
    const unknown = types.find((type) => !known.some((each) => fitsDescriptor(type, each)));
    if (unknown !== undefined)
      throw new SynodError(
        'ADAPTER_INCOMPLETE',
        `The adapter's "refusals" lists "${unknown}", but the model has no such event.`,
      );
  }
}
