import { type Address, nextRandom, type RandomState } from '@synod/protocol';
import type { ReplicaContext } from './context.ts';
import { answerVersions } from './deliver.ts';
import { isLaterEpoch, UNKNOWN_EPOCH } from './epochs.ts';
import { deltaFor, isAhead, isForgotten, type OwnerFacts } from './facts.ts';
import { refuteForgedWrites } from './learn.ts';
import { MAX_ITEMS_PER_MESSAGE, MAX_MERKLE_DEPTH } from './limits.ts';
import { type MerkleNode, merkleTreeOf, subtreeAt } from './merkle.ts';
import type { Delta, Digest, Exchange, Hashes, KnownVersion } from './messages.ts';
import { act, type OutgoingGossip, type ReplicaOutcome } from './outcome.ts';
import { isStranger } from './owners.ts';
import { drawPeers } from './peers.ts';
import { nextRound } from './rules.ts';

// Anti-entropy between two replicas: they find their differences, then each sends what the other lacks, up to the
// message size limit.

/** The direction of an exchange as the peer sees it: a push is its pull. */
const REVERSED: Readonly<Record<Exchange, Exchange>> = { push: 'pull', pull: 'push', pushPull: 'pushPull' };

const knownOf = (owner: string, { epoch, version, floor }: OwnerFacts): KnownVersion => ({
  owner,
  epoch,
  version,
  floor,
});

const itemsOf = ({ lives }: ReplicaContext, owners: readonly string[]): readonly KnownVersion[] =>
  owners.map((owner) => knownOf(owner, lives.get(owner) as OwnerFacts));

// --- Digests -------------------------------------------------------------------------------------------------------

/** Chooses a subtree whose digest fits into one message: the whole tree, or a random part. */
function drawPart(context: ReplicaContext): readonly [path: string, part: MerkleNode, random: RandomState] {
  let path = '';
  let part = merkleTreeOf(context.lives);
  let random = context.random;
  while (part.owners.length > context.settings.maxVersions && part.children.length > 0) {
    const [value, next] = nextRandom(random);
    random = next;
    const digit = Math.floor(value * part.children.length);
    path += digit.toString(16);
    part = part.children[digit] as MerkleNode;
  }
  return [path, part, random];
}

/** Starts a round: sends a digest or hashes to a random peer. */
export function beginExchange(context: ReplicaContext): ReplicaOutcome {
  const round = nextRound(context);
  const now = { ...context, ...round };
  const { exchange, digest } = now.settings;
  const [[peer], drawn] = drawPeers(now, 1);
  if (peer === undefined) return { change: round };
  if (digest === 'merkle') {
    const nodes = [{ path: '', hash: merkleTreeOf(now.lives).hash }];
    return { change: { ...round, random: drawn }, send: [{ to: peer, message: { type: 'Hashes', nodes, exchange } }] };
  }
  const [path, { owners }, random] = drawPart({ ...now, random: drawn });
  const versions = [...itemsOf(now, owners)];
  return {
    change: { ...round, random },
    send: [{ to: peer, message: { type: 'Digest', under: [path], versions, exchange } }],
  };
}

/** Compares hashes. Descends into each subtree that differs, or sends its versions if it has few owners. */
function compareHashes(context: ReplicaContext, { nodes, exchange, from }: Hashes & { from: Address }): ReplicaOutcome {
  const tree = merkleTreeOf(context.lives);
  const { leafOwners, maxVersions } = context.settings;
  const under: string[] = [];
  const versions: KnownVersion[] = [];
  const below: Hashes['nodes'] = [];
  for (const { path, hash } of nodes) {
    const part = subtreeAt(tree, path);
    if (part.hash === hash) continue;
    if (part.owners.length <= leafOwners || path.length === MAX_MERKLE_DEPTH) {
      if (versions.length + part.owners.length > maxVersions) continue;
      under.push(path);
      versions.push(...itemsOf(context, part.owners));
    } else if (below.length + part.children.length <= MAX_ITEMS_PER_MESSAGE) {
      for (const [digit, child] of part.children.entries())
        below.push({ path: path + digit.toString(16), hash: child.hash });
    }
  }
  const back = REVERSED[exchange];
  const send: OutgoingGossip[] = [];
  if (below.length > 0) send.push({ to: from, message: { type: 'Hashes', nodes: below, exchange: back } });
  if (under.length > 0) send.push({ to: from, message: { type: 'Digest', under, versions, exchange: back } });
  return { send };
}

/** The deltas that the sender of a digest lacks. A newer epoch is always reported, even in a push-only exchange. */
function lackingOf(context: ReplicaContext, { under, versions, exchange }: Digest): readonly Delta[] {
  const tree = merkleTreeOf(context.lives);
  const theirs = new Map(versions.map((known) => [known.owner, known]));
  const owners = new Set(under.flatMap((path) => subtreeAt(tree, path).owners));
  for (const owner of theirs.keys()) owners.add(owner);
  return [...owners].sort().flatMap((owner) => {
    const life = context.lives.get(owner);
    const known = theirs.get(owner);
    const isTold = exchange !== 'push' || (life && known && isLaterEpoch(life.epoch, known.epoch));
    const delta = life && isTold ? deltaFor(owner, life, known) : undefined;
    return delta ? [delta] : [];
  });
}

/** Whether a peer's version is ahead of the local one. */
function isWanted({ lives, owner }: ReplicaContext, theirs: KnownVersion): boolean {
  const life = lives.get(theirs.owner);
  if (theirs.owner === owner) return false;
  return life === undefined || (isAhead(theirs, life) && !isForgotten(life, theirs.epoch));
}

/**
 * Answers a digest. Depending on the direction, sends the deltas that the peer lacks,
 * requests those missing here, or both.
 */
export function answerDigest(context: ReplicaContext, message: Digest & { from: Address }): ReplicaOutcome {
  const { versions, exchange } = message;
  const claim = versions.find(({ owner }) => owner === context.owner);
  const refuted = claim && refuteForgedWrites(context, claim);
  const now = { ...context, ...refuted?.change };
  const delivered = answerVersions(now, message.from, lackingOf(now, message), versions);
  const send = [...delivered.send];
  if (exchange !== 'pull') {
    const wanted = versions.filter((theirs) => isWanted(now, theirs) && !isStranger(now, theirs.owner));
    const known = wanted.map(({ owner }) => {
      const life = now.lives.get(owner);
      return life ? knownOf(owner, life) : { owner, epoch: UNKNOWN_EPOCH, version: 0, floor: 0 };
    });
    if (known.length > 0) send.push({ to: message.from, message: { type: 'Request', versions: known } });
  }
  return { change: { ...refuted?.change, ...delivered.change }, send, emit: refuted?.emit ?? [] };
}

export const exchangeActions = {
  beginExchange: act(beginExchange),
  compareHashes: act('Hashes', compareHashes),
  answerDigest: act('Digest', answerDigest),
  /** Sends the requested deltas. */
  answerRequest: act('Request', (context, { versions, from }) => {
    const deltas = versions.flatMap((theirs) => {
      const life = context.lives.get(theirs.owner);
      const delta = life && deltaFor(theirs.owner, life, theirs);
      return delta ? [delta] : [];
    });
    return answerVersions(context, from, deltas, versions);
  }),
};
