import type { SynodError } from '@synod/protocol';
import { describeError, truncateText } from '@synod/protocol/internal';
import { describeStimulus } from '../play/play.ts';
import type { ActorPath } from '../steps/test-case.ts';
import {
  type ChartIndex,
  type IndexedTransition,
  relativeStateName,
  selfAndDescendants,
} from '../targets/chart-index.ts';
import type { CoverageTarget } from '../targets/target.ts';
import { actorTitle, triggerTitle } from '../targets/titles.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import type { GuardStatistics } from './notes.ts';
import type { CoverageSearchResult } from './search.ts';

/**
 * Why a target is not covered:
 * - `dead`: the chart proves it unreachable
 * - `guard`: a guard or condition never had the required outcome
 * - `unasked`: the guard was never evaluated
 * - `threw`: the machine threw an error
 * - `source`: a required state or actor was not reached
 * - `value`: no payload was available
 * - `delay`: the timer never fired
 * - `bounds`: the search did not reach it, but it may be reachable
 */
export type ReasonCode = 'dead' | 'guard' | 'unasked' | 'threw' | 'source' | 'value' | 'delay' | 'bounds';

/** An uncovered target with a readable reason. */
export interface UncoveredTarget {
  readonly target: CoverageTarget;
  readonly code: ReasonCode;
  readonly reason: string;
}

/** Explains what a search left uncovered, in the order of the targets. */
export function explainUncovered(
  coverage: CoverageTracker,
  searched: CoverageSearchResult,
): readonly UncoveredTarget[] {
  const explainer = new Explainer(coverage, searched);
  return coverage.targets
    .filter(({ id }) => !coverage.isCovered(id))
    .map((target) => ({ target, ...explainer.of(target) }));
}

type Why = Omit<UncoveredTarget, 'target'>;

class Explainer {
  readonly #coverage: CoverageTracker;
  readonly #searched: CoverageSearchResult;

  constructor(coverage: CoverageTracker, searched: CoverageSearchResult) {
    this.#coverage = coverage;
    this.#searched = searched;
  }

  /** Computed on demand, because the first `toLocaleString` of a process loads locale data. */
  get #within(): string {
    const searched = this.#searched;
    const worlds = searched.worlds === 1 ? 'only world' : `${searched.worlds.toLocaleString('en-US')} worlds`;
    return searched.ended === 'exhausted'
      ? `in the ${worlds} that these values lead to`
      : `in the ${worlds} that were explored`;
  }

  of(target: CoverageTarget): Why {
    switch (target.kind) {
      case 'states':
        return this.#state(target.actor, target.state);
      case 'transitions':
      case 'delays':
        return this.#transition(target.actor, target.transition, target.kind);
      case 'pairs':
        return this.#pair(target);
      case 'guards':
        return this.#guard(target);
      case 'regions':
        return this.#regions(target);
      default:
        return { code: 'bounds', reason: `it did not come true ${this.#within}` };
    }
  }

  #state(actor: ActorPath, id: string): Why {
    if (this.#coverage.deadIn(actor)?.states.has(id))
      return { code: 'dead', reason: 'no path of the chart leads to it' };
    if (!this.#ran(actor)) return notRun(actor);
    const index = this.#coverage.indexOf(actor);
    const into = [...(index?.transitions ?? [])].filter(([ref]) => index?.entered(ref).has(id) === true);
    const alive = into.filter(([ref]) => !this.#coverage.deadIn(actor)?.transitions.has(ref));
    const [first] = alive;
    if (!first || !index) return { code: 'bounds', reason: `it was not reached ${this.#within}` };
    const { reason } = this.#transition(actor, first[0], 'transitions');
    return {
      code: 'source',
      reason: `${triggerTitle(first[1].transition)} in ${relativeStateName(first[1].source)} leads there, but ${reason}`,
    };
  }

  #transition(actor: ActorPath, ref: string, kind: 'transitions' | 'delays'): Why {
    const dead = this.#coverage.deadIn(actor)?.transitions.get(ref);
    if (dead !== undefined) return { code: 'dead', reason: dead };
    const index = this.#coverage.indexOf(actor);
    const indexed = index?.transitions.get(ref);
    if (!this.#ran(actor)) return notRun(actor);
    if (!index || !indexed) return { code: 'bounds', reason: `it was not taken ${this.#within}` };
    const { transition, source } = indexed;
    if (!this.#coverage.wasActive(actor, source.state.id))
      return { code: 'source', reason: `${relativeStateName(source)} was not reached ${this.#within}` };
    const threw = this.#threwAt(index, indexed);
    if (threw) return { code: 'threw', reason: threw };
    const asked = this.#searched.notes.asked(actor, ref, '');
    const elsewhere = this.#threwOn(transition.event, source.state.id);
    if (asked && asked.true === 0)
      return { code: elsewhere ? 'threw' : 'guard', reason: this.#neverSo(transition.guard, asked, true) };
    const missing = this.#missingValue(transition.event);
    if (missing) return { code: 'value', reason: missing };
    const around = this.#ofChild(actor, indexed) ?? this.#overtaken(actor, indexed);
    if (elsewhere && actor === '') return { code: 'threw', reason: elsewhere };
    if (around) return around;
    if (transition.guard !== undefined && !asked)
      return { code: 'unasked', reason: `its guard was never asked${this.#whyUnasked(actor, indexed)}` };
    if (transition.kind === 'after')
      return {
        code: 'delay',
        reason: `${relativeStateName(source)} was left each time before its time had come, ${kind === 'delays' ? 'or something else took its place, ' : ''}${this.#within}`,
      };
    return { code: 'bounds', reason: `it was not taken ${this.#within}` };
  }

  /** Explains why an event between a parent and a child machine never occurred. */
  #ofChild(actor: ActorPath, { transition: { kind, event }, source }: IndexedTransition): Why | undefined {
    const [, end, id] = /^xstate\.(done|error)\.actor\.(.+)$/.exec(event) ?? [];
    const child = id === undefined ? undefined : this.#coverage.indexOf(actor === '' ? id : `${actor}/${id}`);
    const name = actorTitle(id ?? actor);
    if (child && end === 'error')
      return {
        code: 'bounds',
        reason: `${name} is a machine, which fails only by throwing, and it did not ${this.#within}`,
      };
    if (child && ![...child.states.values()].some(({ state }) => state.kind === 'final'))
      return { code: 'dead', reason: `${name} has no final state, so it is never done` };
    if (actor === '' || kind !== 'event' || event.startsWith('xstate.')) return undefined;
    const rivals = selfAndDescendants(source).flatMap(({ state }) => state.transitions);
    if (rivals.some((each) => each.event === event && this.#coverage.isTaken(actor, each.ref))) return undefined;
    return {
      code: 'bounds',
      reason: `${event} never came to ${name} in ${relativeStateName(source)} ${this.#within}`,
    };
  }

  /** An unguarded transition is taken only if the guards before it are false. */
  #overtaken(actor: ActorPath, indexed: IndexedTransition): Why | undefined {
    const first = indexed.transition.guard === undefined ? this.#alwaysTrue(actor, indexed) : undefined;
    return first ? { code: 'guard', reason: `an earlier candidate came first each time: ${first}` } : undefined;
  }

  #whyUnasked(actor: ActorPath, indexed: IndexedTransition): string {
    const first = this.#alwaysTrue(actor, indexed);
    return first ? `, as ${first}` : ` ${this.#within}`;
  }

  /** Names a candidate for the same event whose guard was never false. */
  #alwaysTrue(actor: ActorPath, { transition, source }: IndexedTransition): string | undefined {
    const first = source.state.transitions.find(
      ({ kind, event, ref }) =>
        kind === transition.kind &&
        event === transition.event &&
        this.#searched.notes.asked(actor, ref, '')?.false === 0,
    );
    return first && `"${first.guard}" was never false`;
  }

  #pair({ actor, first, second }: Extract<CoverageTarget, { kind: 'pairs' }>): Why {
    for (const ref of [first, second]) {
      const why = this.#uncovered(actor, ref);
      if (why) return { ...why, reason: `${ref === first ? 'the first' : 'the second'} of them: ${why.reason}` };
    }
    return { code: 'bounds', reason: `the second was never taken right after the first ${this.#within}` };
  }

  /** Explains why a transition was not taken. Returns undefined if it was taken. */
  #uncovered(actor: ActorPath, ref: string): Why | undefined {
    if (this.#coverage.isTaken(actor, ref)) return undefined;
    return this.#transition(actor, ref, 'transitions');
  }

  #guard({ actor, transition, condition, outcome }: Extract<CoverageTarget, { kind: 'guards' }>): Why {
    const dead = this.#coverage.deadIn(actor)?.transitions.get(transition);
    if (dead !== undefined) return { code: 'dead', reason: dead };
    const asked = this.#searched.notes.asked(actor, transition, condition);
    const index = this.#coverage.indexOf(actor);
    const indexed = index?.transitions.get(transition);
    const threw = index && indexed && this.#threwAt(index, indexed);
    if (threw) return { code: 'threw', reason: threw };
    if (asked)
      return { code: 'guard', reason: this.#neverSo(condition === '' ? undefined : condition, asked, outcome) };
    return this.#uncovered(actor, transition) ?? { code: 'unasked', reason: `it was never asked ${this.#within}` };
  }

  #neverSo(name: string | undefined, asked: GuardStatistics, outcome: boolean): string {
    const times = asked.true + asked.false;
    const samples = [...asked.samples.values()].map((stimulus) => shorten(describeStimulus(stimulus))).join('; ');
    const what = name === undefined ? 'its guard' : `"${name}"`;
    const often = times === 1 ? 'the one time' : `all ${times.toLocaleString('en-US')} times`;
    return `${what} was ${!outcome} ${often} that it was asked${samples === '' ? '' : `, for example on ${samples}`}`;
  }

  #regions({ actor, states }: Extract<CoverageTarget, { kind: 'regions' }>): Why {
    const index = this.#coverage.indexOf(actor);
    const unreached = states.find((id) => !this.#coverage.wasActive(actor, id));
    const state = unreached === undefined ? undefined : index?.states.get(unreached);
    if (state && this.#coverage.deadIn(actor)?.states.has(state.state.id))
      return { code: 'dead', reason: `no path of the chart leads to ${relativeStateName(state)}` };
    if (state)
      return { code: 'source', reason: `the chart never rested in ${relativeStateName(state)} ${this.#within}` };
    return { code: 'bounds', reason: `they did not coincide ${this.#within}` };
  }

  /** Describes an error thrown during a transition: in its guard, in its actions, or on entering its target. */
  #threwAt(index: ChartIndex, { transition: { ref, event }, source }: IndexedTransition): string | undefined {
    const around = [...index.entered(ref)].flatMap((id) => [`the entry of ${id}`, `An actor that ${id} invokes`]);
    const places = [ref, `the exit of ${source.state.id}`, ...around];
    const isEnd = index.root.children.some(({ state }) => state.kind === 'final' && index.entered(ref).has(state.id));
    const ending = `The output of ${index.root.state.id} threw on "${event}"`;
    const all = this.#searched.notes.thrown.filter(
      ({ error }) =>
        (isEnd && error.message.startsWith(ending)) || places.some((place) => isNamed(place, error.message)),
    );
    const thrown = all.find(({ error }) => error.message.includes(`on "${event}"`)) ?? all[0];
    if (!thrown) return undefined;
    const { error } = thrown;
    return `${error.code === 'GUARD_THREW' && isNamed(ref, error.message) ? 'its guard' : 'the machine'} threw: ${causeOf(error)}`;
  }

  /** Describes an error thrown while handling an event, unless it came from another state's transition. */
  #threwOn(event: string, state: string): string | undefined {
    const thrown = this.#searched.notes.thrown.find(({ stimuli, error: { message } }) => {
      if (message.includes(`#${event}[`) && !message.includes(`${state}#${event}[`)) return false;
      const last = stimuli.at(-1);
      return last !== undefined && 'send' in last && last.send.type === event;
    });
    return thrown && `the machine threw instead: ${causeOf(thrown.error)}`;
  }

  #missingValue(event: string): string | undefined {
    const { notes } = this.#searched;
    const actor = /^xstate\.(done|error|snapshot)\.(?:actor\.)?(.+)$/.exec(event);
    if (actor && !event.startsWith('xstate.done.state.')) {
      const kinds = { done: 'done', error: 'fail', snapshot: 'next' } as const;
      const kind = kinds[actor[1] as keyof typeof kinds];
      const id = actor[2] ?? '';
      return notes.isValueless(`${kind} ${id}`)
        ? `there is no value with which ${actorTitle(id)} could ${kind === 'fail' ? 'fail' : kind === 'done' ? 'end' : 'go on'}; give cases or a schema for it`
        : undefined;
    }
    return notes.isValueless(event)
      ? `there is no event of type ${event} to send; give cases or a schema for it`
      : undefined;
  }

  #ran(actor: ActorPath): boolean {
    return actor === '' || this.#searched.notes.ran(actor);
  }
}

const notRun = (actor: ActorPath): Why => ({ code: 'source', reason: `${actor} was never started` });

/** Whether a message names exactly this place in the chart, and not one with the same prefix. */
const isNamed = (place: string, message: string): boolean =>
  message.split(place).some((after, at) => at > 0 && !/^[\w.-]*\w/.test(after));

/** Returns the cause of an error without its place, which the report already shows. */
const causeOf = ({ code, cause, message }: SynodError): string =>
  shorten(/^(GUARD|ACTION|CONTEXT)_THREW$/.test(code) ? describeError(cause) : (message.split('; ')[0] ?? message));

const shorten = (text: string): string => truncateText(text, 120).replaceAll(/\s+/g, ' ');
