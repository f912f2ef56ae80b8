import type { Address } from '@synod/protocol';
import type { MembershipRefused } from '@synod/protocol/internal/host';
import type { ReplicaContext } from './context.ts';
import { joinParts, sendDeltas, sendUpdate } from './deliver.ts';
import { isLaterEpoch, nextEpoch, UNKNOWN_EPOCH } from './epochs.ts';
import * as facts from './facts.ts';
import { MAX_FACTS, MAX_OWNERS } from './limits.ts';
import type { Delta, KnownVersion } from './messages.ts';
import { act, factChangedEvents, ownFacts, type ReplicaEmitted, type ReplicaOutcome, refusalEvent } from './outcome.ts';
import { isStranger } from './owners.ts';

// Validates and applies the deltas that peers send.

/**
 * Refutes a claim of writes that this node never made, which is forged or from an epoch that it forgot.
 * As in SWIM, it moves to an epoch after the claimed one, and publishes all its facts again.
 */
export function refuteForgedWrites(
  context: ReplicaContext,
  claim: Pick<KnownVersion, 'epoch' | 'version'>,
): ReplicaOutcome | undefined {
  const own = ownFacts(context);
  if (!facts.isAhead(claim, own)) return undefined;
  const epoch = nextEpoch(claim.epoch);
  const told = `Version ${claim.epoch}.${claim.version} of facts of ${context.owner} is not its own`;
  const text = `${told}; it is refuted. Unless this node lost its disk, find who sends it.`;
  return {
    change: { epoch, lives: context.lives.set(context.owner, facts.renumberFacts(own, epoch)) },
    emit: [refusalEvent('FACT_FORGED', text)],
  };
}

/** Finds an inconsistency that no valid delta can have. */
function contradictionOf(
  context: ReplicaContext,
  { owner, epoch, from, to, entries }: Delta,
): MembershipRefused | undefined {
  const life = context.lives.get(owner);
  const versions = [from, ...entries.map(({ version }) => version)];
  if (
    epoch === UNKNOWN_EPOCH ||
    to < from ||
    versions.some((version, at) => version > to || (at > 0 && version <= (versions[at - 1] as number)))
  )
    return refusalEvent(
      'FACT_INVALID',
      `Facts of ${owner} contradict their versions; is the sender of another version?`,
    );
  if (!life && context.lives.size >= MAX_OWNERS)
    return refusalEvent(
      'OWNERS_TOO_MANY',
      `Facts of ${owner} were refused: ${MAX_OWNERS} owners are known; forget some.`,
    );
  return undefined;
}

/** Applies one delta. Returns undefined if it has nothing new. */
function learnOne(context: ReplicaContext, delta: Delta): ReplicaOutcome | undefined {
  if (delta.owner === context.owner) return refuteForgedWrites(context, { epoch: delta.epoch, version: delta.to });
  if (isStranger(context, delta.owner)) return undefined;
  const known = context.lives.get(delta.owner);
  if (known && facts.isForgotten(known, delta.epoch)) return undefined;
  const problem = contradictionOf(context, delta);
  if (problem) return { emit: [problem] };
  const learnt = facts.applyDelta(known, delta, context.settings.retentionRounds);
  if (!learnt) return undefined;
  const { life } = learnt;
  if (facts.hasTooManyFacts(life))
    return {
      emit: [
        refusalEvent('FACTS_TOO_MANY', `${delta.owner} tells more than ${MAX_FACTS} facts; take some back there.`),
      ],
    };
  return {
    change: { lives: context.lives.set(delta.owner, life) },
    emit: factChangedEvents(delta.owner, learnt.changes),
  };
}

/** Corrects a peer that sent an outdated epoch. The owner may have no writes that would spread the new one. */
function laterLives({ lives }: ReplicaContext, deltas: readonly Delta[]): readonly Delta[] {
  return deltas.flatMap(({ owner, epoch, to, floor }) => {
    const life = lives.get(owner);
    const later =
      life && isLaterEpoch(life.epoch, epoch) ? facts.deltaFor(owner, life, { epoch, version: to, floor }) : undefined;
    return later ? [later] : [];
  });
}

/** Applies deltas in order. */
export function applyDeltas(
  context: ReplicaContext,
  deltas: readonly Delta[],
  from: Address,
): Required<ReplicaOutcome> {
  let now = context;
  const emit: ReplicaEmitted[] = [];
  for (const delta of joinParts(deltas)) {
    const learnt = learnOne(now, delta);
    if (learnt?.change) now = { ...now, ...learnt.change };
    if (learnt?.emit) emit.push(...learnt.emit);
  }
  const { change, send } = sendDeltas(now, from, laterLives(now, deltas));
  return { change: { epoch: now.epoch, lives: now.lives, ...change }, send, emit };
}

/** Applies an immediate update and forwards it. */
export function spreadUpdate(context: ReplicaContext, delta: Delta, from: Address): ReplicaOutcome {
  const learnt = applyDeltas(context, [delta], from);
  if (learnt.change.lives === context.lives || delta.owner === context.owner) return learnt;
  const told = sendUpdate({ ...context, ...learnt.change }, delta, from);
  return { change: { ...learnt.change, ...told.change }, send: [...learnt.send, ...told.send], emit: learnt.emit };
}

export const learningActions = {
  /** Scuttlebutt: of each key the later version wins. */
  learn: act('Delta', (context, { deltas, from }) => applyDeltas(context, deltas, from)),
  /** Demers et al. §1.2: each replica forwards a new fact once. */
  spread: act('Update', (context, { delta, from }) => spreadUpdate(context, delta, from)),
};
