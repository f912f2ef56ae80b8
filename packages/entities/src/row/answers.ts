import type { StoredSnapshot } from '../requests/requests.ts';
import { applyPatch, createPatch, type Patch } from '../values/patch.ts';
import { packBytes, unpackBytes } from '../values/values.ts';
import { type EntityState, MAX_REQUEST_AGE_MS } from './state.ts';
import { storedSnapshotOf } from './stored-snapshot.ts';

// A request that is repeated after a lost answer or a failover must get the snapshot after its own event. So a row
// keeps each replaced snapshot whose caller may still wait for it, as a patch of the next one.

/** How long a replaced snapshot is kept for a caller that has not been heard from again, in milliseconds. */
const KEEP_MS = 120_000;

/** The most bytes of patches in a row. Older answers are then only in memory. */
const MAX_BYTES = 262_144;

/** The header of a patch in MessagePack. */
const HEADER_BYTES = 5;

export interface KeptAnswer {
  readonly caller: string;
  readonly sequence: number;
  readonly keptUntil: number;
  readonly snapshot: StoredSnapshot;
  /** Set if the snapshot may have a field that a migration has dropped since. */
  readonly isOnlyInMemory?: true;
  /** The last stored form, which stays valid while the next snapshot is `base`. */
  packed?: { readonly base: StoredSnapshot | null; readonly bytes: Uint8Array };
}

type PackedAnswer = [caller: string, sequence: number, keptUntil: number, patch: Patch | undefined];

export const NO_ANSWERS: readonly KeptAnswer[] = [];

/** Returns the answers to keep when `state` is replaced, newest first. */
export function answersAfter(
  kept: readonly KeptAnswer[],
  state: EntityState,
  callers: { mayRepeat(caller: string, sequence: number): boolean },
  now: number,
): readonly KeptAnswer[] {
  const earlier =
    kept.length === 0
      ? kept
      : kept.filter((each) => each.keptUntil > now && callers.mayRepeat(each.caller, each.sequence));
  const record = state.callers.at(-1);
  if (record?.revision !== state.revision || record.at < now - MAX_REQUEST_AGE_MS) return earlier;
  const caller = record.caller;
  const sequence = record.applied.at(-1) as number;
  const snapshot = callers.mayRepeat(caller, sequence) && storedSnapshotOf(state, record.outcome);
  return snapshot ? [{ caller, sequence, keptUntil: now + KEEP_MS, snapshot }, ...earlier] : earlier;
}

/** A patch names fields by their position, so the fields of this snapshot are part of the row's format. */
const patchedFieldsOf = ({ runs, readable, shape, outline, ...snapshot }: StoredSnapshot): StoredSnapshot => snapshot;

export function packAnswers(kept: readonly KeptAnswer[], state: EntityState, freeBytes: number): Uint8Array[] {
  const patches: Uint8Array[] = [];
  let base = storedSnapshotOf(state);
  let left = Math.min(freeBytes, MAX_BYTES);
  for (const answer of kept) {
    const { caller, sequence, keptUntil, snapshot, isOnlyInMemory } = answer;
    if (isOnlyInMemory) break;
    if (answer.packed?.base !== base) {
      const patch = createPatch(base && patchedFieldsOf(base), patchedFieldsOf(snapshot));
      const fields: PackedAnswer = [caller, sequence, keptUntil, patch];
      answer.packed = { base, bytes: packBytes(fields) };
    }
    left -= answer.packed.bytes.length + HEADER_BYTES;
    if (left < 0) break;
    patches.push(answer.packed.bytes);
    base = snapshot;
  }
  return patches;
}

export function unpackAnswers(patches: readonly Uint8Array[] | undefined, state: EntityState): readonly KeptAnswer[] {
  if (!patches) return NO_ANSWERS;
  let snapshot = storedSnapshotOf(state) as StoredSnapshot;
  return patches.map((bytes) => {
    const [caller, sequence, keptUntil, patch] = unpackBytes(bytes) as PackedAnswer;
    snapshot = applyPatch(snapshot && patchedFieldsOf(snapshot), patch) as StoredSnapshot;
    return { caller, sequence, keptUntil, snapshot };
  });
}
