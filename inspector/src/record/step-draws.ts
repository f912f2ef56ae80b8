import type { Draws, RecordedDraws } from '@synod/protocol/internal/trace';
import { isMachine, isPlainDate, logicKindOf, wrapActorActions, wrapTreeSteps } from '@synod/statechart/internal';
import type { AnyActor, AnyStateMachine } from 'xstate';
import { watchingDates } from './date-watch.ts';
import { type DrawTap, withTap, withTapPaused, wrapSteps } from './draw-tap.ts';
import { hiddenFieldsOf } from './hidden-fields.ts';
import { type RecordingOptions, untracked } from './options.ts';
import { LARGE_SCALE, ValueEncoder } from './value-encoder.ts';

/** The most draws of one kind that a step records. */
const MAX_DRAWS = 2_000;
/** A larger array may be a pool, from which a library takes later secrets. */
const MAX_BYTES = 64;

/** A value, and the root of its path. */
type Rooted = readonly [root: string, value: unknown];

const encodeRooted = ([root, value]: Rooted, options: RecordingOptions) =>
  new ValueEncoder(options, () => '', [root], LARGE_SCALE).fields(Object(value));

const realNow = (): number => withTapPaused(() => Date.now());

/** The random draws and clock readings of one step of a machine, without those of its custom actions. */
export class StepDraws implements DrawTap {
  readonly #drawn: { -readonly [K in keyof Draws]?: unknown[] } = {};
  /** The values that the step produced, each with the root of its path. A draw may be part of any. */
  readonly outputs: Rooted[] = [];
  /** The context and the event with which the step began. */
  readonly #sources: readonly Rooted[];
  readonly #options: RecordingOptions;
  /** The hidden fields of `sources` at the first random draw. No draw of this step can be part of them. */
  #hiddenBefore: ReadonlySet<string | undefined> | undefined;
  readonly clock = 'now';
  /** Whether `outputs` has a whole context, which was not encoded during the step. */
  hasWholeContext = false;
  /** The times of the dates that the step used. Those between its start and its end may come from `new Date()`. */
  readonly #dates = new Set<number>();
  readonly #subclassed = new Set<number>();
  readonly #startMs = realNow();
  #endMs = Number.POSITIVE_INFINITY;
  #omitted: RecordedDraws['omitted'];

  constructor(sources: readonly Rooted[], options: RecordingOptions) {
    this.#sources = sources;
    this.#options = options;
  }

  #hiddenSources(): ReadonlySet<string | undefined> {
    const find = () => this.#sources.flatMap((each) => hiddenFieldsOf(each[1], encodeRooted(each, this.#options)));
    try {
      return new Set(withTapPaused(() => untracked(this.#options, find)).filter(Boolean));
    } catch {
      // The app's `redact` or `serialize` threw, which must not fail its step.
      return new Set();
    }
  }

  draw<T>(kind: keyof Draws, real: () => T): T {
    if (!/now$/i.test(kind)) this.#hiddenBefore ??= this.#hiddenSources();
    const value = real();
    const all = this.#drawn[kind] ?? [];
    this.#drawn[kind] = all;
    const maxLength = kind === 'bytes' ? MAX_BYTES : MAX_DRAWS;
    if (all.length >= MAX_DRAWS || (Array.isArray(value) && value.length > maxLength)) this.#omitted = 'size';
    else all.push(value);
    return value;
  }

  /** Computes the step. */
  run<T>(compute: () => T): T {
    try {
      return watchingDates(this.#noteDate, () => withTap(this, compute));
    } finally {
      this.#endMs = realNow();
    }
  }

  readonly #noteDate = (date: Date, time: number): void => {
    if (time >= this.#startMs) (isPlainDate(date) ? this.#dates : this.#subclassed).add(time);
  };

  /** Returns what may leave the app. Random draws may not if a new hidden value could be computed from them. */
  encode(options: RecordingOptions): RecordedDraws {
    const { now, performanceNow, ...random } = this.#drawn;
    const isRandom = Object.keys(random).length > 0;
    // The changes of a context were encoded during the step, which has shown their dates.
    const outputs = this.outputs.filter(([root]) => isRandom || this.hasWholeContext || root !== 'context');
    const encode = (each: Rooted) => encodeRooted(each, options);
    const encoded = outputs.length > 0 ? watchingDates(this.#noteDate, () => outputs.map(encode)) : [];
    const hidesNewValue = ([, value]: Rooted, at: number) =>
      hiddenFieldsOf(value, encoded[at]).some((field) => !this.#hiddenBefore?.has(field));
    const isHidden = isRandom && (options.serialize !== undefined || outputs.some(hidesNewValue));
    const date = [...this.#dates].filter((time) => time <= this.#endMs);
    const lacksTime = [...this.#subclassed].some((time) => time <= this.#endMs && !now?.includes(time));
    const omitted = isHidden ? 'hidden' : lacksTime ? 'date' : this.#omitted;
    const all = Object.entries({ ...(!isHidden && random), now, date, performanceNow, omitted });
    return Object.fromEntries(all.filter(([, value]) => value?.length));
  }
}

/** The `transition` of each wrapped machine, after the latest wrapping. */
const wrapped = new WeakMap<AnyStateMachine, unknown>();
const rewrapped = new WeakSet<AnyStateMachine>();
/** The latest step of each watched actor. */
const latest = new WeakMap<object, StepDraws | undefined>();
const optionsOf = new WeakMap<object, RecordingOptions>();
/** The steps that are being computed, the innermost last. */
const running: StepDraws[] = [];
/** The actors whose actions are running, the innermost last. */
const acting: AnyActor[] = [];
const postponed: (() => void)[] = [];

/** Notes a value that the running steps have produced. */
export function noteOutput(root: string, value: unknown): void {
  if (value !== undefined) for (const { outputs } of running) outputs.push([root, value]);
}

function recordStep<T>(
  actor: object | undefined,
  step: () => T,
  isStart: boolean,
  [before, event]: readonly unknown[],
): T {
  const isWrappedTwice = running.length > 0 && running.at(-1) === latest.get(actor ?? running);
  if (!actor || !latest.has(actor) || isWrappedTwice) return step();
  const compute = (): T => {
    const snapshot = step();
    // The actor of `fromTransition` reports no changes during its step.
    const isWhole = isStart || !('machine' in Object(snapshot));
    if (isWhole) noteOutput('context', Object(snapshot).context);
    for (const each of running) each.hasWholeContext ||= isWhole;
    const { output } = Object(snapshot);
    if (output !== undefined) noteOutput('event', { output });
    return snapshot;
  };
  // A child's first snapshot is part of its parent's step.
  if (isStart && running.length > 0 && (actor as AnyActor).options.parent) return compute();
  const sources: Rooted[] = [
    ['context', Object(before).context],
    ['event', event],
  ];
  const draws = new StepDraws(isStart ? [] : sources, optionsOf.get(actor) ?? {});
  latest.set(actor, draws);
  running.push(draws);
  try {
    return draws.run(compute);
  } finally {
    running.pop();
    if (running.length === 0) for (const work of postponed.splice(0)) work();
  }
}

/** Records an actor's draws from now on. False if it cannot. A host may wrap the machine in other logic. */
export function watchDraws(actor: AnyActor, options?: RecordingOptions, runsMachine = isMachine(actor.logic)): boolean {
  const logic: AnyStateMachine = actor.logic;
  noteOutput('context', { input: actor.options.input });
  if (!runsMachine && logicKindOf(logic) !== 'transition') return false;
  // The recorder of guards wraps a machine later, and may report a microstep last. That must be within the step.
  if (!wrapTreeSteps(actor, recordStep) && wrapped.get(logic) !== logic.transition && !rewrapped.has(logic)) {
    if (!wrapSteps(logic, recordStep)) return false;
    if (wrapped.has(logic)) rewrapped.add(logic);
    wrapped.set(logic, logic.transition);
  }
  if (options) optionsOf.set(actor, options);
  if (latest.has(actor)) return true;
  latest.set(actor, undefined);
  wrapActorActions(actor, ({ type, params }, execute) => {
    const isBuiltIn = type.startsWith('xstate.');
    if (params !== undefined) noteOutput('event', isBuiltIn ? Object(params).event : { params });
    acting.push(actor);
    try {
      if (isBuiltIn) withTapPaused(execute);
      else withTap(undefined, execute);
    } finally {
      acting.pop();
    }
  });
  return true;
}

/** The draws of an actor's running or latest step. */
export const latestDraws = (actor: object): StepDraws | undefined => latest.get(actor);

/** The actor whose action is running. */
export const actingActor = (): AnyActor | undefined => acting.at(-1);

/** Calls `work` when no step is being computed. It must not throw. */
export function afterSteps(work: () => void): void {
  if (running.length > 0) postponed.push(work);
  else work();
}
