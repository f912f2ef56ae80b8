import type { Member, Protocol } from '@synod/protocol';
import { viewOf } from '@synod/protocol/internal/define';
import { durableState, type HostStep, Stepper } from '@synod/protocol/internal/host';
import { canonical } from '@synod/protocol/internal/values';
import type { TransitionRef } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { Fields } from '../values/filled.ts';
import { targetsCoveredBy } from './targets.ts';

/** The result of one step in a dry run. */
export interface DryRunStep extends Pick<HostStep, 'outputs'> {
  readonly covers: readonly string[];
}

/** A member in a dry run: its machine, timers and durable state, without a runtime. */
export class DryRunActor {
  readonly member: Member;
  readonly timers = new Map<string, EventObject>();
  /** The context at the first start. */
  readonly first: Fields;
  /** While the actor is down, this is the snapshot that it would start with. */
  snapshot: AnyMachineSnapshot;
  up = false;
  readonly #stepper: Stepper;
  /** The durable state at the last crash. */
  #recovered: Fields | undefined;

  constructor(member: Member, protocol: Protocol) {
    this.member = member;
    this.#stepper = new Stepper(protocol);
    this.snapshot = startOf(this.#stepper, member, undefined).snapshot;
    this.first = this.snapshot.context;
  }

  start(): DryRunStep {
    const { protocol } = this.#stepper;
    const recovered = this.#recovered;
    const { role } = this.member;
    const transitions: TransitionRef[] = [];
    const step = startOf(this.#stepper, this.member, recovered, (_, taken) => transitions.push(...taken));
    const survived =
      recovered && Object.keys(changedContextFields(durableState(protocol.durable, this.first), recovered));
    const before = viewOf(this.member, step.snapshot, false);
    this.up = true;
    return this.#adopt(step, targetsCoveredBy({ role, before, transitions, ...(survived && { survived }) }, protocol));
  }

  crash(): void {
    this.up = false;
    this.timers.clear();
    this.#recovered = durableState(this.#stepper.protocol.durable, this.snapshot.context);
    this.snapshot = startOf(this.#stepper, this.member, this.#recovered).snapshot;
  }

  take(event: EventObject): DryRunStep {
    const before = viewOf(this.member, this.snapshot, true);
    const { role } = this.member;
    const transitions: TransitionRef[] = [];
    const step = this.#stepper.take(this.snapshot, event, (_, taken) => transitions.push(...taken));
    return this.#adopt(step, targetsCoveredBy({ role, before, event, transitions }, this.#stepper.protocol));
  }

  #adopt({ snapshot, timers, outputs }: HostStep, covers: readonly string[]): DryRunStep {
    this.snapshot = snapshot;
    for (const timer of timers) {
      if (timer.kind === 'setTimer') this.timers.set(timer.id, timer.event);
      else this.timers.delete(timer.id);
    }
    if (snapshot.status !== 'active') this.timers.clear();
    return { outputs, covers };
  }
}

/** Starts a member's machine. The seed is the checker's, so random choices match the model. */
export const startOf = (
  stepper: Stepper,
  { address, input }: Member,
  recovered: Fields | undefined,
  taken?: Parameters<Stepper['start']>[1],
): HostStep => stepper.start(Stepper.input(address, 1, recovered, input), taken);

/** Returns the fields that differ between `before` and `after`, sorted by name, except the ignored ones. */
export function changedContextFields(before: Fields, after: Fields, ignored: readonly string[] = []): Fields {
  const fields = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  return Object.fromEntries(
    fields
      .filter((field) => !ignored.includes(field) && canonical(before[field]) !== canonical(after[field]))
      .map((field) => [field, after[field]]),
  );
}
