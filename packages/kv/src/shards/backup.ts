import { randomKey, type Timer } from '@synod/runtime';
import * as v from 'valibot';
import { type BackupSource, backupSourceOf } from '../backup/write.ts';
import { askShardHolders, type PeerRequestOf } from '../questions.ts';
import { countSchema } from '../schemas.ts';
import { type SnapshotItem, snapshots } from '../snapshots.ts';
import { type ConsistentReadDeps, readPrefixConsistently } from './consistent-read.ts';
import type { StoreGroups } from './copies.ts';
import { numbersBelow } from './placement.ts';

/** How long a state stays pinned after the last request for it, in milliseconds. */
const PINNED_MS = 60_000;

/** How long a node may take to pin a state before the next one is asked, in milliseconds. */
const PIN_MS = 1_000;

/** How often a part is requested, and how long each try may take in milliseconds. */
const PART_TRIES = 3;
const PART_MS = 2_500;

/** Null: the node does not hold the shard. */
const pinned = v.nullable(v.object({ revision: countSchema, keys: countSchema }));
/** Null: the state is no longer pinned. */
const part = v.nullable(v.object({ parts: v.array(snapshots.part), isLast: v.boolean() }));

interface Pin {
  readonly source: ReturnType<typeof backupSourceOf>;
  /** The last part and its number, for a repeated request. */
  last: readonly SnapshotItem[] | undefined;
  at: number;
  timer: Timer;
}

/** The states of shards that this node keeps while a backup reads them. */
export class PinnedStates {
  readonly #groups: StoreGroups;
  readonly #pins = new Map<string, Pin>();

  constructor(groups: StoreGroups) {
    this.#groups = groups;
  }

  /** Pins a state with every write that was acknowledged before the call. */
  async pin({ shard, id, prefix }: PeerRequestOf<'pin'>): Promise<v.InferOutput<typeof pinned>> {
    const replica = this.#groups.voting(shard);
    if (!replica) return null;
    await replica.catchUp({ timeoutMs: PIN_MS });
    // A duplicate of the request must not replace the state.
    const pin = this.#pins.get(id) ?? {
      source: backupSourceOf({ revision: replica.context.lastApplied, state: replica.state.kv }, prefix),
      last: undefined,
      at: -1,
      timer: this.#expiry(id),
    };
    this.#pins.set(id, pin);
    const { parts: _, ...summary } = pin.source;
    return summary;
  }

  part({ id, at }: PeerRequestOf<'part'>) {
    const pin = this.#pins.get(id);
    if (pin && at === pin.at + 1) Object.assign(pin, { at, last: pin.source.parts.next().value });
    if (pin?.at !== at) return null;
    pin.timer.cancel();
    pin.timer = this.#expiry(id);
    return { parts: pin.last ? [pin.last] : [], isLast: !pin.last };
  }

  /** Hands a pinned state to a backup that this node writes. */
  take(id: string): BackupSource | undefined {
    const pin = this.#pins.get(id);
    pin?.timer.cancel();
    this.#pins.delete(id);
    return pin?.source;
  }

  close(): void {
    for (const id of this.#pins.keys()) this.take(id);
  }

  #expiry(id: string): Timer {
    return this.#groups.clock.setTimer(() => this.#pins.delete(id), PINNED_MS);
  }
}

interface BackupParts extends ConsistentReadDeps {
  readonly pins: PinnedStates;
}

async function* fetchParts({ ask }: BackupParts, shard: number, node: string, id: string) {
  const tries = Array<string>(PART_TRIES).fill(node);
  for (let at = 0; ; at++) {
    const { answer } = await askShardHolders(shard, tries, () => ask(node, { type: 'part', id, at }, part, PART_MS));
    yield* answer.parts;
    if (answer.isLast) return;
  }
}

/** Pins all shards at one moment, with every write that was acknowledged before the call. */
export async function pinShards(parts: BackupParts, prefix: string): Promise<BackupSource[]> {
  const { groups, ask, pins } = parts;
  // Prefer the local replica, which needs no network. A retry first asks the node that last answered, to avoid a
  // timeout while writes are blocked.
  const preferred = numbersBelow(groups.count).map(() => groups.node);
  const pin = async (first: string, shard: number) => {
    const id = randomKey();
    const nodes = new Set([first, ...parts.holdersOf(shard)]);
    const question = { type: 'pin', shard, id, prefix } as const;
    const { node, answer } = await askShardHolders(shard, nodes, (each) => ask(each, question, pinned, 2 * PIN_MS));
    preferred[shard] = node;
    return { ...answer, own: node === groups.node && pins.take(id), fetched: fetchParts(parts, shard, node, id) };
  };
  const held = await readPrefixConsistently(parts, prefix, () => Promise.all(preferred.map(pin)));
  return held.map(({ own, fetched, revision, keys }) => own || { revision, keys, parts: fetched });
}
