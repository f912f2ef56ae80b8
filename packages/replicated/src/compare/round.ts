import { isSynodError } from '@synod/protocol';
import * as v from 'valibot';
import { firstDifferentAnswer } from './answers.ts';
import {
  comparisonSchema,
  count as countSchema,
  type NotComparedReason,
  type ReplicaComparison,
} from './comparison.ts';

// The coordinator's side of a replica comparison. Nothing enters the log.

const about = { coordinator: v.string(), shard: countSchema };

export const comparisonRequest = v.variant('type', [
  /** Take a checkpoint. The answer is its index. */
  v.object({ type: v.literal('checkpoint'), ...about }),
  /** Hash the state at this index. The answer is `{ hash }`, or `'working'` if the question must be repeated. */
  v.object({ type: v.literal('hash'), ...about, index: countSchema }),
  v.object({ type: v.literal('result'), ...about, result: comparisonSchema }),
]);
export type ComparisonRequest = v.InferOutput<typeof comparisonRequest>;

const answerHash = v.pipe(v.tuple([countSchema, countSchema]), v.readonly());
/** A replica that cannot get its state at the index still has its answers. */
const hashed = v.object({ hash: v.exactOptional(v.string()), answers: v.exactOptional(v.array(answerHash)) });
type Hashed = v.InferOutput<typeof hashed>;

/** The answer is null if the node has no replica of the shard, or cannot get its state at the index. */
const answer = v.nullable(v.union([countSchema, v.literal('working'), hashed]));
export type ComparisonReply = v.InferOutput<typeof answer>;

interface RoundParts {
  readonly coordinator: string;
  readonly ask: (node: string, question: ComparisonRequest) => Promise<unknown>;
  /** Returns the wall-clock time. */
  readonly now: () => number;
}

/**
 * Compares shards, one after the other.
 * A node that has failed to answer is not asked again, so it delays the round only once.
 */
export class ComparisonRound {
  readonly #parts: RoundParts;
  readonly #failed = new Map<string, NotComparedReason>();

  constructor(parts: RoundParts) {
    this.#parts = parts;
  }

  /** Compares the replicas at the highest index that one of them has applied, and sends them the result. */
  async compare(shard: number, nodes: readonly string[]): Promise<ReplicaComparison> {
    const about = { coordinator: this.#parts.coordinator, shard };
    const indexes = await Promise.all(nodes.map((node) => this.#ask(node, { type: 'checkpoint', ...about })));
    const ready = nodes.filter((_, at) => typeof indexes[at] === 'number');
    const index = Math.max(0, ...indexes.filter((each) => typeof each === 'number'));
    const hashOf = (node: string) => this.#hashOf(node, { type: 'hash', ...about, index });
    // A single replica has nothing to be compared with.
    const replies = ready.length > 1 ? await Promise.all(ready.map(hashOf)) : ready.map((): Hashed => ({ hash: '' }));
    const firstDifference = firstDifferentAnswer(replies.map((reply) => reply?.answers ?? []));
    const hashes = keysOfGroups(replies, firstDifference);
    const groups = [...new Set(hashes)]
      .filter((hash) => hash !== undefined)
      .map((hash) => ready.filter((_, at) => hashes[at] === hash))
      .sort((a, b) => b.length - a.length);
    const notCompared = nodes
      .filter((node) => !groups.flat().includes(node))
      .map((node) => ({ node, reason: this.#failed.get(node) ?? 'behind' }));
    const result = {
      shard,
      index,
      time: this.#parts.now(),
      groups,
      notCompared,
      ...(firstDifference && { firstDifference }),
    };
    await Promise.all(nodes.map((node) => this.#ask(node, { type: 'result', ...about, result })));
    return result;
  }

  async #hashOf(node: string, asked: ComparisonRequest): Promise<Hashed | undefined> {
    for (;;) {
      const reply = await this.#ask(node, asked);
      if (reply !== 'working') return typeof reply === 'object' ? (reply ?? undefined) : undefined;
    }
  }

  async #ask(node: string, asked: ComparisonRequest): Promise<ComparisonReply> {
    if (this.#failed.has(node)) return null;
    try {
      const reply = v.safeParse(answer, await this.#parts.ask(node, asked));
      if (reply.success) return reply.output;
      this.#failed.set(node, 'unsupported');
    } catch (error) {
      if (!isSynodError(error)) throw error;
      this.#failed.set(node, error.code === 'ACTOR_UNKNOWN' ? 'unsupported' : 'no-answer');
    }
    return null;
  }
}

/** The states decide which replicas form a group. If none is known to differ, the answers at `index` do. */
function keysOfGroups(replies: readonly (Hashed | undefined)[], index: number | undefined): (string | undefined)[] {
  const hashes = replies.map((reply) => reply?.hash);
  if (index === undefined || new Set(hashes.filter(Boolean)).size > 1) return hashes;
  return replies.map((reply) => reply?.answers?.find(([at]) => at === index)?.join());
}
