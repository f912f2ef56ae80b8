import type { GuideAnswers, PlayedRun, PlayedStep, PlayedValue } from '@synod/inspector/internal';
import { SynodError } from '@synod/protocol';
import { isMachine } from '@synod/statechart/internal';
import {
  App,
  type AppTransition,
  type Route,
  RouteSearch,
  type RouteTarget,
  structuralKey,
} from '@synod/testgen/internal';
import { payloadsOf, withTimers } from './choices.ts';
import type { PlayedMachine } from './play.ts';
import { declaredMachines } from './shown-machines.ts';
import { hasPayload, payloadOf } from './steps.ts';
import { PageValues } from './values.ts';
import { isUnhandled, machinesIn } from './words.ts';

/** How long one question searches. */
const SEARCH_MS = 250;

/** A chart that the page shows after a run. */
export interface ChartQuestion {
  readonly played: PlayedRun;
  readonly actor: string;
}

export type RouteQuestion = ChartQuestion & { readonly state: string };
type RouteAnswer = { readonly route: GuideAnswers['route']; readonly run?: PlayedRun };

/** @throws SynodError `USAGE` if the page has no such chart. */
export function actorOfChart({ app }: PlayedMachine, run: readonly AppTransition[], actor: string) {
  const end = run.findLast(({ isFatal }) => !isFatal);
  if (!end) return { machine: app.main.machine, actor };
  const running = machinesIn(end.state).findLast(({ id }) => id === actor)?.actor.ref.logic;
  const machine = isMachine(running) ? running : declaredMachines([end]).findLast(({ id }) => id === actor)?.machine;
  if (machine) return { machine, actor };
  throw new SynodError('USAGE', 'The run no longer has this machine.');
}

/** Finds runs to states, in the form in which the page holds the user's run. */
export class PageRoutes {
  readonly #machine: PlayedMachine;
  readonly #values: PageValues;
  #last: { readonly key: string; readonly run: readonly AppTransition[]; readonly search: RouteSearch } | undefined;

  constructor(machine: PlayedMachine) {
    this.#machine = machine;
    this.#values = new PageValues(machine.source.options);
  }

  /** The same question continues a search that has not ended. */
  answer({ played, actor, state }: RouteQuestion, ms = SEARCH_MS): RouteAnswer {
    const key = JSON.stringify(played);
    const { run, search } = this.#last?.key === key ? this.#last : this.#begin(played);
    const target = { ...actorOfChart(this.#machine, run, actor), state };
    // A search cannot go on after an error.
    this.#last = undefined;
    const found = search.find(target, ms);
    this.#last = { key, run, search };
    if (typeof found !== 'string')
      return this.#confirm(found, { ...played, steps: played.steps.slice(0, run.length - 1) }, target);
    const obstacles = search.obstaclesTo(target).map((each) => ({ ...each, text: this.#values.message(each.text) }));
    return { route: { kind: found, obstacles } };
  }

  #begin(played: PlayedRun) {
    // This leaves out the rules if one of them throws, as the page does.
    this.#machine.view(played);
    const { run } = this.#machine.follow(played);
    for (const taken of run) this.#values.observe(taken);
    const { machine, options } = this.#machine.app;
    const given = { input: run[0]?.state.input, steps: run.flatMap(({ step }) => step ?? []) };
    return {
      run,
      search: new RouteSearch((hooks) => {
        const app = new App(machine, { ...options, ignore: ['stuck', 'deadlock'] }, hooks);
        for (const member of app.members.values()) member.allowNondeterminism();
        return app;
      }, given),
    };
  }

  /** Writes a route as text, and plays that text as the page will. */
  #confirm({ run: found, ...route }: Route, own: PlayedRun, target: RouteTarget): RouteAnswer {
    const machine = this.#machine;
    const values = this.#values;
    for (const taken of found) values.observe(taken);
    const inputs = () => machine.app.inputs.get(machine.app.main) ?? [];
    const input = route.hasOtherInput ? this.#write(found[0]?.state.input, inputs) : own.input;
    const steps = route.restarts ? [] : [...own.steps];
    const kept = steps.length;
    for (const [at, taken] of found.entries())
      if (at > kept) steps.push(...this.#writeStep(taken, found[at - 1], { input, steps }));
    const { run } = machine.follow({ input, steps });
    if (run.length !== found.length || !RouteSearch.arrivalOf(run, target))
      throw new SynodError(
        'RUN_NOT_REPEATABLE',
        'A run has reached this state, but not a second time. Look for code that uses a variable outside the context.',
      );
    return { route: { kind: 'found', steps: steps.length - kept, ...route }, run: { input, steps } };
  }

  #writeStep(taken: AppTransition, previous: AppTransition | undefined, before: PlayedRun): readonly PlayedStep[] {
    const { step } = taken;
    if (!step) return [];
    const samples = () => {
      const { state } = this.#machine.follow(before).run.at(-1) as AppTransition;
      return payloadsOf(this.#machine.app, state, step);
    };
    const value = hasPayload(step) ? this.#write(payloadOf(step), samples) : undefined;
    const choice = this.#values.choiceOf(withTimers(step, previous?.state));
    return [{ choice, value, ...(isUnhandled(taken) && { isIgnored: true as const }) }];
  }

  #write(value: unknown, samples: () => readonly unknown[]): PlayedValue {
    const isSame = (each: unknown) => structuralKey(each) === structuralKey(value);
    const written = this.#values.jsonOf(value) ?? samples().findIndex(isSame);
    if (written !== -1) return written;
    throw new SynodError(
      'VALUE_UNWRITABLE',
      `The run to this state needs a value that the page cannot hold; export it in "cases": ${this.#values.preview(value)}`,
    );
  }
}
