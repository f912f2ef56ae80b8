import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode, AnyTransitionDefinition, EventObject } from 'xstate';
import { guardName, type TransitionRef, transitionsByRef } from '../chart/chart.ts';
import { kindOfAction, resolveAction } from '../chart/needs-actor.ts';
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

const namedTransitions = new WeakMap<AnyStateMachine, ReadonlyMap<TransitionRef, unknown>>();

/** As `outcomeOfEvent`, for an engine, which reports the selected transitions by their names. */
export function outcomeOfRefs(
  before: AnyMachineSnapshot,
  event: EventObject,
  refs: readonly TransitionRef[],
): EventOutcome {
  const { machine } = before;
  const byRef = namedTransitions.get(machine) ?? transitionsByRef(machine);
  namedTransitions.set(machine, byRef);
  const selected = refs.map((ref) => byRef.get(ref) as AnyTransitionDefinition);
  return outcomeOfEvent(before, event, selected);
}

/** Whether the transitions of a trigger have no target, and no action but one `sendTo` for each of `count` events. */
function onlySends({ before, selected = [] }: StepTrigger, count: number): boolean {
  const { machine } = before as AnyMachineSnapshot;
  const actions = selected.flatMap((each) => each.actions);
  const isSend = (action: unknown) => kindOfAction(resolveAction(machine, action)) === 'xstate.sendTo';
  return selected.every(({ target }) => !target) && actions.length === count && actions.every(isSend);
}

/** An actor that only passes an event on has the outcome at its children. An idle step has done nothing else. */
function outcomeOfTrigger(trigger: StepTrigger, isIdle: () => boolean): EventOutcome | undefined {
  const { target, before, event, selected, sent: all } = trigger;
  const own = selected && outcomeOfEvent(before as AnyMachineSnapshot, event, selected);
  if (!own?.taken || !all) return own;
  // XState tells a parent's `onSnapshot` even of an event that has changed nothing.
  const sent = all.filter((each) => !isSnapshotEvent(each.event));
  if (sent.length === 0 || sent.some((each) => each.target._parent !== target)) return own;
  if (!onlySends(trigger, sent.length) && !isIdle()) return own;
  const guards = new Set<string>();
  for (const each of sent) {
    const outcome = outcomeOfTrigger(each, isIdle);
    // A child that has ended, or that is no machine, selects nothing.
    if (outcome ? outcome.taken : each.target._snapshot !== each.before) return own;
    for (const guard of outcome?.guards ?? []) guards.add(guard);
  }
  return { taken: false, guards: [...guards] };
}

const isIdleStep = (step: StepTransaction): boolean =>
  !step.hasChanged && !step.hasActed && step.effects.length + step.emitted.length === 0;

/** The outcome of a step's first event, if an actor has handled that. Call it before a host marks the step as dirty. */
export function outcomeOfStep(step: StepTransaction): EventOutcome | undefined {
  const [first] = step.triggers;
  return first && outcomeOfTrigger(first, () => isIdleStep(step));
}
