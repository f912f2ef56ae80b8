// The events of `fromWatch` and `fromRegistry`, and the errors of `fromAsk`, are known. So they are not invented.
import type { Address, RegistryChanged, Terminated } from '@synod/protocol';
import {
  invocationsOf,
  machineAndDescendants,
  type SystemActorKind,
  systemActorKindOf,
} from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import type { ActorView } from '../steps/subject.ts';
import { errorOfClass } from '../summary/error-classes.ts';
import { asRecord } from '../values/as-record.ts';

export const SYSTEM_EVENT_TYPES = { watch: 'Terminated', registry: 'RegistryChanged' } as const;

export type SendingKind = keyof typeof SYSTEM_EVENT_TYPES;

const ifSending = (kind: SystemActorKind | undefined): SendingKind | undefined => (kind === 'ask' ? undefined : kind);

/** Undefined unless the logic is that of `fromWatch` or `fromRegistry`. */
export const sendingKindOf = (logic: unknown): SendingKind | undefined => ifSending(systemActorKindOf(logic));

/** The kind of a running actor of a machine or of its children. Undefined for the app's own logic. */
export function systemKindIn(machine: AnyStateMachine, actor: ActorView): SystemActorKind | undefined {
  if ('ref' in actor) return systemActorKindOf(asRecord(actor.ref).logic);
  const logics = machineAndDescendants(machine).flatMap((member) => [
    member.implementations.actors[actor.src],
    ...invocationsOf(member).flatMap(({ src, logic }) => (src === actor.src ? [logic] : [])),
  ]);
  return systemActorKindOf(logics.find(Boolean));
}

export const sendingKindIn = (machine: AnyStateMachine, actor: ActorView): SendingKind | undefined =>
  actor.kind === 'events' ? ifSending(systemKindIn(machine, actor)) : undefined;

const askError = (code: string, definite: boolean) => errorOfClass('SynodError', { code, definite });

/** The errors with which a correct request can fail. */
export const ASK_ERRORS: readonly Error[] = [
  ...['ASK_TIMEOUT', 'MESSAGE_UNDELIVERED'].flatMap((code) => [askError(code, false), askError(code, true)]),
  ...'ACTOR_UNKNOWN ACTOR_FORBIDDEN ACTOR_PARKED EVENT_NOT_TAKEN EVENT_REFUSED MAILBOX_FULL'
    .split(' ')
    .map((code) => askError(code, true)),
  askError('ACTOR_CRASHED', false),
];

/** The events of such an actor with this input. A name has no actor, either of two, or both. */
export function systemEventsOf(kind: SendingKind, input: unknown): readonly EventObject[] {
  const { actor, name } = asRecord(input) as { actor: Address; name: string };
  if (kind === 'watch') return [{ type: 'Terminated', actor, reason: 'stopped' } as Terminated];
  const a: Address = `${name}@a`;
  const b: Address = `${name}@b`;
  return [[a], [], [a, b], [b]].map((actors): RegistryChanged => ({ type: 'RegistryChanged', name, actors }));
}
