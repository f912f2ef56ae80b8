// Finds the defects that a chart and its implementations show without a run.
import {
  describeReturnedAction,
  functionsOf,
  invocationsOf,
  machineAndDescendants,
  parentOf,
  stateTitle,
  usedGuardNamesOf,
} from '@synod/statechart/internal';
import { distance } from 'fastest-levenshtein';
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { actionTitle } from '../../summary/actions.ts';
import { mayReturnAction, summaryOf } from '../../summary/summary.ts';
import type { IndexedTransition } from '../../targets/chart-index.ts';
import { overriddenBy } from '../../targets/dead.ts';
import { asRecord } from '../../values/as-record.ts';
import { distinctByValue } from '../../values/identity.ts';
import type { App } from '../model/app.ts';
import { findingName } from '../model/finding-names.ts';
import { untakenTitle } from '../model/reach.ts';
import type { AppFinding } from '../model/result.ts';
import { isWithin, mayExit, transitionsOf } from '../model/waiting-states.ts';
import { followSteps, stepsOf } from '../search/confirm.ts';
import { payloadOfStep } from '../steps/step-payload.ts';
import type { Gap } from './accepted-gaps.ts';
import { findingOf } from './findings.ts';

export function chartDefectsOf(app: App): readonly AppFinding[] {
  const finders = [misspeltNamesIn, overriddenTransitionsIn, unrecordedHistoriesIn, returnedActionsIn];
  const machines = [...new Set(app.roots.flatMap(machineAndDescendants))];
  // A factory may have built one machine several times.
  return distinctByValue(finders.flatMap((find) => machines.flatMap((machine) => find(app, machine))));
}

/** Returns the open defect of an actor with a misspelt name, if a run has a result or an event of that actor. */
export function misspeltActorIn(
  app: App,
  defects: readonly AppFinding[],
  { input, steps }: Pick<AppFinding, 'input' | 'steps'>,
): AppFinding | undefined {
  const open = defects.filter(({ kind, name }) => kind === 'missing' && !app.accepts(name));
  if (open.length === 0) return undefined;
  const run = followSteps(app, input, steps);
  const sources = stepsOf(run).flatMap((step, at) => {
    const before = run[at];
    return (before && payloadOfStep(app, before.state, step)?.actor.src) ?? [];
  });
  return open.find(({ name }) => sources.some((src) => name === findingName('missing', src)));
}

function defectAt(app: App, kind: AppFinding['kind'], subject: string, message: string, place?: FindingPlace) {
  const name = findingName(kind, subject);
  if (place) app.findingPlaces.set(name, place);
  return findingOf('violated', kind, name, message);
}

type FindingPlace = Parameters<App['findingPlaces']['set']>[1];

/** Lists the transitions of a machine by the names that its chart gives them. */
const definitionsOf = ({ root }: AnyStateMachine): ReadonlyMap<string, AnyTransitionDefinition> =>
  new Map(
    stateNodesOf(root).flatMap(({ id, transitions, always = [] }) =>
      [...transitions, ['always', always] as const].flatMap(([event, candidates]) =>
        candidates.map((each, at) => [`${id}#${event}[${at}]`, each] as const),
      ),
    ),
  );

function overriddenTransitionsIn(app: App, machine: AnyStateMachine): readonly AppFinding[] {
  const definitions = definitionsOf(machine);
  // A guard that draws a random number can pass at its second call, as a run then shows.
  const repeatsGuard = ({ transition: { ref } }: IndexedTransition) => {
    const own = definitions.get(ref);
    const rivals = own ? transitionsOf(own.source).filter(({ eventType }) => eventType === own.eventType) : [];
    const isRepeated = own?.guard !== undefined && rivals.find(({ guard }) => guard === own.guard) !== own;
    return isRepeated && app.coverage.steps > 0 ? 'an earlier candidate has the same guard' : undefined;
  };
  const overridden = app.coverage.chart.untakenIn(machine).flatMap((each) => {
    const { ref, targets, actions } = each.transition;
    const reason = overriddenBy(each) ?? repeatsGuard(each);
    if (reason === undefined || targets.length + actions.length === 0) return [];
    const cause = `${machine.id} ${ref.replace(/\[\d+\]$/, '')} ${reason}`;
    return { ref, reason, cause, title: `"${untakenTitle(machine, each, app.machines)}"` };
  });
  return overridden.map(({ ref, reason, cause }) => {
    const titles = overridden.filter((each) => each.cause === cause).map(({ title }) => title);
    const message = `No run can take ${titles.join(' or ')}: ${reason}.`;
    return { ...defectAt(app, 'overridden', ref, message, { machine, ref }), cause };
  });
}

/**
 * XState records a history when its parent is left. A transition within the parent therefore does not return to the
 * state from which its source was entered. Only a source that comes first after the parent's entry can use the record.
 */
function unrecordedHistoriesIn(app: App, machine: AnyStateMachine): readonly AppFinding[] {
  const definitions = [...definitionsOf(machine)];
  const all = definitions.map(([, each]) => each);
  const isWithinStay = ({ source, target = [], reenter }: AnyTransitionDefinition, parent: AnyStateNode) =>
    isWithin(source, parent) &&
    target.every((each) => isWithin(each.parent, parent)) &&
    !(source === parent && reenter);
  const comesFirst = ({ source }: AnyTransitionDefinition, parent: AnyStateNode) => {
    const child = Object.values(parent.states).find((each) => isWithin(source, each));
    const leadsThere = (each: AnyTransitionDefinition) =>
      child && !isWithin(each.source, child) && each.target?.some((target) => isWithin(target, child));
    return (
      child !== undefined &&
      all.some((each) => mayExit(each, parent) && !isWithinStay(each, parent)) &&
      !all.some((each) => isWithinStay(each, parent) && leadsThere(each))
    );
  };
  return definitions.flatMap(([ref, transition]) => {
    const parent = transition.target?.find(({ type }) => type === 'history')?.parent;
    if (!parent || !isWithinStay(transition, parent) || comesFirst(transition, parent)) return [];
    const title = stateTitle(parent.id);
    const message = `A transition of ${stateTitle(transition.source.id)} leads to the history of ${title} without leaving ${title}. XState records that history only when ${title} is left, so the transition does not return to the previous state. Move its source out of ${title}.`;
    return defectAt(app, 'history', ref, message, { machine, ref });
  });
}

function returnedActionsIn(app: App, machine: AnyStateMachine): readonly AppFinding[] {
  const actions = new Set(functionsOf(machine).flatMap(({ role, fn }) => (role === 'action' ? fn : [])));
  const definitions = [...definitionsOf(machine)];
  return [...actions].flatMap((fn) => {
    const returns = mayReturnAction(fn);
    if (!returns && !summaryOf(fn).traits.has('dropsAction')) return [];
    const named = Object.entries(machine.implementations.actions).find(([, each]) => each === fn)?.[0];
    const ref = definitions.find(([, each]) => each.actions.includes(fn as never))?.[0];
    const state = stateNodesOf(machine.root).find(({ entry, exit }) => [...entry, ...exit].includes(fn as never));
    const message = returns
      ? describeReturnedAction(actionTitle(fn.name), machine.id)
      : `The action "${actionTitle(fn.name)}" of the machine "${machine.id}" creates an action, which never runs; use the inner action itself, or enqueueActions.`;
    return defectAt(app, 'returned', named ?? ref ?? state?.id ?? fn.name, message, fn);
  });
}

/** Whether two names differ only by case, and by one letter or a swap of two. */
function isMisspelling(one: string, other: string): boolean {
  const a = one.toLowerCase();
  const b = other.toLowerCase();
  return distance(a, b) <= ([...a].sort().join() === [...b].sort().join() ? 2 : 1);
}

/** Whether two similar names differ only by case or inside a word, unlike `getUser` and `setUser`, or a plural. */
function differsInsideWord(one: string, other: string): boolean {
  const outline = (name: string) => name.replace(/(?<=[a-zA-Z])[a-z]+(?=[a-z])/g, '');
  return one.toLowerCase() === other.toLowerCase() || (isMisspelling(one, other) && outline(one) === outline(other));
}

/** Whether one name is the other with one or two further letters, as in a plural. */
function differsInEnding(one: string, other: string): boolean {
  const stemsOf = (name: string) => [/[a-z]$/, /[a-z]{2}$/].map((ending) => name.replace(ending, ''));
  return stemsOf(one).includes(other) || stemsOf(other).includes(one);
}

const actionNamesOf = (state: AnyStateNode): readonly unknown[] =>
  [...state.entry, ...state.exit, ...transitionsOf(state).flatMap(({ actions }) => actions)].map((action) =>
    typeof action === 'object' ? asRecord(action).type : action,
  );

/** Lists the names that a machine uses. Those of spawned actors come from the runs. */
function usedNamesOf(
  { coverage }: App,
  machine: AnyStateMachine,
  kind: 'action' | 'actor' | 'guard',
): ReadonlySet<string> {
  if (kind === 'guard') return usedGuardNamesOf(machine);
  const spawned = coverage.sampleActors.filter(
    ({ ref }) => asRecord(asRecord(parentOf(ref)).logic).config === machine.config,
  );
  const names: readonly unknown[] =
    kind === 'actor'
      ? [...invocationsOf(machine), ...spawned.map(({ ref }) => ref)].map(({ src }) => src)
      : stateNodesOf(machine.root).flatMap(actionNamesOf);
  return new Set(names.filter((name): name is string => typeof name === 'string' && !name.startsWith('xstate.')));
}

export const missingNamesOf: (...args: Parameters<typeof usedNamesOf>) => readonly string[] = (app, machine, kind) =>
  [...usedNamesOf(app, machine, kind)].filter((name) => !machine.implementations[`${kind}s`][name]).sort();

/**
 * Lists the missing actions that may be misspelt, apart from the certain `defects`. A missing actor or guard is no gap,
 * because the search gives it each result.
 */
export function* gapsOfMissingActions(app: App, defects: readonly AppFinding[]): Generator<Gap> {
  for (const machine of app.machines)
    for (const action of missingNamesOf(app, machine, 'action')) {
      const name = findingName('missing', action);
      const given = Object.keys(machine.implementations.actions);
      const meant = given.find((each) => differsInsideWord(action, each) || differsInEnding(action, each));
      if (!meant || defects.some((each) => each.name === name)) continue;
      const state = stateNodesOf(machine.root).find((each) => actionNamesOf(each).includes(action));
      const text = `The action "${action}" has no implementation, but "${meant}" has one; correct the name, or provide the action.`;
      yield { name, text, place: state && { state, keys: [] } };
    }
}

/**
 * A name without an implementation is misspelt if an implementation with nearly that name is never used. Beside a used
 * one, it must differ only inside a word, and no other name may show that the app provides some itself.
 */
function misspeltNamesIn(app: App, machine: AnyStateMachine): readonly AppFinding[] {
  return (['action', 'actor', 'guard'] as const).flatMap((kind) => {
    const given = machine.implementations[`${kind}s`];
    const used = usedNamesOf(app, machine, kind);
    const missing = missingNamesOf(app, machine, kind);
    if (missing.length === 0) return [];
    // Code can name an implementation too, as in `spawn('load')` or `check('isOk')`.
    const quoted = functionsOf(machine).flatMap(({ fn }) => String(fn).split(/['"`]/));
    const unused = Object.keys(given).filter((name) => !used.has(name) && !quoted.includes(name));
    const unusedLike = (name: string) => unused.find((each) => isMisspelling(name, each));
    const meantBy = (name: string) =>
      unusedLike(name) ?? Object.keys(given).find((each) => differsInsideWord(name, each));
    return missing.filter(missing.every(meantBy) ? meantBy : unusedLike).map((name) => {
      const other = unusedLike(name) ? `and "${meantBy(name)}" is never used` : `but "${meantBy(name)}" has one`;
      const message = `The ${kind} "${name}" has no implementation, ${other}; correct the name, or provide the ${kind}.`;
      return { ...defectAt(app, 'missing', name, message), cause: message };
    });
  });
}
