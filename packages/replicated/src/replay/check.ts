import {
  type Entry,
  type FinalSnapshot,
  hashIn,
  otherVotersIn,
  type RaftDurableState,
  replayLog,
} from '@synod/machines/internal/raft';
import type { RaftSettings, StateMachine } from '@synod/machines/raft';
import { address } from '@synod/protocol';
import type { DurableChange } from '@synod/protocol/internal/host';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { createErrors } from '../errors.ts';

// A restarted replica applies the commands after its snapshot again, perhaps with other code. Before it starts, it
// does so once for a test, and compares the result with the latest hash that it has stored. If they differ, it starts
// without applying any, so that it neither shows nor stores the wrong state.

/** The field beside Raft's own in which a replica that has stopped cleanly stores the result of its log. */
const FINAL_STATE = 'synod.finalState';

/** It has no parts if the replica's result differs from its leader's. */
type FinalState = Omit<FinalSnapshot, 'parts'> & Partial<FinalSnapshot>;

type Stored = Partial<RaftDurableState> & { readonly [FINAL_STATE]?: FinalState | null };

/** The last entry after the snapshot for which `holds` is true. */
function findLast({ log, lastIncludedIndex = 0 }: Stored, holds: (entry: Entry) => boolean) {
  for (let index = log?.length ?? 0; index > lastIncludedIndex; index--) {
    const entry = log?.at(index - 1);
    if (log && entry && holds(entry)) return { index, entry, log: log.take(index) };
  }
  return undefined;
}

const hasHash = (entry: Entry) => hashIn(entry) !== undefined;

export interface Replay<State> {
  readonly system: System;
  readonly name: string;
  readonly version: number;
  readonly raft: Partial<RaftSettings> | undefined;
  /** Creates a state machine that shares no state with the replica's. */
  readonly createMachine: () => StateMachine<State>;
  readonly hashOf: (state: State) => string;
}

/**
 * Stores the state after the log of a stopped replica, unless its snapshot has it. If the last command has no hash, it
 * gets one, so that other code takes this state too.
 */
export async function saveFinalState<State>({ system, name, raft, createMachine, hashOf }: Replay<State>) {
  const { storage } = internalsOf(system).host;
  const stored: Stored = (await storage.recover(name)) ?? {};
  const write = (value: FinalState | null, ...changes: DurableChange[]) =>
    storage.write(name, [{ field: FINAL_STATE, kind: 'value', value }, ...changes]);
  const last = findLast(stored, (entry) => entry.kind === 'command' || hasHash(entry));
  if (!last) return stored[FINAL_STATE] ? write(null) : undefined;
  const { index, entry, log } = last;
  const { state, unapplied, save } = replayLog(createMachine(), { ...stored, log }, raft);
  if (unapplied) return;
  const hash = hashOf(state);
  const end = { lastIncludedIndex: index, lastIncludedTerm: entry.term };
  if (hasHash(entry)) return write(hash === hashIn(entry) ? { ...end, parts: save() } : end);
  const items = [{ ...entry, hash }, ...(stored.log?.slice(index) ?? [])];
  await write({ ...end, parts: save() }, { field: 'log', kind: 'sequence', keep: index - 1, items });
}

/** The index of the last stored hash that this code gets to, if its state then has another one. */
function findDifference<State>(replay: Replay<State>, stored: Stored): number | undefined {
  const known = findLast(stored, hasHash);
  if (!known) return undefined;
  const { state, unapplied } = replayLog(replay.createMachine(), { ...stored, log: known.log }, replay.raft);
  // An earlier difference may be the reason why `apply` throws.
  if (unapplied) return findDifference(replay, { ...stored, log: known.log.take(unapplied.index - 1) });
  return replay.hashOf(state) === hashIn(known.entry) ? undefined : known.index;
}

/**
 * Returns the index up to which the stored commands give another state than they once did, or else the state that
 * `saveFinalState` has stored, if any.
 * @throws SynodError `REPLICATED_REPLAY_DIFFERS` instead of that index, if no other voter can supply the state.
 */
export async function checkReplay<State>(
  replay: Replay<State>,
): Promise<{ readonly differsAt?: number; readonly final?: FinalSnapshot | undefined }> {
  const { system, name, version } = replay;
  const { host, cells } = internalsOf(system);
  if (cells.has(name)) return {};
  const stored: Stored = (await host.storage.recover(name)) ?? {};
  const known = findLast(stored, hasHash);
  const final = stored[FINAL_STATE];
  const kept = { final: final?.parts && { ...final, parts: final.parts } };
  // After a clean stop, the final state or the leader's repairs any difference.
  if (!known || (final?.lastIncludedIndex === known.index && final.lastIncludedTerm === known.entry.term)) return kept;
  const configuration = stored.configurations?.at(-1);
  // A replica whose code is too old for its log starts, serves nothing, and says so.
  if (version < (configuration?.version ?? 1)) return kept;
  const differsAt = findDifference(replay, stored);
  if (differsAt === undefined) return kept;
  if (configuration && otherVotersIn(configuration, address(name, system.node)).length > 0) return { differsAt };
  throw createErrors().replayDiffers(name, system.node, differsAt, true);
}
