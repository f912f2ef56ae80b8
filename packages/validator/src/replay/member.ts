import type { Member, NodeView, Protocol } from '@synod/protocol';
import { viewOf } from '@synod/protocol/internal/define';
import {
  applyDurable,
  type DurableChange,
  type DurableState,
  type HostStep,
  Stepper,
} from '@synod/protocol/internal/host';
import { plainJson, type RecordedLine, VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { sameJson } from '../same.ts';
import { describeOpaque, type RestoredRecord, restoreRecordValues } from '../trace/restore.ts';
import { compareStep } from './compare.ts';
import type { TraceRecordOf } from './records.ts';

/**
 * Follows a member of a simulation through the records of a real run. Records abridge large values, so it computes the
 * whole context with the member's machine, from the recorded events.
 */
export class MemberReplay {
  readonly member: Member;
  readonly #stepper: Stepper;
  #input: object | undefined;
  #event: EventObject | undefined;
  #snapshot: AnyMachineSnapshot | undefined;
  #stable: DurableState | undefined;
  /** The writes that the disk has not confirmed yet. */
  #pending: (readonly DurableChange[])[] = [];
  #outputs: HostStep['outputs'] = [];

  constructor(member: Member, protocol: Protocol) {
    this.member = member;
    this.#input = member.input;
    this.#stepper = new Stepper(protocol);
  }

  /** The events that the last start or step emits, once it is durable. */
  get emits(): readonly EventObject[] {
    return this.#outputs.flatMap((output) => (output.kind === 'emit' ? output.event : []));
  }

  /**
   * Applies a record, and returns the new view if there is one. `input`: the member's own input at a start.
   * @throws Error if the record lacks data, or differs from what the machine does.
   */
  next(line: RecordedLine, input: object | undefined): NodeView | undefined {
    return this.apply(restoreRecordValues(line), input);
  }

  /** As `next`, for a record whose values are restored. */
  apply({ record, opaque }: RestoredRecord, input: object | undefined): NodeView | undefined {
    const lacking = [...(record.hidden ?? []), ...opaque.filter((path) => !path.startsWith('context.'))];
    if (lacking.length > 0)
      throw new Error(`the trace of ${this.member.address} hides or cannot store ${describeOpaque(lacking)}`);
    if (record.type === 'spawn') return this.#start(record, input);
    if (record.type === 'transition') return this.#step(record);
    if (record.type === 'receive') this.#event = record.event;
    if (record.type === 'durable') this.#stable = applyDurable(this.#stable ?? {}, this.#pending.shift() ?? []);
    // A write that was not confirmed counts as lost. No message has relied on it.
    return record.type === 'crash' ? viewOf(this.member, this.#initial(0).snapshot, false) : undefined;
  }

  #initial(seed: number) {
    return this.#stepper.start(Stepper.input(this.member.address, seed, this.#stable, this.#input));
  }

  #start({ input, context }: TraceRecordOf<'spawn'>, own: object | undefined): NodeView {
    this.#input = own;
    this.#stable = input?.recovered as DurableState | undefined;
    const { snapshot, changes, outputs } = this.#initial(input?.seed as number);
    if (!sameJson(plainJson(context, {}), plainJson(snapshot.context, {}))) throw this.#differs();
    this.#pending = changes ? [changes] : [];
    this.#snapshot = snapshot;
    this.#outputs = outputs;
    return viewOf(this.member, snapshot, true);
  }

  #step(record: TraceRecordOf<'transition'>): NodeView {
    const before = this.#snapshot as AnyMachineSnapshot;
    const transitions = [] as string[];
    const next = this.#stepper.take(before, this.#event as EventObject, (_, refs) => transitions.push(...refs));
    const own = { transitions, before, after: next.snapshot };
    if (compareStep(record, own, { limits: VIEWER_LIMITS, isCut: true })) throw this.#differs();
    if (next.changes) this.#pending.push(next.changes);
    this.#snapshot = next.snapshot;
    this.#outputs = next.outputs;
    return viewOf(this.member, next.snapshot, true);
  }

  #differs(): Error {
    return new Error(
      `the machine of ${this.member.address} gives different results for the same input, or has been edited`,
    );
  }
}
