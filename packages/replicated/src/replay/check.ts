import { type RaftDurableState, replayLog } from '@synod/machines/internal/raft';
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

type Stored = Partial<RaftDurableState> & { readonly [HASHED_STATE]?: HashedState };

function latestHash({ log, lastIncludedIndex = 0, [HASHED_STATE]: own }: Stored): HashedState | undefined {
  for (let index = log?.length ?? 0; index > lastIncludedIndex; index--) {
    const entry = log?.at(index - 1);
    if (entry?.kind === 'command' && entry.hash !== undefined) return { index, hash: entry.hash };
    if (own?.index === index) return own;
  }
  return undefined;
}

interface Replay<State> {
  readonly system: System;
  readonly name: string;
  readonly version: number;
  readonly raft: Partial<RaftSettings> | undefined;
  /** Creates a state machine that shares no state with the replica's. */
  readonly createMachine: () => StateMachine<State>;
  readonly itemsOf: ItemsOf<State>;
}

/** @throws SynodError `REPLICATED_REPLAY_DIFFERS` if the stored commands give another state than they once did. */
export async function checkReplay<State>(replay: Replay<State>): Promise<void> {
  const { system, name, version, raft, createMachine, itemsOf } = replay;
  const { host, cells } = internalsOf(system);
  if (cells.has(name)) return;
  const stored: Stored = (await host.storage.recover(name)) ?? {};
  const known = latestHash(stored);
  // A replica whose code is too old for its log starts, serves nothing, and says so.
  if (!known || !stored.log || version < (stored.configurations?.at(-1)?.version ?? 1)) return;
  const { state, unapplied } = replayLog(createMachine(), { ...stored, log: stored.log.take(known.index) }, raft);
  if (unapplied || hashOf(itemsOf(state)) === known.hash) return;
  throw new SynodError(
    'REPLICATED_REPLAY_DIFFERS',
    `${system.node} does not start "${name}", because its stored commands up to index ${known.index} now give another state: apply or initial has changed, or apply is not deterministic. To keep the state, start the former code, wait until status() has a leader, and call system.shutdown() before you deploy again. If other nodes serve, this one may instead join them with an empty disk. To accept the new result, run "synod recover"; see packages/docs/reference/replication.md.`,
    { details: { name, node: system.node, index: known.index } },
  );
}
