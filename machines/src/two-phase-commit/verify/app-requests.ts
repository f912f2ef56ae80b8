import { type Address, type CheckConfiguration, type NodeView, type Property, replacing } from '@synod/protocol';
import type { ExternalRequest, Mutant } from '@synod/protocol/internal/verify';
import * as xstate from 'xstate';
import { namesOf } from '../../_shared/evidence.ts';

// The app's requests in the models and simulations of two-phase and three-phase commit.

const FORGET = 'transaction.forget';

const isForgotten = ({ value }: NodeView): boolean => value === 'forgotten';
const transactionOf = ({ actor, context }: NodeView): Address =>
  (context as { readonly coordinator?: Address }).coordinator ?? actor;

export const forgetAt = (to: Address) => ({ to, event: { type: FORGET } });

/** Allows one round of forgetting at a time, which keeps a model small. */
export const oneRoundAtATime: NonNullable<CheckConfiguration['requestMayCome']> = ({ event }, _, { inFlight }) =>
  event.type !== FORGET ||
  inFlight.every(({ message }) => !['FinishedRequest', 'Finished', 'Forget'].includes(message.type));

/**
 * For a transaction that starts at `atMs`: the app asks again to commit, and asks each process to forget,
 * both too early and later.
 */
export const laterRequests = (coordinator: Address, participants: readonly Address[], atMs: number) =>
  [20, 700, 3_000].flatMap((afterMs) =>
    [{ to: coordinator, event: { type: 'coordinator.commit' } }, ...[coordinator, ...participants].map(forgetAt)].map(
      (request, index) => ({ ...request, atMs: atMs + afterMs + 10 * index }),
    ),
  );

/** `undecided` returns the processes whose logs have no decision. */
export function keptWhileNeeded(undecided: (nodes: readonly NodeView[]) => readonly NodeView[]): Property {
  const leftBehind = (nodes: readonly NodeView[]) => {
    const gone = new Set(nodes.filter(isForgotten).map(transactionOf));
    return undecided(nodes).filter((each) => gone.has(transactionOf(each)));
  };
  return {
    name: 'Kept While Needed',
    about: 'No process forgets a transaction before all have logged its decision.',
    source: 'BHG §7.4: a process in doubt may ask any other',
    kind: 'always',
    holds: (nodes) => leftBehind(nodes).length === 0,
    evidence: (nodes) => `The transaction is forgotten before its decision has reached ${namesOf(leftBehind(nodes))}.`,
  };
}

export const forgettingIsPossible: Property = {
  name: 'Forgetting is possible',
  about: 'In some run, all processes forget the transaction.',
  source: 'R*: a finished transaction is forgotten',
  kind: 'sometimes',
  holds: (nodes) => nodes.every((each) => each.role === 'resource' || isForgotten(each)),
};

export const forgetsWithoutAsking: Omit<Mutant, 'role'> = {
  name: 'forgets-without-asking',
  mistake:
    'A participant forgets a committed transaction while another is in doubt, and then answers it with an abort.',
  source: 'BHG §7.4: a process in doubt may ask any other',
  mutate: replacing({ askFinished: xstate.raise({ type: 'Forget' }) }),
  violates: ['Kept While Needed', 'Agreement', 'Unanimity', 'Conservation'],
};

/** A no that a host sends in a participant's name, even after its yes. The participant still waits for the decision. */
export function withdrawal(coordinator: Address, participant: Address): ExternalRequest {
  const event = { type: 'Vote', vote: 'no' };
  return { to: coordinator, from: participant, event };
}
