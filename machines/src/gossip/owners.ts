import type { ReplicaContext } from './context.ts';
import { UNKNOWN_EPOCH } from './epochs.ts';
import { emptyCopy, emptyOwnerFacts, factChanges, NO_FACTS, type OwnerFacts, visibleFacts } from './facts.ts';
import { act, factChangedEvents } from './outcome.ts';
import { isPeer, peersOf } from './peers.ts';

// Decides whose facts a replica keeps.

/** Whether the replica knows all members, and `owner` is not one of them. */
export const isStranger = (context: ReplicaContext, owner: string): boolean =>
  context.peers.isComplete === true && owner !== context.owner && !isPeer(context.peers, owner);

/** The entry that remains of a forgotten owner. With a complete list of peers it has no version, so digests omit it. */
function tombstoneOf({ peers, settings }: ReplicaContext, life: OwnerFacts): OwnerFacts {
  const { epoch, floor, facts, seen } = life;
  const known = Math.max(life.version, floor, seen?.epoch === epoch ? seen.version : 0);
  const version = facts.reduce((latest, fact) => Math.max(latest, fact.version), known);
  return {
    ...(peers.isComplete ? emptyOwnerFacts(UNKNOWN_EPOCH) : { ...life, facts: NO_FACTS }),
    forgotten: settings.retentionRounds,
    seen: epoch === UNKNOWN_EPOCH && seen ? seen : { epoch, version },
  };
}

function forgetOwners(context: ReplicaContext, owners: readonly string[]) {
  let { lives } = context;
  const emit = owners.flatMap((owner) => {
    const life = lives.get(owner) ?? emptyOwnerFacts(UNKNOWN_EPOCH);
    if (life.forgotten > 0 || owner === context.owner) return [];
    lives = lives.set(owner, tombstoneOf(context, life));
    return factChangedEvents(owner, factChanges(visibleFacts(life), NO_FACTS));
  });
  return { change: { lives }, emit };
}

export const ownerActions = {
  /**
   * Replaces the list of peers. Forgotten owners on the list are accepted again.
   * If the list is complete, all others are forgotten.
   */
  meet: act('gossip.peers', (context, event) => {
    const peers = { ...peersOf(event.peers, context.self), ...(event.complete && { isComplete: true }) };
    let { lives } = context;
    for (const [owner, life] of context.lives)
      if (life.forgotten > 0 && isPeer(peers, owner)) lives = lives.set(owner, emptyCopy(life, UNKNOWN_EPOCH));
    const now = { ...context, peers, lives };
    const strangers = [...lives.keys()].filter((owner) => isStranger(now, owner));
    const { change, emit } = forgetOwners(now, strangers.sort());
    return { change: { peers, ...change }, emit };
  }),

  /** Deletes the facts of a node that left. Its epoch is rejected for a while, because peers may still spread it. */
  forget: act('gossip.forget', (context, { node }) => forgetOwners(context, [node])),
};
