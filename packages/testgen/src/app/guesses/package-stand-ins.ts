import { appModulesOf, loadingAssumptionsOf } from '@synod/files/internal/modules';
import {
  activeStates,
  functionsIn,
  functionsOn,
  machineAndDescendants,
  packageOfStandIn,
} from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { stateNodesOf } from '../../code/machine-parts.ts';
import type { Callable } from '../../code/source.ts';
import { machineOrigins } from '../../load/origin.ts';
import { StandInFlow } from '../../load/stand-in-flow.ts';
import { predicatesOf } from '../../payloads/callers/analyse.ts';
import { summaryOf } from '../../summary/summary.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import { type AppState, actorsIn } from '../model/state.ts';
import { lastOf, type TakenRun } from '../search/confirm.ts';
import type { Guess, Suspect } from '../search/search.ts';
import { runningFunctionsOf } from '../steps/effects.ts';
import { payloadOfStep } from '../steps/step-payload.ts';

/** Records how the machine's module was loaded differently than in its app. */
export function noteLoading({ machine, machines, assumptions }: App): void {
  const origin = machineOrigins.get(machine);
  for (const { title, names } of origin ? loadingAssumptionsOf(origin.file) : [])
    for (const name of names) assumptions.add('code', title, name);
  for (const [name, delay] of machines.flatMap(({ implementations }) => Object.entries(implementations.delays)))
    if (packageOfStandIn(delay)) assumptions.add('bounds', 'Delays that come from a stand-in, and end at once', name);
}

const flowOf = memoizeWeak(({ file }: { readonly file: string }) => {
  const modules = appModulesOf(file);
  return [...modules.values()].some(({ standIns }) => standIns.size > 0) ? new StandInFlow(modules) : undefined;
});

/** Returns a guess if the chart, the property or the code of a run uses a value of a package's stand-in. */
export function guessOfStandIn(app: App, suspect: Suspect, run: TakenRun): Guess | undefined {
  const origin = machineOrigins.get(app.machine);
  const flow = origin && flowOf(origin);
  if (!origin || !flow) return undefined;
  const idle = idleFunctionsOf(app, suspect, run);
  const running = [
    ...runningFunctionsOf(app),
    ...[...app.members.values()].flatMap(({ actionsRun }) => [...actionsRun]),
  ];
  const judging = predicatesOf(app.properties.filter(({ name }) => name === suspect.violation.property));
  const used = [...running.filter((fn) => !idle.has(fn)), ...judging];
  const name =
    flow.ofExport(origin.name, origin.isFactory ? 'called' : 'read') ??
    used.map((fn) => standInReadBy(fn, flow)).find(Boolean);
  return name ? { text: `the stand-in for ${name}; give the tests a mock of it, with an alias or --setup` } : undefined;
}

function standInReadBy(fn: Callable, flow: StandInFlow): string | undefined {
  const { reads, calls } = summaryOf(fn);
  for (const read of reads.keys()) {
    if (read.origin === 'argument') continue;
    const isUnfollowed = calls.some(({ kind, callee }) => kind === 'foreign' && callee === read);
    const name =
      read.resolve().map(packageOfStandIn).find(Boolean) ??
      flow.ofVariable(String(read.path[0]), String(read.path[1]), isUnfollowed ? 'all' : 'read');
    if (name) return name;
  }
  return undefined;
}

const activeNodesIn = (state: AppState): readonly AnyStateNode[] =>
  actorsIn(state).flatMap(({ snapshot }) => activeStates(snapshot));

/** Returns the guards and actions that neither a run, nor the way on from its stuck state, can have used. */
function idleFunctionsOf(app: App, { isStuck }: Suspect, run: TakenRun): ReadonlySet<unknown> {
  const machines = app.rootsAndSpawned.flatMap(machineAndDescendants);
  const used = new Set<unknown>();
  if (lastOf(run).members.some(({ result }) => !result)) {
    const failing = functionsOfFailedStep(app, machines, run);
    if (!failing) return new Set();
    for (const fn of failing) used.add(fn);
  }
  const results = run.flatMap(({ members }) => members.flatMap(({ result }) => result ?? []));
  const tried = results.flatMap(({ transitions, guards }) => [...transitions, ...guards]);
  const hasTried = (prefix: string) => tried.some(({ transition }) => transition.startsWith(prefix));
  const visited = new Set(run.flatMap(({ state }) => activeNodesIn(state)).map(({ id }) => id));
  const ahead = isStuck ? idsReachableFrom(activeNodesIn(lastOf(run).state)) : new Set();
  const unused: unknown[] = [];
  for (const machine of machines)
    for (const { id, type, entry, exit, always = [], transitions } of stateNodesOf(machine.root)) {
      const sort = (parts: readonly Parameters<typeof functionsIn>[1][], isUsed: boolean) => {
        for (const { fn } of parts.flatMap((part) => functionsIn(machine, part)))
          if (isUsed || ahead.has(id)) used.add(fn);
          else unused.push(fn);
      };
      // A step can pass through a final state, or through the parent of a transient one, and leave no trace of it.
      sort([{ actions: [...entry, ...exit] }, ...always], type !== 'atomic' || visited.has(id) || hasTried(`${id}#`));
      for (const [event, candidates] of transitions) sort(candidates, hasTried(`${id}#${event}[`));
    }
  return new Set(unused.filter((fn) => !used.has(fn)));
}

/** A step that throws records no transitions. Returns undefined if any function may have run in it. */
function functionsOfFailedStep(app: App, machines: readonly AnyStateMachine[], run: TakenRun) {
  const { step, members } = lastOf(run);
  const before = run.at(-2);
  const type = step && before && payloadOfStep(app, before.state, step)?.type;
  // If the place names another event, the step has raised or sent that one.
  const isDirect =
    type && members.some(({ failure, isUnhandled }) => isUnhandled || failure?.place?.includes(`#${type}`));
  return isDirect ? machines.flatMap((machine) => functionsOn(machine, type)).map(({ fn }) => fn) : undefined;
}

function idsReachableFrom(active: readonly AnyStateNode[]): ReadonlySet<string> {
  const nodes = new Set(active);
  for (const { parent, type, states, transitions, always = [] } of nodes) {
    const targets = [...transitions.values(), always].flat().flatMap(({ target = [] }) => target);
    const regions = type === 'parallel' ? Object.values(states).filter((each) => !active.includes(each)) : [];
    const entered = [...targets, ...regions, ...(type === 'history' && parent ? [parent] : [])];
    for (const each of [...entered.flatMap(stateNodesOf), ...(parent ? [parent] : [])]) nodes.add(each);
  }
  return new Set([...nodes].map(({ id }) => id));
}
