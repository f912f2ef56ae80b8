import type { SynodError } from '@synod/protocol';
import { truncateText, withCommas } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { titleOfStimulus } from '../play/play.ts';
import { type IndexedTransition, relativeStateName, selfAndDescendants } from '../targets/chart-index.ts';
import { isRival } from '../targets/dead.ts';
import type { CoverageTarget } from '../targets/target.ts';
import { actorTitle, triggerTitle } from '../targets/titles.ts';
import type { CoverageTracker, TrackedChart } from '../targets/tracker.ts';
import type { GuardStatistics, SearchObservations } from './notes.ts';
import type { CoverageSearchResult } from './result.ts';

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
  return coverage.targets.flatMap((target) => {
    const chart = coverage.charts.get(target.actor);
    return chart && !coverage.isCovered(target.id)
      ? { target, ...new Explainer(chart, coverage, searched).of(target) }
      : [];
  });
}

type Why = Omit<UncoveredTarget, 'target'>;

/** Explains the uncovered targets of one machine. */
class Explainer {
  readonly #chart: TrackedChart;
  readonly #coverage: CoverageTracker;
  readonly #notes: SearchObservations;
  readonly #within: string;

  constructor(chart: TrackedChart, coverage: CoverageTracker, { notes, worlds, ended }: CoverageSearchResult) {
    this.#chart = chart;
    this.#coverage = coverage;
    this.#notes = notes;
    const count = worlds === 1 ? 'only world' : `${withCommas(worlds)} worlds`;
    this.#within = `in the ${count} that ${ended === 'exhausted' ? 'these values lead to' : 'were explored'}`;
  }

  of(target: CoverageTarget): Why {
    switch (target.kind) {
      case 'states':
        return this.#state(target.state);
      case 'transitions':
      case 'delays':
        return this.#transition(target.transition, target.kind === 'delays');
      case 'pairs':
        return this.#pair(target);
      case 'guards':
        return this.#guard(target);
      case 'regions':
        return this.#regions(target.states);
      default:
        return { code: 'bounds', reason: `it did not come true ${this.#within}` };
    }
  }

  get #notStarted(): Why | undefined {
    const { actor, reached } = this.#chart;
    return reached.size > 0 ? undefined : { code: 'source', reason: `${actor} was never started` };
  }

  #state(id: string): Why {
    const { index, dead } = this.#chart;
    if (dead.states.has(id)) return { code: 'dead', reason: 'no path of the chart leads to it' };
    if (this.#notStarted) return this.#notStarted;
    const into = [...index.transitions].find(([ref]) => index.entered(ref).has(id) && !dead.transitions.has(ref));
    if (!into) return { code: 'bounds', reason: `it was not reached ${this.#within}` };
    const [ref, { transition, source }] = into;
    const way = `${triggerTitle(transition)} in ${relativeStateName(source)}`;
    return { code: 'source', reason: `${way} leads there, but ${this.#transition(ref).reason}` };
  }

  #transition(ref: string, isDelay = false): Why {
    const { actor, index, dead, reached } = this.#chart;
    const impossible = dead.transitions.get(ref);
    if (impossible !== undefined) return { code: 'dead', reason: impossible };
    if (this.#notStarted) return this.#notStarted;
    const indexed = index.transitions.get(ref) as IndexedTransition;
    const { transition, source } = indexed;
    const place = relativeStateName(source);
    if (!reached.has(source.state.id)) return { code: 'source', reason: `${place} was not reached ${this.#within}` };
    const threw = this.#threwAt(ref);
    if (threw) return threw;
    const asked = this.#notes.asked(actor, ref, '');
    const elsewhere = this.#threwOn(transition.event, source.state.id);
    if (asked?.true === 0)
      return { code: elsewhere ? 'threw' : 'guard', reason: neverSo(transition.guard, asked, true) };
    const missing = this.#missingValue(transition.event);
    if (missing) return { code: 'value', reason: missing };
    if (elsewhere && actor === '') return { code: 'threw', reason: elsewhere };
    const ofChild = this.#ofChild(indexed);
    if (ofChild) return ofChild;
    const winner = source.state.transitions.find(
      (each) => isRival(each, transition) && this.#notes.asked(actor, each.ref, '')?.false === 0,
    );
    const won = winner && `"${winner.guard}" was never false`;
    if (transition.guard === undefined && won)
      return { code: 'guard', reason: `an earlier candidate came first each time: ${won}` };
    if (transition.guard !== undefined && !asked)
      return { code: 'unasked', reason: `its guard was never asked${won ? `, as ${won}` : ` ${this.#within}`}` };
    if (transition.kind !== 'after') return { code: 'bounds', reason: `it was not taken ${this.#within}` };
    const other = isDelay ? 'or something else took its place, ' : '';
    return { code: 'delay', reason: `${place} was left each time before its time had come, ${other}${this.#within}` };
  }

  /** Explains why an event between a parent and a child machine never occurred. */
  #ofChild({ transition: { kind, event }, source }: IndexedTransition): Why | undefined {
    const { actor, taken } = this.#chart;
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
    if (rivals.some((each) => each.event === event && taken.has(each.ref))) return undefined;
    return { code: 'bounds', reason: `${event} never came to ${name} in ${relativeStateName(source)} ${this.#within}` };
  }

  #pair({ first, second }: Extract<CoverageTarget, { kind: 'pairs' }>): Why {
    const missed = [first, second].find((ref) => !this.#chart.taken.has(ref));
    if (!missed) return { code: 'bounds', reason: `the second was never taken right after the first ${this.#within}` };
    const { code, reason } = this.#transition(missed);
    return { code, reason: `the ${missed === first ? 'first' : 'second'} of them: ${reason}` };
  }

  #guard({ actor, transition, condition, outcome }: Extract<CoverageTarget, { kind: 'guards' }>): Why {
    const { dead, taken } = this.#chart;
    if (dead.transitions.has(transition)) return this.#transition(transition);
    const asked = this.#notes.asked(actor, transition, condition);
    const threw = this.#threwAt(transition);
    if (threw) return threw;
    if (asked) return { code: 'guard', reason: neverSo(condition || undefined, asked, outcome) };
    if (!taken.has(transition)) return this.#transition(transition);
    return { code: 'unasked', reason: `it was never asked ${this.#within}` };
  }

  #regions(states: readonly string[]): Why {
    const { index, dead, reached } = this.#chart;
    const missed = index.states.get(states.find((id) => !reached.has(id)) ?? '');
    if (!missed) return { code: 'bounds', reason: `they did not coincide ${this.#within}` };
    return dead.states.has(missed.state.id)
      ? { code: 'dead', reason: `no path of the chart leads to ${relativeStateName(missed)}` }
      : { code: 'source', reason: `the chart never rested in ${relativeStateName(missed)} ${this.#within}` };
  }

  /** Describes an error thrown during a transition: in its guard, in its actions, or on entering its target. */
  #threwAt(ref: string): Why | undefined {
    const { index } = this.#chart;
    const { transition, source } = index.transitions.get(ref) as IndexedTransition;
    const around = [...index.entered(ref)].flatMap((id) => [`the entry of ${id}`, `An actor that ${id} invokes`]);
    const places = [ref, `the exit of ${source.state.id}`, ...around];
    const isEnd = index.root.children.some(({ state }) => state.kind === 'final' && index.entered(ref).has(state.id));
    const ending = `The output of ${index.root.state.id} threw on "${transition.event}"`;
    const all = this.#notes.thrown
      .map(({ error }) => error)
      .filter(
        ({ message }) => (isEnd && message.startsWith(ending)) || places.some((place) => isNamed(place, message)),
      );
    const error = all.find(({ message }) => message.includes(`on "${transition.event}"`)) ?? all[0];
    const isInGuard = error?.code === 'GUARD_THREW' && isNamed(ref, error.message);
    return error && { code: 'threw', reason: `${isInGuard ? 'its guard' : 'the machine'} threw: ${causeOf(error)}` };
  }

  /** Describes an error thrown while handling an event, unless it came from another state's transition. */
  #threwOn(event: string, state: string): string | undefined {
    const thrown = this.#notes.thrown.find(({ stimuli, error: { message } }) => {
      if (message.includes(`#${event}[`) && !message.includes(`${state}#${event}[`)) return false;
      const last = stimuli.at(-1);
      return last !== undefined && 'send' in last && last.send.type === event;
    });
    return thrown && `the machine threw instead: ${causeOf(thrown.error)}`;
  }

  #missingValue(event: string): string | undefined {
    if (this.#notes.isValueless(event))
      return `there is no event of type ${event} to send; give cases or a schema for it`;
    const [, end = '', id = ''] = /^xstate\.(done|error|snapshot)\.(?:actor\.)?(.+)$/.exec(event) ?? [];
    const [kind, verb] = { done: ['done', 'end'], error: ['fail', 'fail'], snapshot: ['next', 'go on'] }[end] ?? [];
    if (!this.#notes.isValueless(`${kind} ${id}`)) return undefined;
    return `there is no value with which ${actorTitle(id)} could ${verb}; give cases or a schema for it`;
  }
}

function neverSo(name: string | undefined, asked: GuardStatistics, outcome: boolean): string {
  const times = asked.true + asked.false;
  const samples = [...asked.samples.values()].map((stimulus) => shorten(titleOfStimulus(stimulus))).join('; ');
  const what = name === undefined ? 'its guard' : `"${name}"`;
  const often = times === 1 ? 'the one time' : `all ${withCommas(times)} times`;
  return `${what} was ${!outcome} ${often} that it was asked${samples === '' ? '' : `, for example on ${samples}`}`;
}

/** Whether a message names exactly this place in the chart, and not one with the same prefix. */
const isNamed = (place: string, message: string): boolean =>
  message.split(place).some((after, at) => at > 0 && !/^[\w.-]*\w/.test(after));

/** Returns the cause of an error without its place, which the report already shows. */
const causeOf = ({ code, cause, message }: SynodError): string =>
  shorten(/^(GUARD|ACTION|CONTEXT)_THREW$/.test(code) ? describeError(cause) : (message.split('; ')[0] ?? message));

const shorten = (text: string): string => truncateText(text, 120).replaceAll(/\s+/g, ' ');
