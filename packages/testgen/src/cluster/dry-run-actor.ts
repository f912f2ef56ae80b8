import type { ActorStep } from '@synod/checker/internal';
import type { Address, Member, NodeView, Protocol } from '@synod/protocol';
import {
  type ActorOutput,
  canonical,
  durableState,
  type HostStep,
  Stepper,
  type TransitionRef,
  viewOf,
} from '@synod/protocol/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

type Fields = Readonly<Record<string, unknown>>;

/** The result of one step in a dry run. */
export interface DryRunStep {
  readonly step: ActorStep;
  readonly outputs: readonly ActorOutput[];
}

/** A member in a dry run: its machine, timers and durable state, without a runtime. */
export class DryRunActor {
  readonly member: Member;
  readonly protocol: Protocol;
  readonly timers = new Map<string, EventObject>();
  /** The result of the first start. `first` is the context at that time. */
  readonly started: DryRunStep;
  readonly first: Fields;
  up = true;
  readonly #stepper: Stepper;
  #snapshot: AnyMachineSnapshot;
  /** The durable state at the last crash. */
  #durable: Fields = {};

  constructor(member: Member, protocol: Protocol) {
    this.member = member;
    this.protocol = protocol;
    this.#stepper = new Stepper(protocol);
    [this.#snapshot, this.started] = this.#begin(undefined);
    this.first = this.#snapshot.context as Fields;
  }

  get address(): Address {
    return this.member.address;
  }

  get snapshot(): AnyMachineSnapshot {
    return this.#snapshot;
  }

  get takesEvents(): boolean {
    return this.up && this.#snapshot.status === 'active';
  }

  get view(): NodeView {
    return viewOf(this.member, this.#snapshot, this.up);
  }

  /** Crashes the actor. While it is down, its snapshot is the one that it would restart with. */
  crash(): void {
    this.up = false;
    this.timers.clear();
    this.#durable = durableState(this.protocol.durable, this.#snapshot.context);
    this.#snapshot = recoveredSnapshot(this.#stepper, this.member, this.#durable);
  }

  restart(): DryRunStep {
    const [, played] = this.#begin(this.#durable);
    this.up = true;
    return played;
  }

  take(event: EventObject): DryRunStep {
    const before = this.view;
    const transitions: TransitionRef[] = [];
    const { role } = this.member;
    const step = this.#stepper.take(this.#snapshot, event, (_, taken) => transitions.push(...taken));
    this.#adopt(step);
    return { step: { role, before, event, transitions }, outputs: step.outputs };
  }

  #begin(recovered: Fields | undefined): [AnyMachineSnapshot, DryRunStep] {
    const transitions: TransitionRef[] = [];
    const step = this.#stepper.start(inputOf(this.member, recovered), (_, taken) => transitions.push(...taken));
    const before = viewOf(this.member, step.snapshot, false);
    this.#adopt(step);
    const survived =
      recovered && Object.keys(changedContextFields(durableState(this.protocol.durable, this.first), recovered));
    const { role } = this.member;
    return [
      step.snapshot,
      { step: { role, before, transitions, ...(survived && { survived }) }, outputs: step.outputs },
    ];
  }

  #adopt({ snapshot, timers }: HostStep): void {
    this.#snapshot = snapshot;
    for (const timer of timers) {
      if (timer.kind === 'setTimer') this.timers.set(timer.id, timer.event);
      else this.timers.delete(timer.id);
    }
    if (snapshot.status !== 'active') this.timers.clear();
  }
}

const inputOf = ({ address, input }: Member, recovered: Fields | undefined): Fields =>
  Stepper.input(address, 1, recovered, input);

/** Returns the snapshot that a crashed actor would restart with. The checker shows crashed actors in the same way. */
export const recoveredSnapshot = (stepper: Stepper, member: Member, recovered: Fields): AnyMachineSnapshot =>
  stepper.start(inputOf(member, recovered)).snapshot;

/** Returns the fields that differ between `before` and `after`, sorted by name, except the ignored ones. */
export function changedContextFields(before: Fields, after: Fields, ignored: readonly string[] = []): Fields {
  const fields = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  return Object.fromEntries(
    fields
      .filter((field) => !ignored.includes(field) && canonical(before[field]) !== canonical(after[field]))
      .map((field) => [field, after[field]]),
  );
}
