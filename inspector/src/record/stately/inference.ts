import { isDeepStrictEqual } from 'node:util';
import { createEngine, type Engine } from '@synod/statechart';
import type { TransitionRef } from '@synod/statechart/internal';
import { type AnyMachineSnapshot, createMachine, type EventObject } from 'xstate';
import { toMachineConfig } from './config.ts';
import type { ParsedDefinition, ParsedState } from './definition.ts';

/** Maximum number of guard result combinations tried per event. */
const MAX_ATTEMPTS = 32;
/**
 * Maximum number of replay attempts that may throw. Each one in an endless `always` loop costs a thousand microsteps.
 */
const MAX_FAILED = 3;

export interface InferredStep {
  readonly transitions: readonly TransitionRef[];
  /** XState's history value, to pass in with the next event. */
  readonly history: unknown;
}

export interface ObservedStateChange {
  readonly before: unknown;
  readonly event: EventObject;
  readonly after: unknown;
  /** Whether the context changed. */
  readonly changed: boolean;
  readonly history: unknown;
}

interface Attempt {
  readonly microsteps: readonly (readonly TransitionRef[])[];
  readonly history: unknown;
  /** The resulting state value. */
  readonly reached: unknown;
  /** The number of guards evaluated. */
  readonly asked: number;
}

/**
 * Infers the transitions between two observed states. Guard results and raised events are not reported, so this replays
 * the step in XState with different guard results until it reaches the observed state.
 */
export class StepInference {
  readonly #definition: ParsedDefinition;
  readonly #engine: Engine;
  /** The results that the stubbed guards return, in call order. Any further calls return false. */
  #given: readonly boolean[] = [];
  #asked = 0;

  /** @throws if XState rejects the definition. */
  constructor(definition: ParsedDefinition) {
    this.#definition = definition;
    const config = toMachineConfig(definition, { for: 'inference', guard: () => this.#answer() });
    const delays = Object.fromEntries([...delaysOf(definition.root)].map((name) => [name, 1]));
    this.#engine = createEngine(createMachine(config as never).provide({ delays } as never));
  }

  /**
   * Finds the simplest step that reaches the observed state: first with all guards false, then with one true, and so
   * on.
   * Undefined if no attempt reaches it.
   */
  infer(observation: ObservedStateChange): InferredStep | undefined {
    const { root } = this.#definition;
    const before = known(root, observation.before);
    const after = known(root, observation.after);
    const leastTransitions = observation.changed || !isDeepStrictEqual(before, after) ? 1 : 0;
    let failed = 0;
    const candidates: (readonly boolean[])[] = [[]];
    for (const [attempt, given] of candidates.entries()) {
      if (attempt >= MAX_ATTEMPTS) break;
      const { reached, microsteps, history, asked } = this.#attempt(before, observation, given);
      const transitions = microsteps.flat();
      if (isDeepStrictEqual(reached, after) && transitions.length >= leastTransitions) return { transitions, history };
      // No guard was evaluated, so the first microstep is correct even if raised events then led to another state.
      if (attempt === 0 && asked === 0) return { transitions: microsteps[0] ?? [], history };
      if (reached === undefined && ++failed > MAX_FAILED) break;
      const last = Math.min(asked, given.length + MAX_ATTEMPTS);
      for (let at = given.length; at < last; at++) candidates.push([...given, ...no(at - given.length), true]);
    }
    return undefined;
  }

  #attempt(value: unknown, { event, history }: ObservedStateChange, given: readonly boolean[]): Attempt {
    this.#given = given;
    this.#asked = 0;
    const microsteps: (readonly TransitionRef[])[] = [];
    try {
      const { machine } = this.#engine;
      const historyValue = (history ?? {}) as never;
      const before = machine.resolveState({ value: value as never, context: {}, historyValue });
      const { snapshot } = this.#engine.step(before, { ...event }, (_, refs) => microsteps.push(refs));
      const { value: reached, historyValue: next } = snapshot as AnyMachineSnapshot;
      return { microsteps, history: next, reached, asked: this.#asked };
    } catch {
      // The state was truncated, or these guard results cause an infinite loop.
      return { microsteps, history, reached: undefined, asked: this.#asked };
    }
  }

  #answer(): boolean {
    return this.#given[this.#asked++] ?? false;
  }
}

const no = (count: number): boolean[] => Array.from({ length: count }, () => false);

/** Removes from a state value the states that the definition lacks. */
function known(state: ParsedState, value: unknown): unknown {
  if (typeof value === 'string') return state.states.has(value) ? leaf(state, value) : {};
  if (typeof value !== 'object' || value === null) return {};
  const entries = Object.entries(value).flatMap(([key, inner]) => {
    const child = state.states.get(key);
    return child ? [[key, known(child, inner)] as const] : [];
  });
  const [first] = entries;
  const isAtomic = first !== undefined && isDeepStrictEqual(first[1], {});
  return entries.length === 1 && isAtomic && state.config.type !== 'parallel' ? first[0] : Object.fromEntries(entries);
}

const leaf = (state: ParsedState, key: string): unknown => (state.config.type === 'parallel' ? { [key]: {} } : key);

function* delaysOf({ config, states }: ParsedState): Generator<string> {
  if (typeof config.after === 'object' && config.after !== null)
    for (const delay of Object.keys(config.after)) if (Number.isNaN(Number(delay))) yield delay;
  for (const child of states.values()) yield* delaysOf(child);
}
