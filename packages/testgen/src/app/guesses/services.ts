// Gives a stand-in to a service: an untyped part of an invented input that code calls, or whose methods it calls.
import { isPlainObject } from '@synod/protocol/internal/values';
import { isUnknownAt, UNKNOWN_SHAPE } from '../../payloads/types/shape.ts';
import { objectsWithin, partsOf } from '../../summary/reference.ts';
import { summaryOf } from '../../summary/summary.ts';
import { splitGuardedInput, withGuards } from '../../values/guarded-input.ts';
import { distinctByValue } from '../../values/identity.ts';
import { entryOf } from '../../values/memoize.ts';
import { type FunctionStub, isStub, recordStubCalls, returns } from '../../values/returns.ts';
import type { App } from '../model/app.ts';
import { followSteps, lastOf, type TakenRun } from '../search/confirm.ts';
import type { Guess, Suspect } from '../search/search.ts';
import { runningFunctionsOf } from '../steps/effects.ts';
import { hasUndescribedInput, keepsRoute } from './invented-values.ts';
import { partsIn } from './parts.ts';
import { errorAtEndOf } from './run-error.ts';

type Path = readonly string[];

/** The most stand-ins that are tried for one error. */
const MAX_TRIALS = 60;
const ADVICE = 'give real ones as the cases "inputs"';

/** The name of the service that each stub belongs to. */
const serviceOfStub = new WeakMap<FunctionStub, string>();

/** How code uses one part of its arguments. `calls` lead from that part to the functions that code calls. */
interface Use {
  readonly key: string;
  readonly calls: Path[];
}

/** Lists the parts of contexts and inputs in which code calls more than the methods of lists, texts and numbers. */
function usesIn(app: App): readonly Use[] {
  const uses = new Map<string, Use>();
  for (const { callee } of runningFunctionsOf(app).flatMap((fn) => summaryOf(fn).calls)) {
    if (!callee || !/^0\.(context|input)\.[^*]+$/.test(callee.name)) continue;
    const path = callee.path.slice(2).map(String);
    for (const [at, key] of path.entries())
      entryOf(uses, path.slice(0, at + 1).join('.'), () => ({ key, calls: [] })).calls.push(path.slice(at + 1));
  }
  const isOfData = (call: Path) => [[], '', 0].some((data) => (call.at(-1) ?? '') in Object(data));
  return [...uses.values()].filter(({ calls }) => !calls.every(isOfData));
}

function withStubAt(value: unknown, [key, ...rest]: Path, stub: FunctionStub): unknown {
  if (isStub(value)) return value;
  if (key === undefined) return stub;
  const fields = isPlainObject(value) ? value : {};
  return { ...fields, [key]: withStubAt(fields[key], rest, stub) };
}

/** Pairs each use with the untyped places of the input that it may concern. Those with the same key come first. */
function candidatesIn(app: App, input: unknown): readonly { place: Path; use: Use }[] {
  const shape = app.main.payloads.options?.types?.input ?? UNKNOWN_SHAPE;
  const parts = partsIn(input ?? {}).map(({ path, value }) => ({ place: path.split('.').slice(1), value }));
  const owners = parts.filter(({ value }) => isPlainObject(value));
  const uses = usesIn(app);
  const all = [
    ...uses.flatMap((use) => owners.map(({ place }) => ({ place: [...place, use.key], use }))),
    ...uses.flatMap((use) => parts.slice(1).map(({ place }) => ({ place, use }))),
  ];
  return distinctByValue(all.filter(({ place }) => isUnknownAt(shape, place))).slice(0, MAX_TRIALS);
}

/** Finds a service that every invented input lacks, and whose stand-in gets a run past its error. */
export function missingServiceIn(app: App, { input, steps, violation }: Suspect, run: TakenRun): Guess | undefined {
  if (!hasUndescribedInput(app) || !(errorAtEndOf(run) instanceof TypeError)) return undefined;
  const passes = (other: TakenRun) => keepsRoute(run, other) && errorAtEndOf(other) === undefined;
  for (const { place, use } of candidatesIn(app, splitGuardedInput(input).input)) {
    const name = ['input', ...place].join('.');
    const stub = returns(`a result of ${name}`);
    const repaired = (given: unknown) => {
      const { guards, input: own } = splitGuardedInput(given);
      const filled = use.calls.reduce((whole, call) => withStubAt(whole, [...place, ...call], stub), own);
      return guards ? withGuards(guards, filled) : filled;
    };
    let again = run;
    const called = recordStubCalls(() => {
      again = followSteps(app, repaired(input), steps);
    });
    if (!called.has(stub) || lastOf(again).violations.some(({ message }) => message === violation.message)) continue;
    if (app.inputs.get(app.main)?.some((other) => passes(followSteps(app, other, steps)))) return undefined;
    serviceOfStub.set(stub, name);
    return {
      text: `an inferred input without a working "${place.join('.')}"; ${ADVICE}`,
      cases: 'inputs',
      repair: (given) => [repaired(given)],
      service: name,
    };
  }
  return undefined;
}

/** Returns a guess if a run calls the stand-in of a service, may miss a part of it, or may be stuck because of it. */
export function guessOfService(app: App, { input, steps, isStuck }: Suspect, run: TakenRun): Guess | undefined {
  const stubs = [...objectsWithin(input)]
    .flatMap(partsOf)
    .filter(isStub)
    .filter((stub) => serviceOfStub.has(stub));
  if (stubs.length === 0 || !hasUndescribedInput(app)) return undefined;
  const called = recordStubCalls(() => followSteps(app, input, steps));
  const mayNeedAny = isStuck || errorAtEndOf(run) instanceof TypeError;
  const names = new Set(stubs.filter((stub) => mayNeedAny || called.has(stub)).map((stub) => serviceOfStub.get(stub)));
  return names.size > 0 ? { text: `the stand-in for ${[...names].join(', ')}; ${ADVICE}`, cases: 'inputs' } : undefined;
}
