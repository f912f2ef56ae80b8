import { type GuardExplainer, type GuardOutcome, GuardReplay, transitionsOf } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { SnapshotLike, XStateInspectionEvent } from './inspection.ts';
import type { LogicDescription } from './observed.ts';

/** Reconstructs the guard results of a machine's steps. Only released programs use this class. */
export class ReportedGuards {
  readonly #anew: GuardReplay | undefined;

  constructor({ machine }: LogicDescription, explain?: GuardExplainer | false) {
    this.#anew = machine && explain !== false ? new GuardReplay(machine, explain) : undefined;
  }

  microstep(microstep: XStateInspectionEvent & { type: '@xstate.microstep' }): readonly GuardOutcome[] {
    const { actorRef, event, snapshot } = microstep;
    const before = actorRef.getSnapshot() as unknown as AnyMachineSnapshot;
    const after = snapshot as unknown as AnyMachineSnapshot;
    if (!this.#anew || !before || !after) return [];
    return this.#anew.microstep(before, { event, snapshot: after, transitions: transitionsOf(microstep) });
  }

  /** Returns the guard results of a step that threw. */
  failed(before: SnapshotLike, event: EventObject): readonly GuardOutcome[] {
    return this.#anew?.failed(before as AnyMachineSnapshot, event) ?? [];
  }

  /** Call when a step has ended. */
  rest(): void {
    this.#anew?.rest();
  }
}
