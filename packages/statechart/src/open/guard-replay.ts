import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { type GuardExplainer, type GuardOutcome, GuardTap } from './guards.ts';

/** A microstep from XState's inspection events. */
export interface SeenMicrostep {
  readonly event: EventObject;
  /** The snapshot after the microstep. */
  readonly snapshot: AnyMachineSnapshot;
  /** The transitions that were taken, as they are defined in the machine. */
  readonly transitions: readonly object[];
}

/**
 * The parts of XState's state nodes needed to select eventless transitions (5.33;
 * checked by test/guard-replay.test.ts).
 */
interface Node {
  readonly type: string;
  readonly parent?: Node;
  readonly always?: readonly { readonly guard?: TappedGuard }[];
}

/** The wrapper that `GuardTap` installs in place of a guard. */
interface TappedGuard {
  check(snapshot: AnyMachineSnapshot, args: { readonly context: unknown; readonly event: EventObject }): boolean;
}

interface Asked {
  /** The enabled transitions. */
  readonly found: readonly object[];
  readonly outcomes: readonly GuardOutcome[];
}

/** Actors of the same machine share one tap. */
const taps = new WeakMap<AnyStateMachine, GuardTap>();

const NOTHING: Asked = { found: [], outcomes: [] };

/**
 * Finds the guard outcomes in a live actor's steps, which XState does not report, by evaluating the guards again as
 * `snapshot.can(event)` does. If an impure guard selects different transitions the second time, nothing is reported.
 * It serves released programs, and explains the past refusals of entities. Traces use `GuardRecorder`.
 */
export class GuardReplay {
  readonly #machine: AnyStateMachine;
  readonly #tap: GuardTap;
  readonly #explain: GuardExplainer | undefined;
  /** The latest snapshot of the current macrostep. */
  #at: AnyMachineSnapshot | undefined;
  /** The eventless transitions that are enabled next. */
  #eventless = NOTHING;

  constructor(machine: AnyStateMachine, explain?: GuardExplainer) {
    this.#explain = explain;
    this.#machine = machine;
    this.#tap = taps.get(machine) ?? new GuardTap(machine);
    taps.set(machine, this.#tap);
  }

  /**
   * Returns the guard outcomes of a microstep, plus the final `always` checks if it is the last.
   * `before` is the snapshot before the macrostep.
   */
  microstep(before: AnyMachineSnapshot, { event, snapshot, transitions }: SeenMicrostep): readonly GuardOutcome[] {
    // The initial step has no previous snapshot to evaluate guards on.
    if (event.type === 'xstate.init') return [];
    const from = this.#at ?? before;
    const isEventless = this.#eventless.found.length > 0;
    const asked = isEventless ? this.#eventless : this.#ask(() => this.#machine.getTransitionData(from, event));
    const isChanged = !isEventless || snapshot !== from;
    this.#at = snapshot;
    this.#eventless = snapshot.status === 'active' && isChanged ? this.#ask(() => eventless(snapshot, event)) : NOTHING;
    const reported = isConsistent(asked.found, transitions) ? asked.outcomes : [];
    return this.#eventless.found.length > 0 ? reported : [...reported, ...this.#eventless.outcomes];
  }

  /** Returns the guard outcomes of a step that threw in its first microstep, which XState does not report. */
  failed(before: AnyMachineSnapshot, event: EventObject): readonly GuardOutcome[] {
    return this.#at ? [] : this.#ask(() => this.#machine.getTransitionData(before, event)).outcomes;
  }

  /** Call this at the end of each macrostep. */
  rest(): void {
    this.#at = undefined;
    this.#eventless = NOTHING;
  }

  #ask(select: () => readonly object[]): Asked {
    const outcomes: GuardOutcome[] = [];
    try {
      return { found: this.#tap.during((outcome) => outcomes.push(outcome), select, this.#explain), outcomes };
    } catch {
      // The actor threw the same error and reports it itself.
      return this.#explain ? { found: [], outcomes } : NOTHING;
    }
  }
}

/** Whether the taken transitions agree with the enabled ones. Conflict resolution may have removed some. */
const isConsistent = (found: readonly object[], taken: readonly object[]): boolean =>
  taken.every((each) => found.includes(each)) && taken.length > 0 === found.length > 0;

/** Returns the first enabled eventless transition for each leaf state, searching from the leaf to the root. */
function eventless(snapshot: AnyMachineSnapshot, event: EventObject): readonly object[] {
  const found = new Set<object>();
  const args = { context: snapshot.context, event };
  for (const leaf of snapshot._nodes as unknown as readonly Node[]) {
    if (leaf.type !== 'atomic' && leaf.type !== 'final') continue;
    for (let node: Node | undefined = leaf; node; node = node.parent) {
      const first = node.always?.find(({ guard }) => !guard || guard.check(snapshot, args));
      if (!first) continue;
      found.add(first);
      break;
    }
  }
  return [...found];
}
