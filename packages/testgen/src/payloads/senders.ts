import { type Address, senderOf, withSender } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { functionsOf, type MachineEvaluator, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { allActionsOf } from '../code/machine-parts.ts';
import { isCallable } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import type { SenderSource } from '../steps/subject.ts';
import { objectsWithin, partsOf } from '../summary/reference.ts';
import { constantsUsedBy, namesSenderOf } from '../summary/used.ts';
import { CLIENT } from '../world/place.ts';
import type { EventEvaluators } from './choose.ts';

const OTHER_CLIENT: Address = 'other@outside';

/** The most senders that are taken from a context. */
const MAX_HELD = 3;

/**
 * Returns the senders of outside events, or undefined if no code reads them. One suffices for a machine that only
 * answers. Any other may tell them apart, so it also gets a second one, and the addresses in its code and its context.
 */
export function createSenders(machine: AnyStateMachine, predicates: readonly unknown[]): SenderSource | undefined {
  const family = machineAndDescendants(machine);
  const sends = family.flatMap(allActionsOf).filter((action) => tryReadProperty(action, 'expressions'));
  const partsOfSend = (at: number) => sends.map((send) => (tryReadProperty(send, 'expressions') as unknown[])[at]);
  const wrappers = new Set(sends.map((send) => tryReadProperty(send, 'event')));
  const own = family.flatMap(functionsOf).flatMap(({ fn, params }) => [fn, params]);
  const others = [...own.filter((fn) => !wrappers.has(fn)), ...partsOfSend(1), ...predicates].filter(isCallable);
  const readers = others.filter((fn) => namesSenderOf([fn]));
  if (readers.length === 0 && !namesSenderOf(partsOfSend(0))) return undefined;
  const known = readers.length === 0 ? [CLIENT] : [CLIENT, OTHER_CLIENT, ...constantsUsedBy(readers).filter(isAddress)];
  return {
    known: [...new Set(known)],
    of(event, context) {
      const given = senderOf(event);
      if (given) return [given];
      const held = readers.length === 0 ? [] : addressesIn(context).filter((each) => !known.includes(each));
      return [...new Set([...known, ...held.slice(0, MAX_HELD)])];
    },
  };
}

/** Gives a sender to the events on which payloads are tried, so that the code which reads it does not throw. */
export function evaluatorsWithSenders(evaluators: EventEvaluators, senders: SenderSource | undefined): EventEvaluators {
  if (!senders) return evaluators;
  const sentBy = (evaluate: MachineEvaluator, sender: Address): MachineEvaluator =>
    Object.assign(
      (context: unknown, event: unknown) => evaluate(context, withSender(event as EventObject, sender, 0)),
      evaluate,
    );
  return {
    ...evaluators,
    guards: senders.known.flatMap((sender) => evaluators.guards.map((each) => sentBy(each, sender))),
    assigns: evaluators.assigns.map((each) => sentBy(each, CLIENT)),
  };
}

const addressesIn = (context: unknown): readonly Address[] =>
  [...new Set([...objectsWithin(Object(context))].flatMap((each) => [...Object.keys(each), ...partsOf(each)]))].filter(
    isAddress,
  );
