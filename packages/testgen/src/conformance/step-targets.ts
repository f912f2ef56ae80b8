import { fitsDescriptor, stateTitle } from '@synod/statechart/internal';
import { stimulusOf } from '../explore/stimuli.ts';
import type { PayloadSource } from '../payloads/create.ts';
import { eventFromCase } from '../payloads/events.ts';
import { titleOfStimulus } from '../play/play.ts';
import type { Payloads, SubjectState, SubjectStep } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import {
  type ChartIndex,
  type IndexedState,
  relativeStateName,
  restingLeaves,
  selfAndAncestors,
} from '../targets/chart-index.ts';
import { findDeadChartParts } from '../targets/dead.ts';
import type { CoverageKind, CoverageTarget } from '../targets/target.ts';
import { splitInput } from '../values/guarded-input.ts';
import { structuralKey } from '../values/identity.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import { arrivingTypeOf } from '../world/only-after.ts';
import { targetOf } from './candidate-runs.ts';

/** An event that a state leaves to one of its ancestors. */
interface InheritedHandler {
  readonly target: CoverageTarget;
  readonly leaf: string;
  readonly event: string;
  /** The ancestor's transitions for the event. */
  readonly refs: readonly string[];
}

interface PossibleTarget {
  readonly target: CoverageTarget;
  isCoveredBy(taken: SubjectStep): boolean;
}

const ACTOR_STEPS = ['done', 'fail', 'relay', 'next'] as const;

/** The targets of `cases` and `inherited`. A single step covers each, so the step can be chosen before it is taken. */
export class StepTargets {
  readonly #index: ChartIndex;
  readonly #cases: ReadonlyMap<string, CoverageTarget>;
  readonly #handlers: readonly InheritedHandler[];

  constructor(index: ChartIndex, payloads: Payloads, kinds: readonly CoverageKind[]) {
    this.#index = index;
    this.#cases = new Map(kinds.includes('cases') ? casesOf(payloads) : []);
    this.#handlers = kinds.includes('inherited') ? inheritedHandlersOf(index) : [];
  }

  get all(): readonly CoverageTarget[] {
    return [...this.#cases.values(), ...this.#handlers.map(({ target }) => target)];
  }

  /** The targets that some step from a state may cover. */
  possibleIn(world: SubjectState): readonly CoverageTarget[] {
    return [...this.#cases.values(), ...this.#handlersIn(world).map(({ target }) => target)];
  }

  ofStart(input: unknown): CoverageTarget | undefined {
    return this.#cases.get(`input ${structuralKey(splitInput(input).input)}`);
  }

  /** The targets that a step may cover, each with a test of the step's result. */
  ofStep(world: SubjectState, stimulus: Stimulus): readonly PossibleTarget[] {
    const type = 'send' in stimulus && stimulus.to ? undefined : arrivingTypeOf(stimulus);
    const cases = this.#cases.size > 0 ? caseKeysOf(world, stimulus).flatMap((key) => this.#cases.get(key) ?? []) : [];
    const handlers = this.#handlersIn(world).filter(({ event }) => type !== undefined && fitsDescriptor(type, event));
    return [
      ...cases.map((target) => ({ target, isCoveredBy: ({ transitions }: SubjectStep) => transitions.length > 0 })),
      ...handlers.map(({ target, refs }) => ({
        target,
        isCoveredBy: ({ transitions }: SubjectStep) =>
          transitions.some(({ actor, transition }) => actor === '' && refs.includes(transition)),
      })),
    ];
  }

  #handlersIn({ value }: SubjectState): readonly InheritedHandler[] {
    if (this.#handlers.length === 0) return [];
    const active = this.#index.active(value);
    return this.#handlers.filter(({ leaf }) => active.has(leaf));
  }
}

function casesOf(payloads: Payloads): readonly (readonly [key: string, target: CoverageTarget])[] {
  const { inputs, events = {}, actors = {} } = (payloads as Partial<PayloadSource>).options ?? {};
  const listed = (source: unknown): readonly unknown[] => (Array.isArray(source) ? source : []);
  const entry = (slot: string, value: unknown, title: string) => {
    const key = `${slot} ${structuralKey(value)}`;
    return [key, slot, title] as const;
  };
  const all = [
    ...listed(inputs).map((input) => entry('input', input, `start with ${displayValueOnOneLine(input)}`)),
    ...Object.entries(events).flatMap(([type, source]) =>
      listed(source)
        .map((value) => eventFromCase(type, value, `event "${type}"`))
        .map((send) => entry('event', send, titleOfStimulus({ send }))),
    ),
    ...Object.entries(actors).flatMap(([name, sources]) =>
      ACTOR_STEPS.flatMap((kind) =>
        listed(sources?.[kind]).map((value) =>
          entry(`${kind} ${name}`, value, titleOfStimulus(stimulusOf(kind, name, value))),
        ),
      ),
    ),
  ];
  // An id appears in reports, so it has a number in place of the value, which may be secret.
  return all.map(([key, slot, title], at) => [key, targetOf('cases', `${slot} ${at + 1}`, title)]);
}

/** Returns the keys of the cases that a stimulus would play. An actor's cases may have any of its three names. */
function caseKeysOf({ actors }: SubjectState, stimulus: Stimulus): readonly string[] {
  if ('wait' in stimulus) return [];
  if ('send' in stimulus) return [`event ${structuralKey(stimulus.send)}`];
  const kind = ACTOR_STEPS.find((each) => each in stimulus) as (typeof ACTOR_STEPS)[number];
  const path: string = Reflect.get(stimulus, kind);
  const field = { done: 'output', fail: 'error', relay: 'event', next: 'value' }[kind];
  const value = structuralKey(Reflect.get(stimulus, field));
  const names = new Set([path, path.split('/').at(-1), actors.find((each) => each.path === path)?.src]);
  return [...[...names].map((name) => `${kind} ${name} ${value}`), ...(kind === 'relay' ? [`event ${value}`] : [])];
}

function inheritedHandlersOf(index: ChartIndex): readonly InheritedHandler[] {
  const dead = findDeadChartParts(index);
  const handlersOf = ({ state }: IndexedState) =>
    state.transitions.filter(({ kind, event }) => kind === 'event' && !event.startsWith('xstate.'));
  const leaves = restingLeaves(index.root).filter((leaf) => !dead.states.has(leaf.state.id) && !index.endsIn(leaf));
  return leaves.flatMap((leaf) => {
    const line = selfAndAncestors(leaf);
    return line.slice(1).flatMap((ancestor, at) => {
      const overriding = line.slice(0, at + 1).flatMap(handlersOf);
      const open = handlersOf(ancestor).filter(
        ({ ref, event }) =>
          !dead.transitions.has(ref) &&
          !overriding.some((each) => each.guard === undefined && fitsDescriptor(event, each.event)),
      );
      return [...new Set(open.map(({ event }) => event))].map((event) => {
        const title = `${relativeStateName(leaf)} leaves ${event} to ${stateTitle(relativeStateName(ancestor))}`;
        const target = targetOf('inherited', `${leaf.state.id} ${ancestor.state.id} ${event}`, title);
        const refs = open.filter((each) => each.event === event).map(({ ref }) => ref);
        return { target, leaf: leaf.state.id, event, refs };
      });
    });
  });
}
