// Recognises the violations that come from checking a machine without the actors around it.

import { isPlain } from '@synod/protocol/internal/values';
import { ActorStandIn, functionsOf, PARENT, PARENT_FIELD, StandIn } from '@synod/statechart/internal';
import { membersUsedByFunction } from '../../summary/used.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from '../search/confirm.ts';
import type { Guess, Suspect } from '../search/search.ts';
import { hasUndescribedInput, inventedValuesOf, variationsOf } from './invented-values.ts';
import { partAt, partsIn } from './parts.ts';
import type { RunError } from './run-error.ts';

const actorsInInputsOf = memoizeWeak(({ inputs }: App) =>
  [...inputs.values()].flat().flatMap((input) => partsIn(input).filter(({ value }) => value instanceof ActorStandIn)),
);

/** Records the actors that the app must provide. */
export function noteStandIns(app: App, assumptions: App['assumptions']): void {
  const add = (name: string) => assumptions.add('outer', 'Actors that the app provides, and that got a stand-in', name);
  for (const { machine, tellsParent, outerActors } of app.members.values()) {
    if (tellsParent || functionsOf(machine).some(({ fn }) => membersUsedByFunction(fn).has(PARENT_FIELD)))
      add('the parent');
    for (const id of outerActors?.keys() ?? []) add(`system.get("${id}")`);
  }
  for (const { path } of actorsInInputsOf(app)) add(`input${path}`);
}

/** Names the stand-ins whose invented state a run reads. */
export function standInsReadBy(app: App, run: TakenRun): readonly string[] {
  return StandIn.readDuring(() => followSteps(app, lastOf(run).state.input, stepsOf(run)))
    .filter((each) => !(each instanceof ActorStandIn) || each.context === undefined || hasUndescribedInput(app))
    .map(({ id }) => (id === PARENT ? 'the parent' : `the actor "${id}"`));
}

/** Blames an error on the state of a stand-in, if the failing step reads it, or has stored a missing part of it. */
export function standInStateIn(app: App, run: TakenRun, message: string): Guess | undefined {
  const read = standInsReadBy(app, run);
  const earlier = run.length > 1 ? standInsReadBy(app, run.slice(0, -1)) : [];
  if (read.length === 0 || (read.length === earlier.length && !message.includes('undefined'))) return undefined;
  return {
    text: `the state of ${read.at(-1)}, which is a stand-in; check the machine that starts both`,
    isAssumed: true,
  };
}

/** Recognises XState's error for an actor that is declared as `{} as Logic`, and that the app provides later. */
export function emptyActorIn({ app, message }: RunError): Guess | undefined {
  if (!message.includes('getInitialSnapshot is not a function')) return undefined;
  const names = app.machines
    .flatMap(({ implementations }) => Object.entries(implementations.actors))
    .flatMap(([name, logic]) => (isPlain(logic) && Object.keys(logic).length === 0 ? name : []));
  const text = `an empty placeholder for the actor ${names.join(' or ')}; check the machine that provide returns`;
  return names.length > 0 ? { text } : undefined;
}

/** Recognises a `throw` on entering a top-level final state, with which a machine reports a failure to its parent. */
export function failureForParentIn({ app, run, isDeliberate }: RunError): Guess | undefined {
  if (!isDeliberate || app.options.deploy) return undefined;
  const place = lastOf(run).members.find(({ failure }) => failure)?.failure?.place;
  const isPlace = (id: string) => place === `The output of ${id}` || place?.endsWith(` of the entry of ${id}`);
  if (!Object.values(app.machine.states).some(({ type, id }) => type === 'final' && isPlace(id))) return undefined;
  return {
    text: 'no parent that handles the error of its final state; check the machine that invokes this one',
    isAssumed: true,
  };
}

/** Finds an optional actor that the invented input lacks, and with which the run has no such violation. */
export function missingActorIn(app: App, { violation }: Suspect, run: TakenRun): Guess | undefined {
  if (actorsInInputsOf(app).length === 0) return undefined;
  const source = inventedValuesOf(app, run.slice(0, 1))[0];
  for (const { part, other } of source ? variationsOf(source) : []) {
    if (part.value != null || !(other instanceof ActorStandIn)) continue;
    const again = followSteps(app, part.replace(other), stepsOf(run));
    if (again.length < run.length || lastOf(again).violations.some(({ kind }) => kind === violation.kind)) continue;
    const repair = (given: unknown) => {
      const same = partAt(given, part.path);
      return [same && same.value == null ? same.replace(other) : given];
    };
    const text = `an input without the actor "${part.path.slice(1)}"; give real ones as the cases inputs`;
    return { text, cases: 'inputs', repair, isAssumed: true };
  }
  return undefined;
}
