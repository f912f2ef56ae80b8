import {
  contextFactoryOf,
  functionsOf,
  unlessThrown,
  VirtualEnvironment,
  withVirtualEnvironment,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { isCallee } from '../code/callee.ts';
import type { Callable } from '../code/source.ts';
import { blankInstanceOf, tryReadProperty } from '../code/term.ts';
import { distinctByValue } from '../values/identity.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { isStub } from '../values/returns.ts';
import { isActorOrSystem, objectsWithin } from './reference.ts';
import { methodSummaryOf, onlyMutatesContext, staysInProgram, summaryOf } from './summary.ts';
import type { RecordedCall } from './usage.ts';

// A summary does not know the receiver of `context.cart.empty()`. These functions find the method in real objects.

const MAX_DEPTH = 3;

/** A summary, with the real arguments of one call. */
type Invocation = readonly [summary: ReturnType<typeof summaryOf>, args: readonly unknown[]];

/** Returns the readable method that a call would run on an object. */
export function methodOf(owner: unknown, { callee }: RecordedCall): Callable | undefined {
  if (callee?.origin !== 'argument' || isActorOrSystem(owner)) return undefined;
  const method = tryReadProperty(owner, String(callee.key));
  return !isStub(method) && isCallee(method, 'source') ? (method as Callable) : undefined;
}

/** A helper's call is recorded once for each way to it. */
const callsOnArgumentsAmong = memoizeWeak((calls: readonly RecordedCall[]) =>
  distinctByValue(
    calls.filter(({ callee }) => callee?.origin === 'argument'),
    ({ callee, given }) => [callee, ...given].map((each) => each?.name).join(),
  ),
);

/** Lists a call, and the calls that it makes of the methods of its arguments. */
export function withMethodCalls([summary, args]: Invocation, depth = MAX_DEPTH): readonly Invocation[] {
  const inner = (depth > 0 ? callsOnArgumentsAmong(summary.calls) : []).flatMap((call) =>
    (call.callee?.parent?.resolve(args) ?? []).flatMap((owner) => {
      const method = methodOf(owner, call);
      if (!method) return [];
      const given = [0, 1, 2].map((at) => call.given[at]?.resolve(args)[0]);
      return withMethodCalls([methodSummaryOf(method), [...given, owner]], depth - 1);
    }),
  );
  return [[summary, args], ...inner];
}

/** Lists the objects of a machine's first context, and the prototypes of the classes that it constructs. */
const ownersOf = memoizeWeak((machine: AnyStateMachine): readonly unknown[] => {
  const factory = contextFactoryOf(machine);
  const { clockReads } = VirtualEnvironment;
  const create = () => (factory ? factory({ input: {} }) : machine.config.context);
  const context = unlessThrown(() => withVirtualEnvironment(new VirtualEnvironment({ now: 0 }, 0), create));
  VirtualEnvironment.clockReads = clockReads;
  const prototypes = [
    ...functionsOf(machine).flatMap(({ action, fn }) => (action ? fn : [])),
    ...(factory ? [factory] : []),
  ]
    .flatMap((fn) => summaryOf(fn).calls)
    .flatMap(({ callee }) => (callee?.origin === 'outer' ? callee.resolve() : []))
    .map(blankInstanceOf);
  return [...objectsWithin(context), ...prototypes];
});

/** Whether a custom action only changes the context, by itself or through the methods of the context's objects. */
export function actsAsAssignment(machine: AnyStateMachine, action: Callable): boolean {
  if (onlyMutatesContext(action)) return true;
  const summary = summaryOf(action);
  const own = summary.calls.filter(
    ({ callee }) => callee?.name.startsWith('0.context.') && callee.key !== 'getSnapshot',
  );
  if (!staysInProgram({ ...summary, calls: summary.calls.filter((call) => !own.includes(call)) })) return false;
  const entered = own.map((call) =>
    ownersOf(machine).flatMap((owner) => {
      const method = methodOf(owner, call);
      return method ? withMethodCalls([methodSummaryOf(method), [{}, {}, {}, owner]]).map(([each]) => each) : [];
    }),
  );
  const isKnown = own.every(({ kind }, at) => kind === 'method' || entered[at]?.length !== 0);
  const summaries = entered.flat();
  const isLocal = (each: Invocation[0]) =>
    staysInProgram({ ...each, calls: each.calls.filter(({ callee }) => callee?.path[0] !== 'this') });
  return (
    isKnown &&
    summaries.every(isLocal) &&
    summaries.some(({ changes }) => [...changes.keys()].some(({ origin }) => origin === 'argument'))
  );
}
