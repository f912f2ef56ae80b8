import type { TransitionRef } from '@synod/protocol/internal';
import type { StateValue } from 'xstate';
import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import type { ActorPath, Stimulus } from '../steps/test-case.ts';
import { type ChartIndex, type IndexedTransition, selfAndAncestors } from './chart-index.ts';
import { guardConditionsAt } from './conditions.ts';
import { type DeadChartParts, findDeadChartParts, isDeadTarget } from './dead.ts';
import { observedEffects } from './effects.ts';
import {
  type ActiveStateTargets,
  analyseChart,
  type ChartAnalysis,
  type CoveredTargets,
  type RunningChart,
  unionOfLists,
} from './facts.ts';
import { successorTransitions } from './follow.ts';
import { chartTargets, guardTargets } from './of-chart.ts';
import { COVERAGE_KINDS, type CoverageKind, type CoverageTarget } from './target.ts';
import { transitionTitle } from './titles.ts';

/** The limit for one transition, which may compute the names of its fields and events. */
const MAX_EFFECTS = 100;

/** A condition that must be reachable, such as a protocol's `sometimes` property. */
export interface ReachabilityGoal {
  readonly name: string;
  holds(world: SubjectState): boolean;
}

/**
 * For each machine, maps each possible next transition to the transition that would precede it, for transition-pair
 * coverage. This is tracked per run, because two runs can reach the same state by different transitions.
 */
export type TransitionPredecessors = ReadonlyMap<ActorPath, ReadonlyMap<TransitionRef, TransitionRef>>;

/** Tracks a machine's coverage targets, and computes the targets that each step covers. */
export class CoverageTracker {
  readonly #kinds: ReadonlySet<CoverageKind>;
  readonly #sometimes: readonly ReachabilityGoal[];
  readonly #charts: ReadonlyMap<ActorPath, ChartAnalysis>;
  readonly #targets = new Map<string, CoverageTarget>();
  readonly #effectCounts = new Map<IndexedTransition, number>();
  readonly #covered = new Set<string>();
  /** The targets that static analysis proves unreachable. */
  readonly #dead = new Set<string>();
  /** The states entered and the transitions taken so far, regardless of the requested kinds of coverage. */
  readonly #seen = new Set<string>();

  constructor(
    { charts, machine }: Pick<TestSubject, 'charts' | 'machine'>,
    kinds: readonly CoverageKind[],
    sometimes: readonly ReachabilityGoal[] = [],
  ) {
    this.#kinds = new Set(kinds);
    this.#sometimes = kinds.includes('sometimes') ? sometimes : [];
    const facts = new Map<ActorPath, ChartAnalysis>();
    for (const [actor, chart] of charts) {
      const { index, dead } = analyseChart(chart);
      const conditions = this.#kinds.has('guards') ? guardConditionsAt(machine, actor) : undefined;
      const targets = COVERAGE_KINDS.filter((kind) => this.#kinds.has(kind)).flatMap((kind) =>
        chartTargets(kind, actor, index, conditions),
      );
      for (const target of targets) {
        this.#targets.set(target.id, target);
        if (isDeadTarget(target, dead)) this.#dead.add(target.id);
      }
      const regions = targets.filter((each) => each.kind === 'regions');
      facts.set(actor, {
        actor,
        index,
        followers: this.#kinds.has('pairs') ? successorTransitions(index) : new Map(),
        active: { byObject: new WeakMap(), byText: new Map() },
        taken: new Map(),
        dead,
        regions,
      });
    }
    this.#charts = facts;
    for (const { name } of this.#sometimes) {
      const id = `sometimes||${name}`;
      this.#targets.set(id, { kind: 'sometimes', id, title: name, actor: '', name });
    }
  }

  get targets(): readonly CoverageTarget[] {
    return [...this.#targets.values()];
  }

  /** Whether every target is covered or dead. */
  get complete(): boolean {
    return this.#covered.size + this.#dead.size === this.#targets.size;
  }

  /** Whether more targets may appear. Effects become targets only when they are observed. */
  get isOpen(): boolean {
    return this.#kinds.has('effects');
  }

  get coveredCount(): number {
    return this.#covered.size;
  }

  isCovered(id: string): boolean {
    return this.#covered.has(id);
  }

  /** Whether a state was active after some step, or entered within one. */
  wasActive(actor: ActorPath, state: string): boolean {
    return this.#seen.has(`state ${actor}|${state}`);
  }

  isTaken(actor: ActorPath, transition: TransitionRef): boolean {
    return this.#seen.has(`transition ${actor}|${transition}`);
  }

  /** The transitions that are not dead but were never taken. */
  get missed(): readonly (IndexedTransition & { readonly actor: ActorPath })[] {
    return [...this.#charts.values()].flatMap(({ actor, index, dead }) =>
      [...index.transitions].flatMap(([ref, each]) =>
        this.isTaken(actor, ref) || dead.transitions.has(ref) ? [] : [{ ...each, actor }],
      ),
    );
  }

  deadIn(actor: ActorPath): DeadChartParts | undefined {
    return this.#charts.get(actor)?.dead;
  }

  indexOf(actor: ActorPath): ChartIndex | undefined {
    return this.#charts.get(actor)?.index;
  }

  /** A starting point may be in a state that no path of the chart leads to. */
  #reviveFrom(start: SubjectState): void {
    for (const { facts, value } of this.#machines(start)) {
      const { actor, index, dead } = facts;
      const active = [...index.active(value)];
      if (!active.some((id) => dead.states.has(id))) continue;
      const alive = [...index.states.keys()].filter((id) => !dead.states.has(id));
      facts.dead = findDeadChartParts(index, [...alive, ...active]);
      for (const target of this.#targets.values())
        if (target.actor === actor && !isDeadTarget(target, facts.dead)) this.#dead.delete(target.id);
    }
  }

  /** Returns all targets that a step covers, including already covered ones, and the updated history for pair coverage. */
  take(
    trail: TransitionPredecessors,
    stimulus: Stimulus | undefined,
    taken: SubjectStep,
    before?: SubjectState,
  ): { readonly trail: TransitionPredecessors; readonly covers: readonly string[] } {
    const { transitions, guards, world } = taken;
    if (!stimulus) this.#reviveFrom(world);
    const parts: (readonly string[])[] = [];
    // If no transition was taken, the active states are unchanged.
    if (!stimulus || transitions.length > 0)
      for (const { facts, value } of this.#machines(world)) parts.push(this.#active(facts, value).covers);
    const isWait = stimulus !== undefined && 'wait' in stimulus;
    for (const each of transitions) {
      const part = this.#part(each);
      if (part) parts.push(isWait ? part.coversByTime : part.covers);
    }
    const covers = new Set<string>();
    const isTraced = this.#kinds.has('pairs') && transitions.length > 0;
    const after = isTraced ? this.#coverPairs(trail, taken, covers) : trail;
    if (this.#kinds.has('guards')) for (const outcome of guards) this.#coverGuard(outcome, covers);
    if (this.#kinds.has('effects')) this.#coverEffects(taken, before, covers);
    for (const { name, holds } of this.#sometimes) if (holds(world)) covers.add(`sometimes||${name}`);
    if (covers.size > 0) parts.push([...covers].filter((id) => this.#targets.has(id)));
    return { trail: after, covers: unionOfLists(parts) };
  }

  /** Marks targets as covered, and returns the newly covered ones. */
  cover(ids: readonly string[]): readonly string[] {
    const fresh = ids.filter((id) => !this.#covered.has(id));
    for (const id of fresh) this.#covered.add(id);
    return fresh;
  }

  /**
   * Returns a key of the uncovered transition pairs that a run could complete next. It distinguishes runs that
   * reached the same state.
   */
  distinction(world: SubjectState, trail: TransitionPredecessors): string {
    if (!this.#kinds.has('pairs')) return '';
    const open: string[] = [];
    for (const { facts, value } of this.#machines(world)) {
      const active = this.#active(facts, value).ids;
      for (const [second, first] of trail.get(facts.actor) ?? []) {
        const source = facts.index.transitions.get(second)?.source.state.id;
        const id = `pairs|${facts.actor}|${first}>${second}`;
        if (source !== undefined && active.has(source) && !this.#covered.has(id)) open.push(id);
      }
    }
    return open.sort().join('\n');
  }

  /** Returns the running machines whose charts are known. */
  #machines(world: SubjectState): readonly RunningChart[] {
    const root = this.#charts.get('');
    if (root && this.#charts.size === 1) return [{ facts: root, value: world.value }];
    return world.actors.flatMap(({ path, value }) => {
      const facts = this.#charts.get(path);
      return facts && value !== undefined ? [{ facts, value }] : [];
    });
  }

  #active(facts: ChartAnalysis, value: StateValue): ActiveStateTargets {
    const { byObject, byText } = facts.active;
    const same = typeof value === 'object' ? byObject.get(value) : undefined;
    if (same) return same;
    const key = JSON.stringify(value);
    const active = byText.get(key) ?? this.#activeIn(facts, value);
    byText.set(key, active);
    if (typeof value === 'object') byObject.set(value, active);
    return active;
  }

  #activeIn({ actor, index, regions }: ChartAnalysis, value: StateValue): ActiveStateTargets {
    const ids = index.active(value);
    const whole = regions.filter(({ states }) => states.every((state) => ids.has(state)));
    for (const id of ids) this.#seen.add(`state ${actor}|${id}`);
    const covers = [...[...ids].map((id) => `states|${actor}|${id}`), ...whole.map(({ id }) => id)];
    return { ids, covers: covers.filter((id) => this.#targets.has(id)) };
  }

  /** Marks a transition as taken and returns its targets. Returns undefined if it is in no known chart. */
  #part({ actor, transition }: SubjectStep['transitions'][number]): CoveredTargets | undefined {
    const facts = this.#charts.get(actor);
    const known = facts?.taken.get(transition);
    if (known) return known;
    const source = facts?.index.transitions.get(transition)?.source;
    if (!facts || !source) return undefined;
    // Include the source: a state that is left during startup appears nowhere else.
    const states = new Set([
      ...facts.index.entered(transition),
      ...selfAndAncestors(source).map(({ state }) => state.id),
    ]);
    this.#seen.add(`transition ${actor}|${transition}`);
    for (const id of states) this.#seen.add(`state ${actor}|${id}`);
    const entered = [...states].map((id) => `states|${actor}|${id}`);
    const targets = (ids: readonly string[]) => ids.filter((id) => this.#targets.has(id));
    const taken = `transitions|${actor}|${transition}`;
    const part: CoveredTargets = {
      covers: targets([taken, ...entered]),
      coversByTime: targets([taken, `delays|${actor}|${transition}`, ...entered]),
    };
    facts.taken.set(transition, part);
    return part;
  }

  #coverPairs(
    trail: TransitionPredecessors,
    { transitions }: SubjectStep,
    covers: Set<string>,
  ): TransitionPredecessors {
    const after = new Map([...trail].map(([actor, next]) => [actor, new Map(next)]));
    for (const { actor, transition } of transitions) {
      const facts = this.#charts.get(actor);
      if (!facts?.index.transitions.has(transition)) continue;
      const next = after.get(actor) ?? new Map<TransitionRef, TransitionRef>();
      const before = next.get(transition);
      if (before !== undefined) covers.add(`pairs|${actor}|${before}>${transition}`);
      for (const follower of facts.followers.get(transition) ?? []) next.set(follower, transition);
      after.set(actor, next);
    }
    return after;
  }

  /** A condition that is not in the chart becomes a target when it is first evaluated. */
  #coverGuard({ actor, transition, condition, outcome }: SubjectStep['guards'][number], covers: Set<string>): void {
    const facts = this.#charts.get(actor);
    if (!facts?.index.transitions.has(transition)) return;
    const id = `guards|${actor}|${transition}|${condition}|${outcome}`;
    if (!this.#targets.has(id))
      for (const target of guardTargets(actor, facts.index, transition, condition))
        this.#targets.set(target.id, target);
    covers.add(id);
  }

  /** An effect becomes a target when it is first observed. */
  #coverEffects(taken: SubjectStep, before: SubjectState | undefined, covers: Set<string>): void {
    const effects = taken.transitions.length > 0 ? observedEffects(taken.seen, before?.context) : [];
    for (const { actor, transition } of taken.transitions) {
      const index = this.#charts.get(actor)?.index;
      const indexed = index?.transitions.get(transition);
      if (!index || !indexed) continue;
      for (const effect of effects) {
        const id = `effects|${actor}|${transition}|${effect}`;
        covers.add(id);
        const count = this.#effectCounts.get(indexed) ?? 0;
        if (this.#targets.has(id) || count === MAX_EFFECTS) continue;
        this.#effectCounts.set(indexed, count + 1);
        const title = `${transitionTitle(index, indexed)}: ${effect}`;
        this.#targets.set(id, { kind: 'effects', id, title, actor, transition, effect });
      }
    }
  }
}
