import type { Chart } from '@synod/protocol';
import { plainJson } from '@synod/protocol/internal/trace';
import { checkOptions } from '@synod/statechart/internal';
import { describeStimulus, type Payloads, type SubjectState, type TestSubject } from '@synod/testgen/internal';
import type { AllowedSteps } from '../misfit.ts';
import { allowedStepsIn } from '../replay/allowed.ts';
import { shortValueText } from '../same.ts';
import { CandidateStates, type InferBounds, type MatchFailure } from './candidates.ts';
import type { Observation } from './observation.ts';
import { invalidMappingError } from './template.ts';

/** The options of `LogValidator`. */
export interface LogOptions extends Partial<InferBounds> {}

/** The first observation of a log that does not match the machine. */
export interface LogMisfit {
  readonly code: 'EVENT_NOT_ALLOWED' | 'STATE_DIFFERS' | 'CONTEXT_DIFFERS';
  readonly message: string;
  /** The line number, counted from 1. */
  readonly line: number;
  readonly actor: string;
  readonly told: string;
  readonly machine: string;
  readonly allowed: AllowedSteps;
}

/** An unlogged event without which the log would not match the machine. */
export interface InferredEvent {
  readonly actor: string;
  /** The number of the line that follows the event. */
  readonly line: number;
  readonly what: string;
}

/** Whether a machine allows an app's log, and how much of the log was checked. */
export interface LogVerdict {
  /** False if a line does not match, or if no event, state or field was compared. */
  readonly valid: boolean;
  readonly misfit?: LogMisfit;
  readonly lines: number;
  /** The number of lines that map to no observation. */
  readonly unmapped: number;
  readonly observations: number;
  /** How many events and outcomes, states and context fields were compared, and how many timestamps were used. */
  readonly compared: Readonly<Record<'events' | 'states' | 'fields' | 'times', number>>;
  /** The event fields that the log omits, and for which generated values were tried. */
  readonly guessed: readonly string[];
  readonly actors: readonly string[];
  readonly inferred: readonly InferredEvent[];
  /** Whether the search for unlogged events reached a bound. Higher bounds might explain more of the log. */
  readonly isCut: boolean;
}

const CAUSES = {
  event: ['its chart has no transition for it', 'no transition'],
  guard: ['the guard of each transition for it is false', 'guard is false'],
  thrown: ['its machine throws', 'throws'],
} as const;

const DEFAULTS: InferBounds = { infer: 0, payloads: 8, maxWorlds: 5_000, maxCandidates: 64, toleranceMs: 5 };

/** Validates an app's log against an XState v5 machine, observation by observation. */
export class LogValidator {
  readonly #subject: TestSubject;
  readonly #payloads: Payloads;
  readonly #bounds: InferBounds;
  readonly #statesByActor = new Map<string, CandidateStates>();
  readonly #counts = { lines: 0, unmapped: 0, observations: 0 };
  readonly #compared = { events: 0, states: 0, fields: 0, times: 0 };
  readonly #guessed = new Set<string>();
  #misfit: LogMisfit | undefined;

  constructor(subject: TestSubject, payloads: Payloads, options: LogOptions = {}) {
    checkOptions('LogValidator', options, 'infer maxCandidates maxWorlds payloads toleranceMs');
    this.#subject = subject;
    this.#payloads = payloads;
    this.#bounds = { ...DEFAULTS, ...options };
  }

  /**
   * Validates the next line, and returns the mismatch if there is one. Lines after a mismatch are ignored.
   * @throws SynodError `MAPPING_INVALID` for a time that is not a number.
   */
  next(observed: Observation | readonly Observation[] | undefined): LogMisfit | undefined {
    if (this.#misfit) return this.#misfit;
    const line = ++this.#counts.lines;
    const all = [observed ?? []].flat();
    if (all.length === 0) this.#counts.unmapped++;
    for (const each of all) {
      this.#count(each);
      this.#misfit = this.#validate(each, line);
      if (this.#misfit) break;
    }
    return this.#misfit;
  }

  #count({ event, outcome, state, context, at }: Observation): void {
    if (at !== undefined && !Number.isFinite(Number(at)))
      throw invalidMappingError(`it gives the time ${at}, which is not milliseconds`);
    this.#counts.observations++;
    if (event || outcome) this.#compared.events++;
    if (state !== undefined) this.#compared.states++;
    this.#compared.fields += Object.keys(context ?? {}).length;
    if (at !== undefined) this.#compared.times++;
  }

  verdict(): LogVerdict {
    const { events, states, fields } = this.#compared;
    const inferred = [...this.#statesByActor].flatMap(([actor, { hidden }]) =>
      hidden.map(({ line, stimulus }) => ({ actor, line, what: describeStimulus(stimulus) })),
    );
    return {
      valid: !this.#misfit && events + states + fields > 0,
      ...(this.#misfit && { misfit: this.#misfit }),
      ...this.#counts,
      compared: { ...this.#compared },
      guessed: [...this.#guessed],
      actors: [...this.#statesByActor.keys()],
      inferred: inferred.sort((a, b) => a.line - b.line),
      isCut: [...this.#statesByActor.values()].some(({ isCut }) => isCut),
    };
  }

  #validate(observation: Observation, line: number): LogMisfit | undefined {
    const { actor = 'machine', start } = observation;
    let states = this.#statesByActor.get(actor);
    if (!states || start) {
      states = new CandidateStates(this.#subject, this.#payloads, this.#bounds);
      states.start(start);
      this.#statesByActor.set(actor, states);
    }
    const failure = states.observe(observation, line);
    for (const field of states.guessed) this.#guessed.add(field);
    return failure && this.#misfitOf(failure, observation, actor, line, states);
  }

  #misfitOf(
    failure: MatchFailure,
    observation: Observation,
    actor: string,
    line: number,
    states: CandidateStates,
  ): LogMisfit {
    const { world, kind } = failure;
    const isDifference = kind === 'state' || kind === 'context';
    const before = isDifference ? (states.candidates[0]?.world as SubjectState) : world;
    const chart = this.#subject.charts.get('') as Chart;
    const timers = before.timers.map(({ id }) => id);
    const { event, outcome, state, context } = observation;
    const what = event ? event.type : outcome ? describeStimulus(outcome) : 'this line';
    const within = this.#bounds.infer > 0 ? `, nor after up to ${this.#bounds.infer} unlogged events` : '';
    const cut = [
      states.isCut ? ' The search for unlogged events reached its bounds.' : '',
      states.thrown === undefined ? '' : ` The machine threw: ${states.thrown}`,
    ].join('');
    const common = { line, actor, allowed: allowedStepsIn(chart, before.value, timers) };
    const at = `Line ${line}: ${actor}`;
    if (!isDifference)
      return {
        ...common,
        code: 'EVENT_NOT_ALLOWED',
        message: `${at} takes ${what} in ${shortValueText(before.value)}, but ${CAUSES[kind][0]}${within}.${cut}`,
        told: what,
        machine: CAUSES[kind][1],
      };
    const [told, machine] =
      kind === 'state'
        ? [state, world.value]
        : [context, fieldsOf(plainJson(world.context, {}), Object.keys(context ?? {}))];
    return {
      ...common,
      code: kind === 'state' ? 'STATE_DIFFERS' : 'CONTEXT_DIFFERS',
      message: `${at} has ${shortValueText(told)} after ${what}, but its machine has ${shortValueText(machine)}${within}.${cut}`,
      told: shortValueText(told),
      machine: shortValueText(machine),
    };
  }
}

const fieldsOf = (context: unknown, fields: readonly string[]): unknown =>
  Object.fromEntries(
    fields.map((field) => [field, (context as Readonly<Record<string, unknown>> | undefined)?.[field] ?? null]),
  );
