import { activeStates, isMachine, type PureActorRef, pathOf } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { refAt } from '../app/model/reach.ts';
import type { AppState, AppTransition, MemberStep } from '../app/model/state.ts';
import { chartIndexOf, defaultEntryStates, idsOf, selfAndAncestors } from '../targets/chart-index.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';

/** A state of a machine. */
export interface RouteTarget {
  readonly machine: AnyStateMachine;
  readonly state: string;
  /** `MEMBER:PATH`. */
  readonly actor: string;
}

/** The end of a run that enters a state. */
export interface Arrival {
  readonly end: AppState;
  readonly steps: number;
  /** Whether the last step also leaves the state. */
  readonly isPassing: boolean;
}

/** What the runs have done in one actor. */
interface ActorRecord {
  readonly states: Map<string, Arrival>;
  readonly taken: Set<string>;
  /** The transitions whose guards were evaluated, and those whose guards were true. */
  readonly asked: Set<string>;
  readonly allowed: Set<string>;
  /** For each state, the delayed transitions that have left it. */
  readonly timeouts: Map<string, Set<string>>;
}

/** Ids do not tell machines apart, and an action can create its child's machine anew in each run. */
const chartKeyOf = memoizeWeak((machine: AnyStateMachine) => JSON.stringify(chartIndexOf(machine).root.state));
const lengthOf = memoizeWeak(({ parent }: AppState['run']): number => (parent ? lengthOf(parent) + 1 : 0));
const compare = (a: Arrival, b: Arrival): number => Number(a.isPassing) - Number(b.isPassing) || a.steps - b.steps;

/** Keeps the best run to each state: the shortest that ends in it, or else the shortest that passes through it. */
export class Arrivals {
  /** The first error for each place in a chart. */
  readonly errors = new Map<string, string>();
  readonly #charts = new Map<string, Map<string, ActorRecord>>();

  /** The runs to all reached states. */
  get runs(): readonly AppState['run'][] {
    const records = [...this.#charts.values()].flatMap((actors) => [...actors.values()]);
    return records.flatMap(({ states }) => [...states.values()].map(({ end }) => end.run));
  }

  at(target: RouteTarget): Arrival | undefined {
    return this.recordOf(target)?.states.get(target.state);
  }

  recordOf({ machine, actor }: RouteTarget): ActorRecord | undefined {
    return this.#charts.get(chartKeyOf(machine))?.get(actor);
  }

  add(before: AppState | undefined, { state, members, isFatal }: AppTransition): void {
    for (const { failure } of members) if (failure) entryOf(this.errors, failure.place ?? '', () => failure.message);
    if (isFatal) return;
    const arrival = { end: state, steps: lengthOf(state.run), isPassing: false };
    for (const [member, { open }] of state.worlds)
      for (const { ref, snapshot } of open.actors.values()) {
        const record = this.#actor(member.name, ref)?.record;
        if (record) for (const { id } of activeStates(snapshot)) keep(record, id, arrival);
      }
    for (const step of members) this.#addPassed(before, step, { ...arrival, isPassing: true });
    for (const step of members) this.#addTimeout(before, step);
  }

  #addTimeout(before: AppState | undefined, { member, world, result }: MemberStep): void {
    const [first] = result?.transitions ?? [];
    const earlier = before?.worlds.get(member);
    const ref = first && refAt(earlier, first.actor);
    const owner = this.#actor(member.name, ref);
    const way = first && owner?.index.transitions.get(first.transition);
    if (!ref || !owner || way?.transition.kind !== 'after') return;
    const [was = [], now = []] = [earlier, world].map((each) => {
      const snapshot = each?.open.actors.get(ref)?.snapshot;
      return snapshot && activeStates(snapshot).map(({ id }) => id);
    });
    const left = was.filter((id) => !now.includes(id) || (way.transition.reenter && id === way.source.state.id));
    for (const id of left) entryOf(owner.record.timeouts, id, () => new Set<string>()).add(way.transition.ref);
  }

  #addPassed(before: AppState | undefined, { member, world, result }: MemberStep, arrival: Arrival): void {
    if (!result) return;
    const earlier = before?.worlds.get(member);
    for (const ref of earlier ? result.born : [refAt(world, ''), ...result.born]) {
      const born = this.#actor(member.name, ref);
      if (born) for (const id of idsOf(defaultEntryStates(born.index.root))) keep(born.record, id, arrival);
    }
    // A step can replace an actor by another with the same path.
    const ownerOf = (path: string, transition: string) =>
      [refAt(earlier, path), ...result.born.filter((ref) => pathOf(ref) === path), refAt(world, path)]
        .map((ref) => this.#actor(member.name, ref))
        .find((each) => each?.index.transitions.has(transition));
    for (const { actor, transition, condition, outcome } of result.guards) {
      const record = ownerOf(actor, transition)?.record;
      record?.asked.add(transition);
      if (!condition && outcome) record?.allowed.add(transition);
    }
    for (const { actor, transition } of result.transitions) {
      const owner = ownerOf(actor, transition);
      const source = owner?.index.transitions.get(transition)?.source;
      if (!owner || !source) continue;
      owner.record.taken.add(transition);
      for (const id of [...idsOf(selfAndAncestors(source)), ...owner.index.entered(transition)])
        keep(owner.record, id, arrival);
    }
  }

  #actor(member: string, ref: PureActorRef | undefined) {
    const machine: unknown = ref?.logic;
    if (!ref || !isMachine(machine)) return undefined;
    const actors = entryOf(this.#charts, chartKeyOf(machine), () => new Map<string, ActorRecord>());
    const empty = (): ActorRecord => ({
      states: new Map(),
      taken: new Set(),
      asked: new Set(),
      allowed: new Set(),
      timeouts: new Map(),
    });
    return { index: chartIndexOf(machine), record: entryOf(actors, `${member}:${pathOf(ref)}`, empty) };
  }
}

function keep({ states }: ActorRecord, id: string, arrival: Arrival): void {
  const known = states.get(id);
  if (!known || compare(arrival, known) < 0) states.set(id, arrival);
}
