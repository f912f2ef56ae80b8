import {
  ChartIndex,
  type IndexedState,
  type IndexedTransition,
  relativeStateName,
  restingLeaves,
  selfAndAncestors,
} from '../targets/chart-index.ts';
import { isRival } from '../targets/dead.ts';
import { transitionTitle, triggerTitle, withoutInternalIds } from '../targets/titles.ts';
import { type BehaviourRecord, chartOfRecord } from './record.ts';

/** A transition of one version of a machine. States are named by their paths, and the root by the empty one. */
export interface Handler {
  readonly actor: string;
  readonly title: string;
  readonly source: string;
  readonly targets: readonly string[];
  /** As `triggerOf` formats a stimulus. */
  readonly trigger: string;
  readonly isTested: boolean;
  /** The innermost states in which the machine may take the transition. */
  readonly leaves: readonly string[];
  /** Whether the machine may take the transition while a state is active. Undefined if it has no such state. */
  appliesIn(state: string): boolean | undefined;
}

/** The states and transitions of one version of a machine and its children. */
export class Outline {
  readonly handlers: readonly Handler[];
  readonly #states = new Map<string, ReadonlyMap<string, IndexedState>>();

  constructor({ machines }: BehaviourRecord) {
    this.handlers = machines.flatMap(({ path, root }) => {
      const untested = new Set<string>();
      const index = new ChartIndex(chartOfRecord(root, untested));
      const states = new Map([...index.states.values()].map((state) => [pathOf(state), state]));
      this.#states.set(path, states);
      return [...index.transitions].map(([ref, each]): Handler => {
        const { transition, source } = each;
        const leaves = restingLeaves(source).filter((leaf) => !index.endsIn(leaf) && isAskedIn(each, leaf));
        const prefix = transition.kind === 'event' ? 'on ' : '';
        return {
          actor: path,
          title: withoutInternalIds(`${path && `${path}: `}${transitionTitle(index, each)}`),
          source: pathOf(source),
          targets: index.targetsOf(ref).map((at) => pathOf((at.state.kind === 'history' && at.parent) || at)),
          trigger:
            transition.kind === 'after' ? 'after a delay' : withoutInternalIds(prefix + triggerTitle(transition)),
          isTested: !untested.has(ref),
          leaves: (leaves.length > 0 ? leaves : [source]).map(pathOf),
          appliesIn(name) {
            const state = states.get(name);
            return state && (isAskedIn(each, state) || areInOtherRegions(source, state));
          },
        };
      });
    });
  }

  /** The paths of a machine's states, without the root. */
  statesOf(actor: string): readonly string[] {
    return [...(this.#states.get(actor)?.keys() ?? [])].slice(1);
  }

  has(actor: string, state: string): boolean {
    return this.#states.get(actor)?.has(state) === true;
  }

  /** Returns the transitions with the same trigger and targets as one of either version. */
  like({ actor, trigger, targets }: Handler): readonly Handler[] {
    return this.handlers.filter(
      (each) => each.actor === actor && each.trigger === trigger && each.targets.join() === targets.join(),
    );
  }
}

const pathOf = (state: IndexedState): string => (state.parent ? relativeStateName(state) : '');

/** Whether a state is within a transition's source, and no state between them always takes the event first. */
function isAskedIn({ transition, source }: IndexedTransition, state: IndexedState): boolean {
  const line = selfAndAncestors(state);
  const overrides = ({ state: { transitions } }: IndexedState) =>
    transition.kind === 'event' && transitions.some((each) => isRival(each, transition) && each.guard === undefined);
  return line.includes(source) && !line.slice(0, line.indexOf(source)).some(overrides);
}

function areInOtherRegions(a: IndexedState, b: IndexedState): boolean {
  const common = selfAndAncestors(a).find((each) => selfAndAncestors(b).includes(each));
  return common !== a && common !== b && common?.state.kind === 'parallel';
}

/** Returns the states that both versions have, and in which only the previous one has a transition. */
export function statesThatLose(old: Handler, current: Outline): readonly string[] {
  const successors = current.like(old);
  const isKept = (leaf: string) =>
    successors.some(({ appliesIn, source }) => appliesIn(leaf) || source.startsWith(`${leaf}.`));
  return old.leaves.filter((leaf) => current.has(old.actor, leaf) && !isKept(leaf));
}

/** Whether a transition is neither in the previous version, nor has only moved to where it already applied. */
export function isNew(handler: Handler, previous: Outline, current: Outline): boolean {
  const siblingsIn = (outline: Outline) => outline.like(handler).filter(({ source }) => source === handler.source);
  const before = siblingsIn(previous);
  const isAdded = siblingsIn(current).length > before.length && before.every(({ title }) => title !== handler.title);
  if (before.length > 0) return isAdded;
  return !handler.leaves.every((leaf) => previous.like(handler).some(({ appliesIn }) => appliesIn(leaf)));
}
