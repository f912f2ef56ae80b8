import { isPlainObject } from '@synod/protocol/internal/values';
import {
  fitsDescriptor,
  functionsOf,
  invocationsOf,
  logicKindOf,
  machineAndDescendants,
  PARENT,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { codeOfLogic } from '../code/actor-code.ts';
import { typesWrittenIn } from '../code/event-types.ts';
import { type LiteralFields, literalFieldsOf } from '../code/literal-fields.ts';
import { actorCodeOf, actorLogicsOf, allActionsOf } from '../code/machine-parts.ts';
import { type Callable, nodesIn, parseFunction } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import type { ActorView } from '../steps/subject.ts';
import { sendOrdersOf } from '../summary/send-order.ts';
import { summaryOf } from '../summary/summary.ts';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { SYSTEM_EVENT_TYPES, sendingKindOf } from './system-actors.ts';

/**
 * The event types that the source code of one machine sends, by receiver.
 * An unknown receiver counts as both `up` and `down`.
 */
export type SentEventTypes = Readonly<Record<'self' | 'up' | 'down' | 'remote', readonly string[]>>;

/** Returns the type of an event, or the literal event types in a function. */
export function eventTypesOf(event: unknown): readonly string[] {
  if (typeof event === 'function') return typesWrittenIn(event);
  const { type } = asRecord(event);
  return typeof type === 'string' ? [type] : [];
}

/** Returns the event types that a machine's callbacks pass to `sendBack`, also in helpers. */
export const callbackEventTypesOf = (machine: AnyStateMachine): readonly string[] =>
  actorLogicsOf(machine).flatMap((logic) =>
    logicKindOf(logic as never) === 'callback' ? [...sendOrdersOf(logic as object).keys()] : [],
  );

/** Reads which events a machine's actions send. The events of its callbacks and observables count as `self`. */
export const sentEventTypesOf = memoizeWeak((machine: AnyStateMachine): SentEventTypes => {
  const sent: Record<keyof SentEventTypes, string[]> = { self: [], up: [], down: [], remote: [] };
  for (const action of allActionsOf(machine))
    if (typeof action === 'function')
      for (const [receiver, event] of sendsOf(action)) sent[receiver].push(...eventTypesOf(event));
  for (const logic of actorLogicsOf(machine)) {
    const sending = sendingKindOf(logic);
    if (sending) sent.self.push(SYSTEM_EVENT_TYPES[sending]);
    else if (['callback', 'events'].includes(logicKindOf(logic as never)))
      sent.self.push(...eventTypesOf(codeOfLogic(logic)));
  }
  return sent;
});

/** Returns the event types that a machine's child machines send to it. */
export const childEventTypesOf = memoizeWeak(
  (machine: AnyStateMachine): ReadonlySet<string> =>
    new Set(
      machineAndDescendants(machine)
        .slice(1)
        .flatMap((child) => sentEventTypesOf(child).up),
    ),
);

/**
 * Returns the event types that an actor may send to its parent: the types in its source code that the machine handles.
 * If there are none, returns all types that the machine handles.
 */
export function eventTypesSentToParent(machine: AnyStateMachine, { path, src }: ActorView): readonly string[] {
  const family = machineAndDescendants(machine);
  const id = path.split('/').at(-1);
  const logics = family.flatMap((member) => [
    ...invocationsOf(member).flatMap((each) => (each.id === id || each.src === src ? [each.logic] : [])),
    member.implementations.actors[src],
  ]);
  const taken = family.flatMap(eventDescriptorsOf).filter((type) => !type.startsWith('xstate.'));
  const written = logics.flatMap((logic) => typesWrittenIn(codeOfLogic(logic)));
  const both = [...new Set(written)].filter((type) => taken.some((descriptor) => fitsDescriptor(type, descriptor)));
  return both.length > 0 ? both : [...new Set(taken)].filter((type) => !type.includes('*'));
}

/** Returns the literal fields of the events that a machine, its children and their actors write, each with its type. */
export const writtenEventsOf = (root: AnyStateMachine): readonly LiteralFields[] =>
  machineAndDescendants(root).flatMap((machine) => {
    const constants = allActionsOf(machine).map((each) => tryReadProperty(each, 'event'));
    const code = [...functionsOf(machine).map(({ fn }) => fn), ...actorCodeOf(machine)];
    const nodes = code.flatMap((fn) => parseFunction(fn) ?? []).flatMap(nodesIn);
    return [
      ...constants.filter(isPlainObject).map((event) => new Map(Object.entries(event))),
      ...nodes.flatMap((node) => (node.type === 'ObjectExpression' ? literalFieldsOf(node) : [])),
    ].filter((fields) => fields.has('type') && fields.size > 1);
  });

function* sendsOf(action: object): Generator<readonly [keyof SentEventTypes, unknown]> {
  const { type, to, event, collect, expressions, messages } = asRecord(action);
  if (expressions) yield ['remote', asRecord(messages)[0] ?? asRecord(expressions)[1]];
  else if (type === 'xstate.raise') yield ['self', event];
  else if (type === 'xstate.sendTo') {
    if (to === PARENT || typeof to !== 'string') yield ['up', event];
    if (to !== PARENT) yield ['down', event];
  } else if (collect || type === undefined) {
    const code = (collect ?? action) as Callable;
    // A computed event may have any type that its function names.
    for (const [way, types] of summaryOf(code).sends)
      for (const type of [...types].flatMap((each) => each ?? typesWrittenIn(code)))
        for (const receiver of RECEIVERS_BY_CALLEE.get(way) ?? []) yield [receiver, { type }];
  }
}

const RECEIVERS_BY_CALLEE = new Map<string, readonly (keyof SentEventTypes)[]>([
  ['raise', ['self']],
  ['self.send', ['self']],
  ['sendParent', ['up']],
  ['sendTo', ['up', 'down']],
  ['send', ['up', 'down']],
  ['sendToActor', ['remote']],
]);
