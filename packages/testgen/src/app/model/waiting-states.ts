// Finds the states that may be stuck: their actor has ended, or their exits have guards.
// It reads only the chart and the running actors.
import { activeStates, type PureActorState, parentOf } from '@synod/statechart/internal';
import type { AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { type AppMember, activeActorsOf } from './member.ts';
import type { AppState } from './state.ts';

export const NO_STUCK_STATES = 'No state is stuck';

/** A state that the end of an invoked actor may be meant to leave, or that only guarded transitions leave. */
export interface Wait {
  readonly node: AnyStateNode;
  /** The state with the `invoke` or the exits: `node` or its parent. */
  readonly owner: AnyStateNode;
  readonly invoke?: AnyStateNode['invoke'][number];
  /** Whether the chart shows that the machine must not stay. Otherwise the state may be a view, or an intended end. */
  readonly mustLeave: boolean;
  /** Whether the state only chooses by `always`, and an outer state's handler can interrupt it. That is no way on. */
  readonly isInterruptible?: boolean;
}

/** An active state that waits. */
export interface WaitingState {
  readonly wait: Wait;
  readonly member: AppMember;
  /** The machine that is in the state. */
  readonly actor: PureActorState;
}

export const isWithin = (node: AnyStateNode | undefined, outer: AnyStateNode): boolean =>
  node !== undefined && (node === outer || isWithin(node.parent, outer));

export const transitionsOf = ({ transitions, always = [] }: AnyStateNode): readonly AnyTransitionDefinition[] =>
  [...transitions.values(), always].flat();

const hasTarget = ({ target }: AnyTransitionDefinition): boolean => !!target?.length;

/** A region may rest for good while the others go on. */
const isInRegion = ({ parent }: AnyStateNode): boolean =>
  !!parent && (parent.type === 'parallel' || isInRegion(parent));

const resultEventsOf = (id: string) => [`xstate.done.actor.${id}`, `xstate.error.actor.${id}`];

/**
 * A stuck state is a violation if each `onDone` has a target and one has no guard, or if it has an exit and no other
 * work: substates, a further actor, or a handler without a target. It is a warning if only some `onDone` have a target.
 * Any other state may stay, such as a last one that only sends a report.
 */
function waitOf(owner: AnyStateNode, invoke: NonNullable<Wait['invoke']>): Wait | undefined {
  const [done = [], error = []] = resultEventsOf(invoke.id).map((type) => owner.transitions.get(type));
  const inner = [...done, ...error].flatMap(({ target = [] }) =>
    target.filter(({ parent }) => isWithin(parent, owner)),
  );
  // If the results lead to substates, it is the initial substate that waits.
  const node = inner.length === 0 ? owner : owner.initial.target[0];
  if (!node?.parent || node.type === 'final' || inner.some((each) => isWithin(each, node))) return undefined;
  const hasOtherWork =
    node.type !== 'atomic' ||
    transitionsOf(node).some((each) => !hasTarget(each) && each.eventType && !each.eventType.startsWith('xstate.'));
  const mayLeave = done.some(hasTarget) || (!hasOtherWork && [...error, ...transitionsOf(node)].some(hasTarget));
  const goesOn = done.length > 0 && done.every(hasTarget) && (!hasOtherWork || done.some(({ guard }) => !guard));
  const mustLeave = goesOn || (!hasOtherWork && owner.invoke.length === 1 && !isInRegion(node));
  return mayLeave ? { node, owner, invoke, mustLeave } : undefined;
}

/** A state without exits of its own is an intended end. Those of a final state belong to its parent. */
function waitForGuardsOf(node: AnyStateNode): Wait | undefined {
  const owner = node.type === 'final' ? node.parent : node.type === 'atomic' && node;
  if (!owner || !transitionsOf(owner).some((each) => mayExit(each, owner))) return undefined;
  const exits = exitsOf({ node, owner, mustLeave: false });
  // A state that only chooses where to go cannot be meant as an end. A timer with one exit may be a limited retry.
  const isChoice = [...exits, ...transitionsOf(owner)].every(
    ({ eventType }) => !eventType || (exits.length > 1 && eventType.startsWith('xstate.after.')),
  );
  const mustLeave = isChoice && owner.invoke.length === 0 && !isInRegion(node);
  const isInterruptible =
    node.type === 'atomic' &&
    node.invoke.length === 0 &&
    !isInRegion(node) &&
    transitionsOf(node).every(({ eventType, guard }) => !eventType && guard) &&
    exits.some(({ eventType }) => eventType && !eventType.startsWith('xstate.'));
  if (isInterruptible) return { node, owner, mustLeave: false, isInterruptible };
  return exits.every(({ guard }) => guard) ? { node, owner, mustLeave } : undefined;
}

const waitsOf = memoizeWeak((owner: AnyStateNode) =>
  [...owner.invoke.map((invoke) => waitOf(owner, invoke)), waitForGuardsOf(owner)].flatMap((wait) => wait ?? []),
);

const waitsAmong = memoizeWeak((active: readonly AnyStateNode[]) =>
  active.flatMap(waitsOf).filter(({ node }) => active.includes(node)),
);

export function waitingStatesIn({ worlds }: AppState): readonly WaitingState[] {
  const found: WaitingState[] = [];
  for (const [member, world] of worlds) {
    const actors = activeActorsOf(world);
    for (const actor of actors)
      for (const wait of actor.kind === 'machine' ? waitsAmong(activeStates(actor.snapshot)) : []) {
        const isPending = ({ ref, kind }: PureActorState) =>
          parentOf(ref) === actor.ref &&
          (ref.id === wait.invoke?.id || (kind === 'promise' && wait.owner.invoke.some(({ id }) => id === ref.id)));
        if (!wait.invoke || !actors.some(isPending)) found.push({ wait, member, actor });
      }
  }
  return found;
}

/** Returns the innermost state that contains all the given ones. */
const commonAncestorOf = (from: AnyStateNode, others: readonly AnyStateNode[]): AnyStateNode =>
  !from.parent || others.every((each) => isWithin(each, from)) ? from : commonAncestorOf(from.parent, others);

/** Whether a transition may exit a state, if both that state and the transition's source are active. */
export function mayExit({ source, target = [], reenter }: AnyTransitionDefinition, node: AnyStateNode): boolean {
  if (target.length === 0) return false;
  if (!reenter && target.every((each) => isWithin(each, source))) return isWithin(node.parent, source);
  const parents = target.map((each) => each.parent ?? each);
  return isWithin(node, commonAncestorOf(source.parent ?? source, parents));
}

/** Lists the transitions that may still leave a waiting state, whatever their guards say. */
export const exitsOf = memoizeWeak(({ node, invoke }: Wait): readonly AnyTransitionDefinition[] => {
  const all = stateNodesOf(node.machine.root);
  const unfinished =
    node.parent?.type === 'compound' && node.type !== 'final' ? all.filter((each) => isWithin(node.parent, each)) : [];
  const impossible = [
    ...(invoke ? resultEventsOf(invoke.id) : []),
    ...unfinished.map(({ id }) => `xstate.done.state.${id}`),
  ];
  const canBeActive = (other: AnyStateNode) => {
    const common = commonAncestorOf(node, [other]);
    return common === node || common === other || common.type === 'parallel';
  };
  return all
    .filter(canBeActive)
    .flatMap(transitionsOf)
    .filter((each) => !impossible.includes(each.eventType) && mayExit(each, node));
});

/** Lists the event types that lead from an interruptible state to another one that stays, whatever their payloads. */
export function interruptionsOf({ node, isInterruptible }: Wait): readonly string[] {
  if (!isInterruptible) return [];
  const handlers = stateNodesOf(node.machine.root)
    .filter((each) => isWithin(node, each))
    .flatMap(transitionsOf);
  const mayLeadBack = (target: AnyStateNode) =>
    stateNodesOf(target).some(({ type, always }) => type === 'history' || always?.length);
  const leadsAway = ({ guard, target = [] }: AnyTransitionDefinition) =>
    !guard && target.length > 0 && !target.some(mayLeadBack);
  const mayStay = handlers.filter((each) => !leadsAway(each)).map(({ eventType }) => eventType);
  return handlers
    .map(({ eventType }) => eventType)
    .filter((type) => !type.startsWith('xstate.') && !mayStay.includes(type));
}
