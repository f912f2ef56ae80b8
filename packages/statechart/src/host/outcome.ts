import type { AnyMachineSnapshot, AnyStateNode, AnyTransitionDefinition, EventObject } from 'xstate';
import { guardName } from '../chart.ts';
import { isSnapshotEvent, type StepTransaction, type StepTrigger } from './transaction.ts';

/**
 * Whether an event took a transition.
 * If not, `guards` names those that refused it, and is empty if the state does not handle it.
 * A composed guard is named as a whole, such as `isManager and not isAuthor`. One without a name is `(inline)`.
 */
export type EventOutcome =
  { readonly taken: true; readonly guards?: undefined } | { readonly taken: false; readonly guards: readonly string[] };

type InternalNode = AnyStateNode & { next(snapshot: AnyMachineSnapshot, event: EventObject): unknown };

const TAKEN: EventOutcome = Object.freeze({ taken: true });

/** As for `snapshot.can`, a transition without a target and without actions forbids its event. */
const isAllowed = ({ target, actions }: AnyTransitionDefinition): boolean => target !== undefined || actions.length > 0;

/** JavaScript names an anonymous function after its property. */
const nameOf = (guard: unknown): string =>
  typeof guard === 'function' && guard.name === 'guard' ? '(inline)' : guardName(guard);

/** The outcome of an event, from the transitions XState has `selected`. It calls none of the machine's guards. */
export function outcomeOfEvent(
  before: AnyMachineSnapshot,
  event: EventObject,
  selected: readonly AnyTransitionDefinition[],
): EventOutcome {
  if (selected.some(isAllowed)) return TAKEN;
  const guards = new Set<string>();
  const standIn = (transition: AnyTransitionDefinition) => ({
    actions: [],
    guard: () => selected.includes(transition) || void guards.add(nameOf(transition.guard)),
  });
  const search = (node: AnyStateNode): boolean => {
    const active = Object.values(node.states).filter((child) => before._nodes.includes(child));
    if (active.map(search).includes(true)) return true;
    // XState picks the candidates itself, because its versions differ in whether a wildcard follows an exact match.
    const transitions = new Map(Array.from(node.transitions, ([type, all]) => [type, all.map(standIn)]));
    return (node as InternalNode).next.call({ transitions }, before, event) !== undefined;
  };
  search(before.machine.root);
  return { taken: false, guards: [...guards] };
}

/**
 * The outcome at the children, if the step has done nothing but pass its event on, and no child has taken it.
 * XState calls `onSnapshot` even then, so its changes do not count. Undefined for all other steps.
 */
function refusalByChildren(step: StepTransaction): EventOutcome | undefined {
  const [first] = step.triggers;
  if (!first?.sent || (step.hadChanged ?? step.hasChanged) || step.effects.length + step.emitted.length > 0)
    return undefined;
  const guards = new Set<string>();
  for (const { before, event, selected } of lastReceiversOf(first)) {
    // A child that has ended selects nothing. Nor does an actor that was busy, and has handled the event later.
    if (!selected && step.hasChanged) return undefined;
    const outcome = selected && outcomeOfEvent(before as AnyMachineSnapshot, event, selected);
    if (outcome?.taken) return undefined;
    for (const guard of outcome?.guards ?? []) guards.add(guard);
  }
  return { taken: false, guards: [...guards] };
}

function lastReceiversOf(trigger: StepTrigger): readonly StepTrigger[] {
  const sent = trigger.sent?.filter(({ event }) => !isSnapshotEvent(event)) ?? [];
  return sent.length > 0 ? sent.flatMap(lastReceiversOf) : [trigger];
}

/** The outcome of a step's first event, if an actor has handled that. Call it before a host marks the step as dirty. */
export function outcomeOfStep(step: StepTransaction): EventOutcome | undefined {
  const [first] = step.triggers;
  const own = first?.selected && outcomeOfEvent(first.before as AnyMachineSnapshot, first.event, first.selected);
  return (own?.taken && refusalByChildren(step)) || own;
}
