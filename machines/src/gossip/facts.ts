import { Map as ImmutableMap } from 'immutable';
import { isLaterEpoch, UNKNOWN_EPOCH } from './epochs.ts';
import { CERTIFICATE_WRITES, MAX_FACTS } from './limits.ts';
import type { Delta, KnownVersion, WrittenFact } from './messages.ts';

// The facts of one owner in a replica. Only the owner writes, and it numbers its writes, so a version always identifies
// the same value of the same key. To converge, replicas only need to keep the higher version.

/** The latest known write of an owner for one key. */
export interface Fact {
  /** Null: the owner deleted the fact, and this is its death certificate. */
  readonly value: string | null;
  readonly version: number;
  /** Remaining rounds for which a death certificate is kept; 0 for a value. */
  readonly rounds: number;
}

export type FactsByKey = ImmutableMap<string, Fact>;

/** The facts of an owner between two starts. A restart begins a new epoch and invalidates all earlier facts. */
export interface OwnerFacts {
  readonly epoch: number;
  /** All of the owner's writes up to this version are known. Some later ones may be known too. */
  readonly version: number;
  /** The highest `version` before the last full fetch began. */
  readonly reached?: number;
  /**
   * Death certificates up to this version may be missing.
   * It exceeds `version` only while an outdated replica fetches everything again.
   */
  readonly floor: number;
  readonly facts: FactsByKey;
  /** Above 0: the owner is forgotten, and facts of this epoch are rejected for this many more rounds. */
  readonly forgotten: number;
  /** The latest write that the replica knew before it forgot the owner. */
  readonly seen?: Pick<KnownVersion, 'epoch' | 'version'>;
}

export const NO_FACTS: FactsByKey = ImmutableMap();

export const emptyOwnerFacts = (epoch: number, floor = 0): OwnerFacts => ({
  epoch,
  version: 0,
  floor,
  facts: NO_FACTS,
  forgotten: 0,
});

/** An empty copy that replaces `life`, and remembers what the replica had seen before it forgot the owner. */
export const emptyCopy = (life: OwnerFacts | undefined, epoch: number, floor = 0): OwnerFacts => ({
  ...emptyOwnerFacts(epoch, floor),
  ...(life?.seen && { seen: life.seen }),
});

/** The highest version that a copy has had. A missing write up to it was deleted or overwritten. */
export const highestVersion = ({ version, reached = 0 }: OwnerFacts): number => Math.max(version, reached);

/**
 * Whether the owner is forgotten and this epoch is not newer than the forgotten one.
 * If no epoch was known, all are rejected.
 */
export const isForgotten = (life: OwnerFacts, epoch: number): boolean =>
  life.forgotten > 0 && (life.epoch === UNKNOWN_EPOCH || !isLaterEpoch(epoch, life.epoch));

/** Whether a replica is fetching all facts of an owner again, because it has missed discarded certificates. */
export const isRefetching = ({ version, floor }: Pick<KnownVersion, 'version' | 'floor'>): boolean => floor > version;

/**
 * Whether the copy of a returned owner is older than the forgotten one.
 * It may then have facts whose deletion the app has seen.
 */
const isHidden = ({ epoch, version, seen }: OwnerFacts): boolean => seen?.epoch === epoch && version < seen.version;

/** The facts that the app sees. */
export const visibleFacts = (life: OwnerFacts | undefined): FactsByKey =>
  !life || isHidden(life) ? NO_FACTS : life.facts;

/** A fact that was added, changed or (null) deleted. */
export interface FactChange {
  readonly key: string;
  readonly value: string | null;
}

/** An owner's facts after a delta was applied, with the changes that the app sees. */
export interface DeltaResult {
  readonly life: OwnerFacts;
  readonly changes: readonly FactChange[];
}

const shown = (fact: Fact | undefined): string | null => fact?.value ?? null;

const byKey = (a: FactChange, b: FactChange): number => (a.key < b.key ? -1 : 1);

/** The changes that the app sees, sorted by key. */
export function factChanges(before: FactsByKey, after: FactsByKey): readonly FactChange[] {
  if (before === after) return [];
  const changes: FactChange[] = [];
  for (const [key, { value }] of after) if (shown(before.get(key)) !== value) changes.push({ key, value });
  for (const [key, { value }] of before) if (value !== null && !after.has(key)) changes.push({ key, value: null });
  return changes.sort(byKey);
}

/** Records a write of the owner under the next version. */
export function writeFact(life: OwnerFacts, key: string, value: string | null, retentionRounds: number): OwnerFacts {
  const version = life.version + 1;
  const rounds = value === null ? retentionRounds : 0;
  return { ...life, version, facts: life.facts.set(key, { value, version, rounds }) };
}

/** Renumbers the facts as the first writes of a new epoch. */
export function renumberFacts({ facts }: OwnerFacts, epoch: number): OwnerFacts {
  let life = emptyOwnerFacts(epoch);
  for (const [key, { value }] of [...facts].sort(([a], [b]) => (a < b ? -1 : 1)))
    if (value !== null) life = writeFact(life, key, value, 0);
  return life;
}

/** Whether one version is ahead of another: by epoch, then by version. */
export const isAhead = (
  a: Pick<KnownVersion, 'epoch' | 'version'>,
  b: Pick<KnownVersion, 'epoch' | 'version'>,
): boolean => isLaterEpoch(a.epoch, b.epoch) || (a.epoch === b.epoch && a.version > b.version);

/**
 * The part of `life` that a peer at version `theirs` lacks, or undefined.
 * A peer that missed discarded death certificates gets all facts (`from` 0), and drops those that are not among them.
 */
export function deltaFor(
  owner: string,
  life: OwnerFacts,
  theirs: Omit<KnownVersion, 'owner'> | undefined,
): Delta | undefined {
  const { epoch, version, floor, facts, forgotten } = life;
  if (forgotten > 0 || (theirs ? !isAhead(life, theirs) : version === 0)) return undefined;
  const isSameLife = theirs?.epoch === epoch;
  const isTooFarBehind = isSameLife && theirs.version < floor && theirs.floor < floor;
  const from = isSameLife && !isTooFarBehind ? theirs.version : 0;
  const entries: WrittenFact[] = [];
  for (const [key, fact] of facts)
    if (fact.version > from && fact.version <= version) entries.push({ key, value: fact.value, version: fact.version });
  entries.sort((a, b) => a.version - b.version);
  return { owner, epoch, from, to: version, floor, entries };
}

/** The owner's last write, as a delta for an immediate update. */
export const lastWriteDelta = (
  owner: string,
  { epoch, version, floor }: OwnerFacts,
  { key, value }: FactChange,
): Delta => ({
  owner,
  epoch,
  from: version - 1,
  to: version,
  floor,
  entries: [{ key, value, version }],
});

/**
 * The facts to apply a delta to. A new epoch starts empty.
 * A full fetch starts at version 0, and keeps the facts until it reaches them.
 */
function baseFor(life: OwnerFacts | undefined, { epoch, from, floor }: Delta): OwnerFacts {
  if (!life || isLaterEpoch(epoch, life.epoch)) return emptyCopy(life, epoch, from === 0 ? floor : 0);
  if (from > 0 || floor <= Math.max(life.version, life.floor)) return life;
  return { ...life, version: 0, reached: highestVersion(life), floor };
}

/** Keys that a part of a full fetch covers but does not contain. The owner has deleted or overwritten their values. */
function omittedKeys({ facts, version, floor }: OwnerFacts, { to, entries }: Delta): readonly string[] {
  const sent = new Set(entries.map(({ key }) => key));
  const last = Math.min(to, floor);
  return [...facts.filter((fact, key) => fact.version > version && fact.version <= last && !sent.has(key)).keys()];
}

/** The changes that the app sees. Within an epoch only `keys` can differ, which saves a comparison of all facts. */
function visibleChanges(
  before: OwnerFacts | undefined,
  after: OwnerFacts,
  keys: readonly string[],
): readonly FactChange[] {
  if (before?.epoch !== after.epoch || isHidden(before) || isHidden(after))
    return factChanges(visibleFacts(before), visibleFacts(after));
  return [...new Set(keys)]
    .map((key) => ({ key, value: shown(after.facts.get(key)) }))
    .filter(({ key, value }) => value !== shown(before.facts.get(key)))
    .sort(byKey);
}

/**
 * Applies a delta; returns undefined if it has nothing new. For each key the later version wins, in any order of
 * arrival. `version` advances only up to the first gap. A missing fact up to `highestVersion` is not restored.
 */
export function applyDelta(
  life: OwnerFacts | undefined,
  delta: Delta,
  retentionRounds: number,
): DeltaResult | undefined {
  if (life && isLaterEpoch(life.epoch, delta.epoch)) return undefined;
  const base = baseFor(life, delta);
  // A sender that has not reached the floor may still hold deleted facts, whose certificates would never arrive.
  if (Math.max(delta.to, delta.floor) < base.floor) return undefined;
  const isWithoutGap = delta.from <= base.version && delta.floor <= Math.max(base.version, base.floor);
  const omitted = isWithoutGap && isRefetching(base) ? omittedKeys(base, delta) : [];
  const facts = base.facts.withMutations((all) => {
    for (const key of omitted) all.delete(key);
    for (const { key, value, version } of delta.entries)
      if (version > (all.get(key)?.version ?? highestVersion(base)))
        all.set(key, { value, version, rounds: value === null ? retentionRounds : 0 });
  });
  const version = isWithoutGap ? Math.max(base.version, delta.to) : base.version;
  if (base === life && facts === base.facts && version === base.version) return undefined;
  const next = withRoomFor(withFewCertificates({ ...base, version, facts }, base.version), 0);
  const { seen: _, ...caughtUp } = next;
  const keys = [...omitted, ...delta.entries.map(({ key }) => key)];
  const hasCaughtUp = next.seen?.epoch === next.epoch && !isHidden(next);
  return { life: hasCaughtUp ? caughtUp : next, changes: visibleChanges(life, next, keys) };
}

/** Discards the death certificates up to a version, and raises `floor`. */
function withoutCertificatesUpTo(life: OwnerFacts, last: number): OwnerFacts {
  const old = life.facts.toSeq().filter(({ value, version }) => value === null && version <= last);
  const floor = old.reduce((highest, { version }) => Math.max(highest, version), life.floor);
  return { ...life, floor, facts: life.facts.deleteAll(old.keys()) };
}

/** The number of writes between two searches for certificates to discard. */
const SWEEP_WRITES = 256;

/** Discards the certificates that `CERTIFICATE_WRITES` later writes have followed. `before` is the previous version. */
export function withFewCertificates(life: OwnerFacts, before: number): OwnerFacts {
  const sweptAt = life.version - (life.version % SWEEP_WRITES);
  return sweptAt > before ? withoutCertificatesUpTo(life, sweptAt - CERTIFICATE_WRITES) : life;
}

/** Discards the certificates if `count` more facts would exceed the limit. */
export const withRoomFor = (life: OwnerFacts, count: number): OwnerFacts =>
  life.facts.size + count > MAX_FACTS ? withoutCertificatesUpTo(life, life.version) : life;

/** Whether a copy exceeds the limit. Facts after a gap count separately, so they never block those that fill it. */
export function hasTooManyFacts(life: OwnerFacts): boolean {
  if (life.facts.size <= MAX_FACTS) return false;
  const afterGap = life.facts.count(({ version }) => version > highestVersion(life));
  return Math.max(afterGap, life.facts.size - afterGap) > MAX_FACTS;
}

/** Caches the maps of facts that have no certificate, so that an idle round does not read them. */
const withoutCertificate = new WeakSet<FactsByKey>();

/**
 * Ages death certificates, discards the expired ones and raises `floor`.
 * A certificate beyond `version` is kept, because the fact that it deletes may still arrive.
 */
function withoutOldCertificates(life: OwnerFacts): OwnerFacts {
  if (withoutCertificate.has(life.facts)) return life;
  if (life.facts.every(({ value }) => value !== null)) withoutCertificate.add(life.facts);
  let { floor } = life;
  const facts = life.facts.withMutations((all) => {
    for (const [key, fact] of life.facts) {
      if (fact.value !== null || fact.version > life.version) continue;
      if (fact.rounds > 1) all.set(key, { ...fact, rounds: fact.rounds - 1 });
      else {
        all.delete(key);
        floor = Math.max(floor, fact.version);
      }
    }
  });
  return facts === life.facts ? life : { ...life, facts, floor };
}

/** Ages an owner's facts by one round. Returns undefined when the retention of a forgotten owner ends. */
export function ageFacts(life: OwnerFacts): OwnerFacts | undefined {
  if (life.forgotten === 0) return withoutOldCertificates(life);
  return life.forgotten === 1 ? undefined : { ...life, forgotten: life.forgotten - 1 };
}
