import { isSynodError } from '@synod/protocol';
import { plainJson, unredactedJson } from '@synod/protocol/internal/trace';
import {
  type AnyEvent,
  type Payloads,
  type Stimulus,
  type SubjectState,
  stimulusOf,
  type TestSubject,
} from '@synod/testgen/internal';
import { matchesState } from 'xstate';
import { sameJson } from '../same.ts';
import type { Observation } from './observation.ts';
import { coerceUntypedStrings } from './template.ts';

/** An inferred event: one that must have happened, although no line logs it. */
export interface UnloggedEvent {
  /** The number of the line that follows the event. */
  readonly line: number;
  readonly stimulus: Stimulus;
}

interface Chain {
  readonly hidden: UnloggedEvent;
  readonly before: Chain | undefined;
}

/** A state that the machine may be in, with the unlogged events that lead to it. */
export interface CandidateState {
  readonly world: SubjectState;
  readonly hidden: Chain | undefined;
  /** The number of unlogged events, not counting timers that fired because the log's time advanced. */
  readonly count: number;
}

export interface InferBounds {
  /** Maximum number of unlogged events between two observations. */
  readonly infer: number;
  /** Maximum number of payloads to try per event type. */
  readonly payloads: number;
  /** Maximum number of states to explore between two observations. */
  readonly maxWorlds: number;
  /** Maximum number of candidate states to keep. */
  readonly maxCandidates: number;
  /** How far the times of a log may be off, in milliseconds. */
  readonly toleranceMs: number;
}

/**
 * The reason why no candidate state matches a line.
 * - `event`, `guard`, `thrown`: in the state `world`, the chart has no transition for the event, all guards are false,
 *   or the machine throws.
 * - `state`, `context`: the machine reaches the state `world`, which differs from the line.
 */
export interface MatchFailure {
  readonly kind: 'event' | 'guard' | 'thrown' | 'state' | 'context';
  readonly world: SubjectState;
}

interface Attempt {
  readonly worlds: readonly SubjectState[];
  readonly kind: 'event' | 'guard' | 'thrown';
}

/** The set of machine states that are consistent with the log so far. */
export class CandidateStates {
  readonly #subject: TestSubject;
  readonly #payloads: Payloads;
  readonly #bounds: InferBounds;
  #candidates: readonly CandidateState[] = [];
  #at: number | undefined;
  /** Whether a state was discarded because a bound was reached. */
  isCut = false;
  /**
   * The last error that the machine threw during the search. The logged run did not throw, so that step is ruled out.
   */
  thrown: string | undefined;
  /** The event fields that the log omits, and for which generated values were tried. */
  readonly guessed = new Set<string>();

  constructor(subject: TestSubject, payloads: Payloads, bounds: InferBounds) {
    this.#subject = subject;
    this.#payloads = payloads;
    this.#bounds = bounds;
  }

  get candidates(): readonly CandidateState[] {
    return this.#candidates;
  }

  /** Starts the machine with the logged input or, if there is none, with each generated input. */
  start(given: { readonly input?: unknown } | undefined): void {
    const inputs = given && 'input' in given ? [given.input] : this.#payloads.inputs;
    this.#candidates = inputs.slice(0, this.#bounds.maxCandidates).map((input) => ({
      world: this.#subject.start(input).world,
      hidden: undefined,
      count: 0,
    }));
  }

  /** Advances the candidates by an observation. If none matches, returns the reason and keeps the candidates. */
  observe(observation: Observation, line: number): MatchFailure | undefined {
    this.thrown = undefined;
    const { at } = observation;
    let layer = this.#afterElapsed(at, line);
    const fits: CandidateState[] = [];
    let refusal: MatchFailure | undefined;
    let difference: MatchFailure | undefined;
    const seen = new Set(layer.map(({ world }) => world.key));
    for (let hidden = 0; ; hidden++) {
      for (const candidate of layer) {
        const { worlds, kind } = this.#afterObservation(candidate.world, observation);
        refusal ??= { kind, world: candidate.world };
        for (const world of worlds) {
          const wrong = differingPart(world, observation);
          if (wrong) difference ??= { kind: wrong, world };
          else fits.push({ ...candidate, world });
        }
      }
      // Stop at the explanation with the fewest unlogged events.
      if (fits.length > 0 || hidden >= this.#bounds.infer) break;
      layer = this.#afterUnloggedEvent(layer, seen, line);
    }
    if (fits.length === 0)
      return difference ?? refusal ?? { kind: 'thrown', world: this.#candidates[0]?.world as SubjectState };
    this.#candidates = this.#distinct(fits);
    if (at !== undefined) this.#at = at;
    return undefined;
  }

  /** The unlogged events of the simplest explanation. */
  get hidden(): readonly UnloggedEvent[] {
    const hidden: UnloggedEvent[] = [];
    for (let chain = this.#candidates[0]?.hidden; chain; chain = chain.before) hidden.push(chain.hidden);
    return hidden.reverse();
  }

  /** Returns the candidates after the logged time has elapsed, plus or minus the tolerance. */
  #afterElapsed(at: number | undefined, line: number): readonly CandidateState[] {
    if (at === undefined || this.#at === undefined) return this.#candidates;
    const elapsed = Math.max(0, at - this.#at);
    const { toleranceMs } = this.#bounds;
    const times = [...new Set([elapsed, elapsed + toleranceMs, Math.max(0, elapsed - toleranceMs)])];
    return this.#distinct(
      times.flatMap((ms) =>
        this.#candidates.flatMap((candidate) => {
          const stimulus = { wait: ms };
          const after = this.#step(candidate.world, stimulus);
          if (!after) return [];
          const { hidden: before } = candidate;
          const hidden = after.transitions.length === 0 ? before : { hidden: { line, stimulus }, before };
          return [{ ...candidate, world: after.world, hidden }];
        }),
      ),
    );
  }

  /** Returns the new states that one more unlogged event leads to. */
  #afterUnloggedEvent(layer: readonly CandidateState[], seen: Set<string>, line: number): readonly CandidateState[] {
    const next: CandidateState[] = [];
    for (const candidate of layer) {
      for (const stimulus of this.#possible(candidate.world)) {
        const after = this.#step(candidate.world, stimulus);
        if (!after || seen.has(after.world.key)) continue;
        if (seen.size >= this.#bounds.maxWorlds) {
          this.isCut = true;
          return next;
        }
        seen.add(after.world.key);
        const hidden = { hidden: { line, stimulus }, before: candidate.hidden };
        next.push({ world: after.world, hidden, count: candidate.count + 1 });
      }
    }
    return next;
  }

  /** Yields every possible next stimulus: timers, results of child actors, and external events. */
  *#possible(world: SubjectState): Generator<Stimulus> {
    const most = this.#bounds.payloads;
    for (const each of this.#subject.pending(world)) {
      if (each.kind === 'wait') yield { wait: each.ms };
      else {
        for (const value of this.#payloads.values(each.kind, each.actor, world, most))
          yield stimulusOf(each.kind, each.actor.path, value);
      }
    }
    for (const type of this.#subject.accepts(world)) {
      if (type.includes('*')) continue;
      for (const event of this.#payloads.events(type, world, most)) yield { send: event };
    }
  }

  /** Returns the states after a line's event or outcome. If there are none, `kind` is the cause. */
  #afterObservation(world: SubjectState, { event, outcome, untyped = [] }: Observation): Attempt {
    if (outcome) return this.#tried(world, [outcome]);
    if (!event) return { worlds: [world], kind: 'event' };
    const proposals = this.#payloads.events(event.type, world, this.#bounds.payloads);
    const typed = coerceUntypedStrings(event, proposals[0], 'event', untyped) as AnyEvent;
    const tried = this.#tried(world, this.#completed(typed, proposals));
    // The field types come from generated events and may be wrong, so also try the logged strings unconverted.
    if (tried.worlds.length > 0 || sameJson(typed, event)) return tried;
    const asText = this.#tried(world, this.#completed(event, proposals));
    return asText.worlds.length > 0 ? asText : tried;
  }

  /** Returns the logged event, and variants whose omitted fields have generated values. */
  #completed(event: AnyEvent, proposals: readonly AnyEvent[]): readonly Stimulus[] {
    const stimuli: Stimulus[] = [{ send: event }];
    for (const proposed of proposals) {
      const missing = Object.keys(proposed).filter((key) => !(key in event));
      for (const key of missing) this.guessed.add(key);
      if (missing.length > 0) stimuli.push({ send: { ...proposed, ...event } });
    }
    return stimuli;
  }

  #tried(world: SubjectState, stimuli: readonly Stimulus[]): Attempt {
    const steps = stimuli.flatMap((stimulus) => this.#step(world, stimulus) ?? []);
    const worlds = steps.filter(({ transitions }) => transitions.length > 0).map((step) => step.world);
    if (steps.length === 0) return { worlds, kind: 'thrown' };
    return { worlds, kind: steps.some(({ guards }) => guards.length > 0) ? 'guard' : 'event' };
  }

  /** Takes a step. Returns undefined if the machine throws, which the logged run did not. */
  #step(world: SubjectState, stimulus: Stimulus): ReturnType<TestSubject['step']> | undefined {
    try {
      return this.#subject.step(world, stimulus);
    } catch (error) {
      if (!isSynodError(error)) throw error;
      this.thrown = error.message;
      return undefined;
    }
  }

  #distinct(candidates: readonly CandidateState[]): readonly CandidateState[] {
    const byKey = new Map<string, CandidateState>();
    for (const candidate of [...candidates].sort((a, b) => a.count - b.count))
      if (!byKey.has(candidate.world.key)) byKey.set(candidate.world.key, candidate);
    if (byKey.size > this.#bounds.maxCandidates) this.isCut = true;
    return [...byKey.values()].slice(0, this.#bounds.maxCandidates);
  }
}

/** Returns which part of a machine's state differs from an observation, if any. */
function differingPart({ value, context }: SubjectState, observed: Observation): 'state' | 'context' | undefined {
  if (observed.state !== undefined && !matchesState(observed.state as never, value)) return 'state';
  const plain = unredactedJson(context);
  for (const [field, logged] of Object.entries(observed.context ?? {})) {
    const isLoggedIn = (fields: unknown): boolean => {
      const own: unknown = Object(fields)[field];
      return sameJson(own, coerceUntypedStrings(logged, own, `context.${field}`, observed.untyped ?? []));
    };
    // A log may have a credential or its placeholder.
    if (!isLoggedIn(plain) && !isLoggedIn(plainJson(context, {}))) return 'context';
  }
  return undefined;
}
