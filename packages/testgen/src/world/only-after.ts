// Keeps back the events in `onlyAfter` of the cases, each until its call has begun.
import { type PureActorRef, pathOf } from '@synod/statechart/internal';
import type { AppStep } from '../steps/app-step.ts';

/** The name of an actor for each event type that comes only after that actor has begun. */
export type OnlyAfter = Readonly<Record<string, string | undefined>>;

export const eventsKeptBackBy = (onlyAfter: OnlyAfter = {}): readonly string[] =>
  Object.keys(onlyAfter).filter((type) => onlyAfter[type] !== undefined);

/** Lists the event types that can come once this actor has begun. The root is no call, whatever its id. */
export const eventsReleasedBy = (ref: PureActorRef, onlyAfter: OnlyAfter = {}): readonly string[] =>
  eventsKeptBackBy(onlyAfter).filter(
    (type) => pathOf(ref) !== '' && (onlyAfter[type] === ref.id || onlyAfter[type] === ref.src),
  );

/** Returns the type of the event that a step brings from outside or from a callback. */
export const arrivingTypeOf = (step: AppStep): string | undefined =>
  'send' in step ? step.send.type : 'relay' in step ? step.event.type : undefined;

export const describeKeptBack = (type: string, onlyAfter: OnlyAfter = {}): string =>
  `The cases say that ${type} comes only after ${onlyAfter[type]} has begun.`;
