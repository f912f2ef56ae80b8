import type { Address } from '@synod/protocol';
import { toTimedEvent } from '@synod/protocol/internal/define';
import { durableState, type HostStep, Stepper } from '@synod/protocol/internal/host';
import { unlessThrown } from '@synod/statechart/internal';
import type { AnyMachineSnapshot } from 'xstate';
import type { RunStates, ViewChange } from './run-states.ts';
import { isSameValue } from './values.ts';

export type Fields = Readonly<Record<string, unknown>>;

export type RepeatedStep = HostStep & { readonly transitions: readonly string[] };

/** Repeats a start, step or crash with the protocol of `stepper`. */
export function repeat(stepper: Stepper, { actor, event, previous, view }: ViewChange, input?: object): RepeatedStep {
  const { machine, durable } = stepper.protocol;
  const transitions: string[] = [];
  const before = previous?.snapshot as AnyMachineSnapshot | undefined;
  if (!event || !before) {
    const recovered = before && durableState(durable, (view.up ? before.context : view.context) as Fields);
    return { ...stepper.start(Stepper.input(actor, 1, recovered, input)), transitions };
  }
  // A snapshot refers to the state nodes of its own machine.
  const history = Object.entries(before.historyValue ?? {}).map(([key, nodes]) => [
    key,
    nodes.map(({ id }) => machine.getStateNodeById(id)),
  ]);
  const snapshot = machine.resolveState({
    value: before.value,
    context: before.context,
    historyValue: Object.fromEntries(history),
  });
  return { ...stepper.take(snapshot, event, (_, refs) => transitions.push(...refs)), transitions };
}

/**
 * Gives a crash the context from before it, if that explains the state in which the actor would restart. That state
 * itself is only an estimate of the disk, because a start may change durable fields.
 */
export function withDiskOfCrash(stepper: Stepper, change: ViewChange, input: object | undefined): ViewChange {
  if (change.up || !change.previous) return change;
  const before = { ...change, view: { ...change.view, context: change.previous.view.context } };
  const stored = (context: unknown) => durableState(stepper.protocol.durable, context as Fields);
  const restarted = unlessThrown(() => stored(repeat(stepper, before, input).snapshot.context));
  return isSameValue(restarted, stored(change.view.context)) ? before : change;
}

/**
 * Rates what a stuck run lacks because `from` takes step `ours` instead of `theirs`: 2 if the state of an actor would
 * differ, 1 if a receiver would only answer, and otherwise 0.
 */
export function missedEffect(from: Address, ours: HostStep, theirs: HostStep, run: RunStates): number {
  const differs = (one: ViewChange['snapshot'], other: ViewChange['snapshot']) =>
    !isSameValue([one.value, one.context], [other.value, other.context]);
  const effects = theirs.outputs.map((output) => {
    if (output.kind !== 'send' || ours.outputs.some((each) => isSameValue(each, output))) return 0;
    const [last] = run.historyOf(output.to);
    const protocol = last?.up && run.roles[last.view.role];
    if (!protocol) return 0;
    const event = toTimedEvent({ ...output.message, from }, 0);
    const step = unlessThrown(() => repeat(new Stepper(protocol), { ...last, previous: last, event }));
    return step && differs(step.snapshot, last.snapshot) ? 2 : Math.min(1, step?.outputs.length ?? 0);
  });
  return Math.max(differs(ours.snapshot, theirs.snapshot) ? 2 : 0, ...effects);
}
