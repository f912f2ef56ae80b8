import { dialectOf } from './dialect.ts';
import { isAtomic, isDescendant, isHistory, type StateNode } from './nodes.ts';

/** The states that history states remember, by the id of the history state: a snapshot's `historyValue`. */
export type HistoryValue = Readonly<Record<string, readonly StateNode[] | undefined>>;

/** What one history state remembered when a microstep was planned. Undefined if its parent had never been exited. */
export type HistoryRead = readonly [id: string, states: readonly StateNode[] | undefined];

/** Whether `history` has the same states, in the same order, as each of `reads`. */
export function agreesWith(reads: readonly HistoryRead[], history: HistoryValue): boolean {
  for (let at = 0; at < reads.length; at++) {
    const [id, then] = reads[at] as HistoryRead;
    const now = history[id];
    if (now !== then && (now?.length !== then?.length || now?.some((state, index) => state !== then?.[index])))
      return false;
  }
  return true;
}

/** The history during the planning of one microstep. It notes what the plan depends on, and what it changes. */
export class PlannedHistory {
  readonly reads = new Map<string, readonly StateNode[] | undefined>();
  /** The new entries of the history. Undefined if no parent of a history state is exited. */
  recorded: HistoryValue | undefined;
  readonly #before: HistoryValue;

  constructor(before: HistoryValue) {
    this.#before = before;
  }

  /** Makes the history states of `exited` remember its active children, or its active leaves if they are deep. */
  record(exited: StateNode, active: readonly StateNode[]): void {
    for (const { id, history } of Object.values(exited.states).filter(isHistory)) {
      const states = active.filter((state) =>
        history === 'deep' ? isAtomic(state) && isDescendant(state, exited) : state.parent === exited,
      );
      this.recorded = { ...this.recorded, [id]: states };
    }
  }

  /** The states to which a history state leads. This is its parent's `initial.target` if it takes that transition. */
  statesOf(node: StateNode): readonly StateNode[] {
    return this.#remembered(node) ?? defaultTargetsOf(node);
  }

  /** Replaces the history states among `targets` with the states to which they lead. */
  resolve(targets: readonly StateNode[]): readonly StateNode[] {
    if (!targets.some(isHistory)) return targets;
    // XState can activate a history state, which then remembers itself. So remembered states are not resolved again.
    return targets.flatMap((state) =>
      isHistory(state) ? (this.#remembered(state) ?? this.resolve(defaultTargetsOf(state))) : state,
    );
  }

  #remembered({ id, machine }: StateNode): readonly StateNode[] | undefined {
    if (this.recorded?.[id]) return this.recorded[id];
    // A restored history can have the states of another copy of the machine, or plain data before XState 5.19.3.
    const states = this.#before[id]?.map((state) => (state.machine === machine ? state : stateAt(machine, state.id)));
    this.reads.set(id, states);
    return states;
  }
}

/** The targets of a history state that remembers nothing. As in XState, a wrong target throws only when it is used. */
function defaultTargetsOf({ config: { target }, parent, machine }: StateNode): readonly StateNode[] {
  const owner = parent as StateNode;
  if (!target) {
    const entersRegions = owner.type === 'parallel' && dialectOf(machine).entersRegionsWithoutHistory;
    return entersRegions ? [owner] : (owner.initial.target as readonly StateNode[]);
  }
  // XState finds paths only below an id, which another state may share.
  const ofOwner = Object.create(machine, { idMap: { value: new Map([[owner.id, owner]]) } });
  return [target].flat().map((each) => {
    if (typeof each !== 'string') return each;
    return each.startsWith('#') ? (machine.getStateNodeById(each) as never) : stateAt(ofOwner, owner.id, `.${each}`);
  });
}

/** Finds a state by an exact id, which may contain dots, and a path below it. */
const stateAt = (machine: StateNode['machine'], id: string, path = ''): StateNode =>
  machine.getStateNodeById(`#${id.replace(/[\\.]/g, '\\$&')}${path}`) as never;
