import type { Protocol, TraceRecord } from '@synod/protocol';
import { type ActorOutput, Stepper } from '@synod/protocol/internal/host';
import { isOperationEvent } from '@synod/protocol/internal/verify';
import { unlessThrown } from '@synod/statechart/internal';
import { repeat } from './repeat.ts';
import type { RunStates, ViewChange } from './run-states.ts';
import { isSameValue } from './values.ts';

const MAX_STEPS = 9;
/** How many earlier changes of an actor are searched for a cause. */
const MAX_BACK = 500;
/** The distance from a step to the sender of its message, and to an earlier step of its own actor. */
const DISTANCE = { message: 1, memory: 2 } as const;

/**
 * Follows the causes of wrong steps or answers backwards, and returns the records of the nearest steps. `wrong` begins
 * with the most important one. A step depends on its message and on its actor's past, so its causes are:
 * - the step that sent the message;
 * - the actor's last change before which it would have reacted differently;
 * - the actor's previous step for the same type of event, if it did react differently, as when it dropped a message.
 */
export function causesOf(wrong: readonly number[], states: RunStates, records: readonly TraceRecord[]): number[] {
  const run = new CausalRun(states, records);
  const queue = wrong.flatMap((record) => run.stepOf(record) ?? []).map((step, distance) => ({ step, distance }));
  const found = new Set<ViewChange>();
  for (let next = queue.shift(); next && found.size < MAX_STEPS; next = queue.shift()) {
    const { step, distance } = next;
    if (found.has(step)) continue;
    found.add(step);
    // An invocation says little that its answer does not, and what the client did before it says nothing.
    const add = (cause: ViewChange | undefined, more: number) =>
      cause && queue.push({ step: cause, distance: distance + more + Number(run.isInvocation(cause)) });
    if (!step.event || run.isInvocation(step)) continue;
    add(run.senderOf(step), DISTANCE.message);
    add(run.decisiveChange(step), DISTANCE.memory);
    add(run.unlikePrecedent(step), DISTANCE.memory);
    queue.sort((a, b) => a.distance - b.distance);
  }
  return [...found].map(({ record }) => record);
}

const typeOf = (output: ActorOutput): string => (output.kind === 'send' ? output.message : output.event).type;

/** Finds the causes of a step. Records do not say which step an output belongs to, so it repeats the steps. */
class CausalRun {
  readonly #states: RunStates;
  readonly #records: readonly TraceRecord[];

  constructor(states: RunStates, records: readonly TraceRecord[]) {
    this.#states = states;
    this.#records = records;
  }

  /** The step that a record describes, or whose output it is. The output may have waited for the disk. */
  stepOf(index: number): ViewChange | undefined {
    const record = this.#records[index];
    const { changes } = this.#states;
    if (record?.type !== 'send' && record?.type !== 'emit') return changes.find((each) => each.record === index);
    const actor = record.type === 'send' ? record.from : record.actor;
    const value = record.type === 'send' ? record.message : record.event;
    const isAlike = (output: ActorOutput) =>
      output.kind === 'send'
        ? record.type === 'send' && output.to === record.to && typeOf(output) === value.type
        : record.type === 'emit' && typeOf(output) === value.type;
    const isSame = (output: ActorOutput) =>
      isAlike(output) && isSameValue(output.kind === 'send' ? output.message : output.event, value);
    const last = changes.findLast((each) => each.actor === actor && each.record < index);
    // A record that hides a secret differs from its output.
    return this.#search(last, (step) => step.event && this.#outputs(step)?.some(record.hidden ? isAlike : isSame));
  }

  /** Whether a step begins an operation, and ends none. */
  isInvocation(step: ViewChange): boolean {
    const events = this.#outputs(step)?.flatMap((each) => (each.kind === 'emit' ? each.event : [])) ?? [];
    const own = events.filter(isOperationEvent);
    return own.length > 0 && own.every(({ type }) => type === 'operation.invoked');
  }

  senderOf({ record }: ViewChange): ViewChange | undefined {
    const arrival = this.#records[record - 1];
    const id = arrival?.type === 'receive' ? arrival.id : undefined;
    if (id === undefined) return undefined;
    return this.stepOf(
      this.#records.findLastIndex((each, at) => at < record && each.type === 'send' && each.id === id),
    );
  }

  decisiveChange(step: ViewChange): ViewChange | undefined {
    const actual = this.#outputs(step);
    return this.#search(
      step.previous,
      ({ previous, snapshot }) =>
        previous && previous.snapshot !== snapshot && !isSameValue(this.#outputs({ ...step, previous }), actual),
    );
  }

  unlikePrecedent(step: ViewChange): ViewChange | undefined {
    const precedent = this.#search(step.previous, ({ event }) => event?.type === step.event?.type);
    const reaction = (each: ViewChange) => this.#outputs(each)?.map(typeOf);
    return precedent && !isSameValue(reaction(precedent), reaction(step)) ? precedent : undefined;
  }

  /** The latest change that passes a test, among `from` and the earlier ones of its actor. */
  #search(from: ViewChange | undefined, test: (change: ViewChange) => unknown): ViewChange | undefined {
    for (let change = from, left = MAX_BACK; change && left > 0; change = change.previous, left--)
      if (test(change)) return change;
    return undefined;
  }

  /** The outputs of a step. Undefined if it throws. */
  #outputs(step: ViewChange): readonly ActorOutput[] | undefined {
    return unlessThrown(() => repeat(new Stepper(this.#states.roles[step.view.role] as Protocol), step).outputs);
  }
}
