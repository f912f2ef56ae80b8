import { nextRandom } from '@synod/protocol';
import type { MembershipRefused } from '@synod/protocol/internal/host';
import type { ReplicaContext } from './context.ts';
import { sendUpdate } from './deliver.ts';
import * as facts from './facts.ts';
import { MAX_COUNT, MAX_FACTS, MAX_KEY_LENGTH, MAX_VALUE_LENGTH } from './limits.ts';
import { act, delay, factChangedEvents, guard, ownFacts, refusalEvent } from './outcome.ts';
import { hasPeers } from './peers.ts';

// A replica's rules for app requests and timers.

function problemOf(life: facts.OwnerFacts, key: string, value: string | null): MembershipRefused | undefined {
  if (key.length < 1 || key.length > MAX_KEY_LENGTH)
    return refusalEvent(
      'FACT_KEY_INVALID',
      `A fact's key has 1 to ${MAX_KEY_LENGTH} characters, not ${key.length}; choose another.`,
    );
  if (value !== null && value.length > MAX_VALUE_LENGTH)
    return refusalEvent(
      'FACT_TOO_LARGE',
      `The value of "${key}" has ${value.length} characters; keep it within ${MAX_VALUE_LENGTH}, and what is larger elsewhere.`,
    );
  if (life.facts.size >= MAX_FACTS && !life.facts.has(key))
    return refusalEvent('FACTS_TOO_MANY', `A node tells ${MAX_FACTS} facts at most; take some back.`);
  if (life.version >= MAX_COUNT)
    return refusalEvent(
      'VERSION_OVERFLOW',
      `This node has no version after ${MAX_COUNT}; restart it, and it counts anew.`,
    );
  return undefined;
}

/** Ends a round by ageing the death certificates and drawing the delay until the next round. */
export function nextRound(context: ReplicaContext): Partial<ReplicaContext> {
  const { jitter, intervalMs } = context.settings;
  const lives = context.lives.withMutations((all) => {
    for (const [owner, life] of context.lives) {
      const older = facts.ageFacts(life);
      if (older === undefined) all.delete(owner);
      else if (older !== life) all.set(owner, older);
    }
  });
  const aged = { lives, ...(context.restRounds ? { restRounds: context.restRounds - 1 } : {}) };
  if (jitter === 0) return aged;
  const [value, random] = nextRandom(context.random);
  return { ...aged, random, waitMs: intervalMs * (1 + jitter * (2 * value - 1)) };
}

export const delays = {
  gossipInterval: delay(({ waitMs }) => waitMs),
};

export const guards = {
  hasPeers: guard(({ peers }) => hasPeers(peers)),
  isAlone: guard(({ peers }) => !hasPeers(peers)),
};

export const actions = {
  /**
   * Adds, changes or (null) deletes a fact of this node under the next version,
   * and sends it to a few peers immediately.
   */
  put: act('gossip.put', (context, { key, value }) => {
    const life = facts.withRoomFor(ownFacts(context), Number(value !== null));
    if ((life.facts.get(key)?.value ?? null) === value) return {};
    const problem = problemOf(life, key, value);
    if (problem) return { emit: problem };
    const written = facts.writeFact(life, key, value, context.settings.retentionRounds);
    const next = facts.withFewCertificates(written, life.version);
    const { change, send } = sendUpdate(context, facts.lastWriteDelta(context.owner, next, { key, value }));
    const lives = context.lives.set(context.owner, next);
    return { change: { ...change, lives }, send, emit: factChangedEvents(context.owner, [{ key, value }]) };
  }),
};
