import {
  type Map as ImmutableMap,
  type Set as ImmutableSet,
  Map as immutableMap,
  Set as immutableSet,
} from 'immutable';
import { type SortedKeys, sortedKeys, withKey, withoutKey } from './sorted-keys.ts';

/** A key's value, and the index in the log of the write it comes from. */
export interface KvEntry {
  readonly value: string;
  /** Starts at 1 and increases with each write. */
  readonly revision: number;
  /** The key is deleted when this lease ends. */
  readonly lease?: number;
  /** The key is deleted this many milliseconds after the write. */
  readonly ttlMs?: number;
}

/** The entries by their keys. Leases are stored under the empty key, which no client can name. */
export type KvState = ImmutableMap<string, KvEntry>;

/** A lease without its keys, as snapshots and backups hold it. */
export interface SavedLease {
  readonly id: number;
  readonly ttlMs: number;
  /** The index in the log of its grant or last renewal. */
  readonly revision: number;
  readonly owner?: string;
}

export interface LeaseWithKeys extends SavedLease {
  readonly keys: ImmutableSet<string>;
}

type Leases = ImmutableMap<number, LeaseWithKeys>;

const LEASES = '';
const NO_LEASES: Leases = immutableMap();

export const leasesOf = (state: KvState): Leases =>
  (state.get(LEASES) as { readonly leases?: Leases } | undefined)?.leases ?? NO_LEASES;

function withLeases(state: KvState, leases: Leases): KvState {
  const entry = { value: '', revision: 0, leases };
  return leases.isEmpty() ? state.delete(LEASES) : state.set(LEASES, entry);
}

export const keyCount = (state: KvState): number => state.size - Number(state.has(LEASES));

/** The keys with their entries, in no order. */
export const keyEntriesOf = (state: KvState): KvState => state.delete(LEASES);

/** Builds a state from entries and leases. `saved` must include every lease that an entry refers to. */
export function createKvState(entries: KvState, saved: Iterable<SavedLease>): KvState {
  const leases = NO_LEASES.withMutations((all) => {
    for (const lease of saved) all.set(lease.id, { ...lease, keys: immutableSet() });
    if (all.isEmpty()) return;
    entries.forEach(({ lease }, key) => {
      if (lease !== undefined) withKeys(all, lease, (keys) => keys.add(key));
    });
  });
  return withLeases(entries, leases);
}

export const savedLeases = (state: KvState): SavedLease[] =>
  Array.from(leasesOf(state).values(), ({ keys: _, ...lease }) => lease);

function withKeys(leases: Leases, id: number, change: (keys: LeaseWithKeys['keys']) => LeaseWithKeys['keys']): Leases {
  const lease = leases.get(id) as LeaseWithKeys;
  return leases.set(id, { ...lease, keys: change(lease.keys) });
}

/** An entry's overhead in addition to key and value, in bytes. */
const ENTRY_BYTES = 16;
const LEASE_BYTES = 64;

/** Estimates an entry's size. For speed, each character counts as one byte. */
const entryBytes = (key: string, entry: KvEntry | undefined): number =>
  entry ? ENTRY_BYTES + key.length + entry.value.length : 0;

/** Data derived from a state's entries. Each write updates it incrementally; a snapshot is measured once. */
interface Derived {
  readonly bytes: number;
  readonly keys: SortedKeys;
}

/** A hidden property of each state. In a WeakMap, the garbage collector would make each put slower. */
const DERIVED = Symbol('derived');

/** Immutable has one empty map for the whole process. It is not ours to change, and others may have frozen it. */
const OF_EMPTY: Derived = { bytes: 0, keys: sortedKeys([]) };

const withDerived = (state: KvState, value: Derived): KvState =>
  state.size === 0 ? state : Object.defineProperty(state, DERIVED, { value, writable: true });

function derivedOf(state: KvState): Derived {
  if (state.size === 0) return OF_EMPTY;
  const known = (state as { readonly [DERIVED]?: Derived })[DERIVED];
  if (known) return known;
  const keys: string[] = [];
  let bytes = 0;
  keyEntriesOf(state).forEach((entry, key) => {
    keys.push(key);
    bytes += entryBytes(key, entry);
  });
  const measured = { bytes, keys: sortedKeys(keys) };
  withDerived(state, measured);
  return measured;
}

export const storedBytes = (state: KvState): number => derivedOf(state).bytes + LEASE_BYTES * leasesOf(state).size;

export const keysInOrder = (state: KvState): SortedKeys => derivedOf(state).keys;

/** Writes a key, or deletes it if there is no `entry`. The lease of the entry must exist. */
export function withEntry(state: KvState, key: string, entry: KvEntry | undefined): KvState {
  const before = state.get(key);
  if (!before && !entry) return state;
  let next = entry ? state.set(key, entry) : state.delete(key);
  if (before?.lease !== entry?.lease) {
    let leases = leasesOf(state);
    if (before?.lease !== undefined) leases = withKeys(leases, before.lease, (keys) => keys.delete(key));
    if (entry?.lease !== undefined) leases = withKeys(leases, entry.lease, (keys) => keys.add(key));
    next = withLeases(next, leases);
  }
  const { bytes, keys } = derivedOf(state);
  return withDerived(next, {
    bytes: bytes + entryBytes(key, entry) - entryBytes(key, before),
    keys: before && entry ? keys : (entry ? withKey : withoutKey)(keys, key),
  });
}

/** Writes a lease and keeps its keys, or deletes a lease that has no keys. */
export function withLease(state: KvState, id: number, lease: SavedLease | undefined): KvState {
  const leases = leasesOf(state);
  const keys = leases.get(id)?.keys ?? immutableSet<string>();
  const next = withLeases(state, lease ? leases.set(id, { ...lease, keys }) : leases.delete(id));
  return withDerived(next, derivedOf(state));
}
