import { guardName, guardOperatorOf, guardsByTransition, isPromise, withCaller } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { evaluateGuard } from 'xstate/guards';
import type { EntitySnapshot } from '../../api/snapshot-types.ts';
import type { EntityProblem } from '../wire.ts';
import type { ServeOptions } from './types.ts';

// Finds the app's text for a refusal.
// An outcome names a combined guard as a whole, as in `isOpen and not isFull`.

/** The codes with which an entity refuses an event of a caller who sees it. */
export const EVENT_CODES = ['EVENT_NOT_TAKEN', 'EVENT_REFUSED', 'ENTITY_DONE', 'ENTITY_PARKED', 'ENTITY_CHANGED'];

/** The codes of the other refusals. Their texts are fixed, so they reveal nothing of a hidden entity. */
export const REQUEST_CODES = [
  'ENTITY_UNAUTHENTICATED',
  'ENTITY_FORBIDDEN',
  'ENTITY_NOT_FOUND',
  'ENTITY_EXISTS',
  'ENTITY_INVALID',
  'ENTITY_TOO_LARGE',
  'ENTITY_BUSY',
];

export interface RefusedEvent {
  readonly code: string;
  readonly snapshot: EntitySnapshot;
  readonly caller: unknown;
  readonly event: EventObject;
}

type Guard = Parameters<typeof evaluateGuard>[0];

const operatorOf = (guard: Guard) => (Object(guard).guards ? guardOperatorOf(guard) : undefined);

const partsOf = (guard: Guard): readonly Guard[] => (operatorOf(guard) === 'not' ? [] : (Object(guard).guards ?? []));

const withParts = (guard: Guard): Guard[] => [guard, ...partsOf(guard).flatMap(withParts)];

/** The guards of a machine's transitions and their parts, by name. */
export function refusingGuardsOf(machine: AnyStateMachine): ReadonlyMap<string, Guard> {
  const guards = [...guardsByTransition(machine).values()].flatMap((guard) => (guard ? withParts(guard as Guard) : []));
  return new Map(guards.map((guard) => [guardName(guard), guard]));
}

/** The name of a false guard, followed by those of the parts that make it false. */
function blamedNames(guard: Guard, passes: (guard: Guard) => boolean): string[] {
  const parts = partsOf(guard);
  // A later part of `and` may rely on the earlier ones.
  const failing = operatorOf(guard) === 'and' ? parts.find((part) => !passes(part)) : undefined;
  const blamed = operatorOf(guard) === 'or' ? parts : failing ? [failing] : [];
  return [guardName(guard), ...blamed.flatMap((part) => blamedNames(part, passes))];
}

/** A problem that is not definite keeps its warning that the request may have taken effect. */
export function withFixedReason(problem: EntityProblem, reasons: ServeOptions['reasons']): EntityProblem {
  const text = problem.definite && REQUEST_CODES.includes(problem.code) && reasons?.[problem.code];
  return text && typeof text === 'string' ? { ...problem, detail: text } : problem;
}

/** Returns undefined if the app has no text. It may throw. */
export function reasonFor(
  machine: AnyStateMachine,
  reasons: NonNullable<ServeOptions['reasons']>,
  { code, snapshot, caller, event }: RefusedEvent,
): string | undefined {
  const { value, context, outcome } = snapshot;
  const guards = refusingGuardsOf(machine);
  const passes = (guard: Guard) =>
    evaluateGuard(guard, context, withCaller(event, caller), machine.resolveState({ value, context }));
  const falseGuards: string[] = code === 'EVENT_NOT_TAKEN' ? outcome.guards : [];
  const names = falseGuards.flatMap((name) => {
    const guard = guards.get(name);
    return guard ? blamedNames(guard, passes) : name;
  });
  for (const name of [...names, code, '*']) {
    const reason = Object.hasOwn(reasons, name) ? reasons[name] : undefined;
    const text: unknown = typeof reason === 'function' ? reason(snapshot, caller, event) : reason;
    if (isPromise(text)) text.catch(() => {});
    if (text && typeof text !== 'string') throw new Error('it must return a text, and not be async.');
    if (text) return text as string;
  }
  return undefined;
}
