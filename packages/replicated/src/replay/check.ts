import { type FinalSnapshot, type RaftDurableState, replayLog } from '@synod/machines/internal/raft';
import type { RaftSettings, StateMachine } from '@synod/machines/raft';
import { SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { hashOf, type ItemsOf } from './state-hasher.ts';

// A restarted replica applies the commands after its snapshot again, perhaps with other code. Before it starts, it
// does so once for a test, and compares the result with the latest hash that it has stored.

/** The hash of the state at a log index. */
export interface HashedState {
  readonly index: number;
  readonly hash: string;
}

/** The field beside Raft's own in which a replica stores a `HashedState` if its entries have no hashes. */
export const HASHED_STATE = 'synod.hashedState';

/** The field in which a replica that has stopped cleanly stores the result of the commands after its snapshot. */
const FINAL_STATE = 'synod.finalState';

type Stored = Partial<RaftDurableState> & {
  readonly [HASHED_STATE]?: HashedState;
  readonly [FINAL_STATE]?: (FinalSnapshot & { readonly hash: string }) | null;
};

/** The hash to test before a start. A hash in the entry of the final state needs no test: that state can repair it. */
function latestHash(stored: Stored): HashedState | undefined {
  const { log, lastIncludedIndex = 0, [HASHED_STATE]: own, [FINAL_STATE]: final } = stored;
  for (let index = log?.length ?? 0; index > lastIncludedIndex; index--) {
    const entry = log?.at(index - 1);
    if (entry?.kind === 'command' && final?.lastIncludedIndex === index && final.lastIncludedTerm === entry.term)
      return entry.hash === undefined ? { index, hash: final.hash } : undefined;
    if (entry?.kind === 'command' && entry.hash !== undefined) return { index, hash: entry.hash };
    if (own?.index === index) return own;
  }
  return undefined;
}

export interface Replay<State> {
  readonly system: System;
  readonly name: string;
  readonly version: number;
  readonly raft: Partial<RaftSettings> | undefined;
  /** Creates a state machine that shares no state with the replica's. */
  readonly createMachine: () => StateMachine<State>;
  readonly itemsOf: ItemsOf<State>;
}

/** Stores the state after the last command of a stopped replica, unless its snapshot has it, or a hash disagrees. */
export async function saveFinalState<State>({ system, name, raft, createMachine, itemsOf }: Replay<State>) {
  const { storage } = internalsOf(system).host;
  const stored: Stored = (await storage.recover(name)) ?? {};
  const write = (value: Stored[typeof FINAL_STATE]) =>
    storage.write(name, [{ field: FINAL_STATE, kind: 'value', value }]);
  const { log, lastIncludedIndex: start = 0 } = stored;
  const entries = log?.slice(start) ?? [];
  const at = entries.findLastIndex(({ kind }) => kind === 'command');
  const last = entries[at];
  if (!log || last?.kind !== 'command') return stored[FINAL_STATE] ? write(null) : undefined;
  const index = start + at + 1;
  const { state, unapplied, save } = replayLog(createMachine(), { ...stored, log: log.take(index) }, raft);
  const hash = hashOf(itemsOf(state));
  if (unapplied || hash !== (last.hash ?? hash)) return;
  await write({ lastIncludedIndex: index, lastIncludedTerm: last.term, parts: save(), hash });
}

/**
 * Returns the state that `saveFinalState` has stored, if any.
 * @throws SynodError `REPLICATED_REPLAY_DIFFERS` if the stored commands give another state than they once did.
 */
export async function checkReplay<State>(replay: Replay<State>): Promise<FinalSnapshot | undefined> {
  const { system, name, version, raft, createMachine, itemsOf } = replay;
  const { host, cells } = internalsOf(system);
  if (cells.has(name)) return undefined;
  const stored: Stored = (await host.storage.recover(name)) ?? {};
  const known = latestHash(stored);
  const final = stored[FINAL_STATE] ?? undefined;
  // A replica whose code is too old for its log starts, serves nothing, and says so.
  if (!known || !stored.log || version < (stored.configurations?.at(-1)?.version ?? 1)) return final;
  const { state, unapplied } = replayLog(createMachine(), { ...stored, log: stored.log.take(known.index) }, raft);
  if (unapplied || hashOf(itemsOf(state)) === known.hash) return final;
  throw new SynodError(
    'REPLICATED_REPLAY_DIFFERS',
    `${system.node} does not start "${name}", because its stored commands up to index ${known.index} now give another state: apply or initial has changed, or apply is not deterministic. To keep the state, pause the clients, start the former code, wait until status() has a leader, and call system.shutdown() on all nodes before you deploy again. To accept the new result, run "synod recover"; see packages/docs/reference/replication.md.`,
    { details: { name, node: system.node, index: known.index } },
  );
}
