import type { EventObject, StateValue } from 'xstate';
import { candidateTransitions } from '../chart/candidates.ts';
import type { TransitionRef } from '../chart/chart.ts';
import { agreesWith, type HistoryValue, PlannedHistory } from '../chart/history.ts';
import {
  childStatesOf,
  initialStatesOf,
  isAtomic,
  properAncestors,
  type StateNode,
  type TransitionNode,
} from '../chart/nodes.ts';
import { removeConflictingTransitions } from '../chart/sets.ts';
import type { CompiledChart, CompiledTransition } from './chart.ts';
import { guardArgsOf, type MacrostepFrame } from './frame.ts';
import { type HasActiveStates, type MicrostepPlan, planMicrostep } from './plan.ts';

/** A candidate transition in a configuration. */
interface Candidate {
  readonly compiled: CompiledTransition;
  /** The latest microstep for taking only this transition. */
  plan: MicrostepPlan<StateConfiguration> | undefined;
}

/**
 * The candidate transitions for an event.
 * A state's regions are tried first, then the state itself if no region handles the event.
 */
interface Choice {
  /** The choices in the regions of a parallel state. */
  readonly regions: readonly Choice[];
  /** The candidates, innermost state first. */
  readonly candidates: readonly Candidate[];
}

/** Interns configurations. */
export interface ConfigurationRegistry {
  readonly chart: CompiledChart;
  of(nodes: readonly StateNode[]): StateConfiguration;
}

/** Maximum event types cached per configuration. External senders could use any number of types. */
const MAX_TYPES = 1_000;

/** Maximum plans cached for the same transitions in a configuration. Each history that they restore needs its own. */
const MAX_HISTORIES = 64;

/** A set of active states, with cached transition lookups and microsteps. */
export class StateConfiguration implements HasActiveStates {
  /** The active states in entry order, as in XState. */
  readonly nodes: readonly StateNode[];
  readonly value: StateValue;
  readonly tags: ReadonlySet<string>;
  readonly #registry: ConfigurationRegistry;
  readonly #choices = new Map<string, Choice>();
  readonly #plans = new Map<string, MicrostepPlan<StateConfiguration>[]>();
  #always: readonly (readonly Candidate[])[] | undefined;

  constructor(registry: ConfigurationRegistry, nodes: readonly StateNode[]) {
    this.#registry = registry;
    this.nodes = nodes;
    this.value = stateValueOf(registry.chart.root, nodes);
    this.tags = new Set(nodes.flatMap(({ tags }) => tags));
  }

  /** Selects the microstep for the current event, if any transition is enabled. */
  onEvent(frame: MacrostepFrame): MicrostepPlan<StateConfiguration> | undefined {
    const { type } = frame.event;
    const choice = this.#choices.get(type) ?? this.#choose(type);
    if (choice.regions.length === 0) return this.#taken(first(choice.candidates, frame), frame);
    const taken: CompiledTransition[] = [];
    select(choice, frame, taken);
    return taken.length > 0 ? this.#plan(taken, frame.historyValue) : undefined;
  }

  /** Selects the microstep for the enabled `always` transitions, if any. */
  eventless(frame: MacrostepFrame): MicrostepPlan<StateConfiguration> | undefined {
    this.#always ??= this.#findAlways();
    const lists = this.#always;
    if (lists.length === 0) return undefined;
    if (lists.length === 1) return this.#taken(firstAlways(lists[0] as readonly Candidate[], frame), frame);
    const taken = new Set<CompiledTransition>();
    for (const list of lists) {
      const candidate = firstAlways(list, frame);
      if (candidate) taken.add(candidate.compiled);
    }
    if (taken.size === 0) return undefined;
    const { chart } = this.#registry;
    const transitions = [...taken].map(({ transition }) => transition);
    const kept = removeConflictingTransitions(transitions, this.nodes, new PlannedHistory(frame.historyValue));
    return this.#plan(
      kept.map((transition) => chart.transition(transition)),
      frame.historyValue,
    );
  }

  /** Returns the cached microstep for taking these transitions together. */
  #plan(taken: readonly CompiledTransition[], history: HistoryValue): MicrostepPlan<StateConfiguration> {
    const key = taken.map(({ number }) => number).join();
    const plans = this.#plans.get(key) ?? [];
    for (const plan of plans) if (agreesWith(plan.reads, history)) return plan;
    const plan = planMicrostep(
      this.#registry,
      this,
      taken.map(({ transition }) => transition),
      taken.map(({ ref }): TransitionRef => ref),
      history,
    );
    this.#plans.set(key, [plan, ...plans].slice(0, MAX_HISTORIES));
    return plan;
  }

  #taken(candidate: Candidate | undefined, frame: MacrostepFrame): MicrostepPlan<StateConfiguration> | undefined {
    if (!candidate) return undefined;
    if (!candidate.plan || !agreesWith(candidate.plan.reads, frame.historyValue))
      candidate.plan = this.#plan([candidate.compiled], frame.historyValue);
    return candidate.plan;
  }

  #choose(type: string): Choice {
    const choice = this.#choiceOf(this.#registry.chart.root, this.value, type);
    if (this.#choices.size < MAX_TYPES) this.#choices.set(type, choice);
    return choice;
  }

  #choiceOf(node: StateNode, value: StateValue, type: string): Choice {
    const { triesWildcardsAfterRefusal } = this.#registry.chart.dialect;
    const of = (state: StateNode) => this.#candidates(candidateTransitions(state, type, triesWildcardsAfterRefusal));
    const own = of(node);
    if (typeof value === 'string') {
      const child = node.states[value] as StateNode;
      return { regions: [], candidates: [...of(child), ...own] };
    }
    const keys = Object.keys(value);
    const choices = keys.map((key) =>
      this.#choiceOf(node.states[key] as StateNode, (value as Record<string, StateValue>)[key] as StateValue, type),
    );
    if (choices.length !== 1) return { regions: choices, candidates: own };
    const [inner] = choices as [Choice];
    return { regions: inner.regions, candidates: [...inner.candidates, ...own] };
  }

  #candidates(transitions: readonly TransitionNode[]): Candidate[] {
    return transitions.map((transition) => ({
      compiled: this.#registry.chart.transition(transition),
      plan: undefined,
    }));
  }

  #findAlways(): (readonly Candidate[])[] {
    return this.nodes
      .filter(isAtomic)
      .map((node) =>
        [node, ...properAncestors(node, undefined)].flatMap(({ always }) => this.#candidates(always ?? [])),
      )
      .filter((candidates) => candidates.length > 0);
  }
}

/** Returns the first enabled candidate. */
function first(candidates: readonly Candidate[], frame: MacrostepFrame): Candidate | undefined {
  if (candidates.length === 0) return undefined;
  const args = guardArgsOf(frame);
  for (let at = 0; at < candidates.length; at++) {
    const candidate = candidates[at] as Candidate;
    const { guard } = candidate.compiled;
    if (!guard) return candidate;
    try {
      if (frame.guardTrace?.evaluate(candidate.compiled, args, false) ?? guard(args, frame)) return candidate;
    } catch (error) {
      throw failed(candidate, args.event, error);
    }
  }
  return undefined;
}

/** Wraps a guard's error with the same message as XState. */
function failed({ compiled: { transition } }: Candidate, event: EventObject, error: unknown): Error {
  const { guard, source } = transition;
  const name = typeof guard === 'string' ? guard : typeof guard === 'object' ? guard.type : undefined;
  return new Error(
    `Unable to evaluate guard ${name ? `'${name}' ` : ''}in transition for event '${event.type}' in state node '${source.id}':\n${(error as Error).message}`,
  );
}

/** Returns the first enabled `always` candidate. Errors of these guards are not wrapped. */
function firstAlways(candidates: readonly Candidate[], frame: MacrostepFrame): Candidate | undefined {
  const args = guardArgsOf(frame);
  for (let at = 0; at < candidates.length; at++) {
    const candidate = candidates[at] as Candidate;
    const { guard } = candidate.compiled;
    if (!guard || (frame.guardTrace?.evaluate(candidate.compiled, args, true) ?? guard(args, frame))) return candidate;
  }
  return undefined;
}

/** Collects the enabled transitions of all parallel regions. */
function select({ regions, candidates }: Choice, frame: MacrostepFrame, taken: CompiledTransition[]): void {
  const before = taken.length;
  for (const region of regions) select(region, frame, taken);
  if (taken.length > before) return;
  const candidate = first(candidates, frame);
  if (candidate) taken.push(candidate.compiled);
}

/**
 * The state value of active states, with keys in the order in which the states were entered. As in XState, it adds
 * the initial states and ancestors that `nodes` lacks: before the start, and after some transitions to history states.
 */
function stateValueOf(root: StateNode, nodes: readonly StateNode[]): StateValue {
  const all = new Set(nodes);
  for (const node of all) {
    const isEmpty = node.type === 'compound' && !nodes.some(({ parent }) => parent === node);
    const regions = node.type === 'parallel' ? childStatesOf(node).filter((region) => !all.has(region)) : [];
    for (const state of (isEmpty ? [node] : regions).flatMap(initialStatesOf)) all.add(state);
  }
  for (const node of all) for (const ancestor of properAncestors(node, undefined)) all.add(ancestor);
  const active = (node: StateNode) => [...all].filter(({ parent }) => parent === node);
  const value = (node: StateNode): StateValue => {
    const children = active(node);
    const [only] = children;
    if (node.type === 'compound' && only && isAtomic(only)) return only.key;
    return Object.fromEntries(children.map((child) => [child.key, value(child)]));
  };
  return value(root);
}
