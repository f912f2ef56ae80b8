import type { Address, NodeView, Oracle, Property } from '@synod/protocol';
import { describeFirst } from '../../_shared/evidence.ts';
import type { CoordinatorContext } from '../coordinator.ts';
import { blockersOf, coordinatorAddressOf, lockQueueOf, type ShardContext } from './shard-entry.ts';

// The checks of a simulation, in which each actor is a whole shard.

type Shards = ReadonlyMap<Address, ShardContext>;

/**
 * An oracle that checks the latest states of all shards after each step for which `matters` is true.
 * `blame` describes a violation, if there is one.
 */
const oracle = (
  name: string,
  about: string,
  source: string,
  matters: (before: ShardContext, after: ShardContext) => boolean,
  blame: (shard: ShardContext, all: Shards) => string | undefined,
): Oracle => ({
  name,
  about,
  source,
  evidence: ({ after }, nodes) =>
    `On ${after.actor}, ${blame(after.context as ShardContext, new Map(nodes.map(({ actor, context }) => [actor, context as ShardContext])))}.`,
  observe: () => {
    const all = new Map<Address, ShardContext>();
    return ({ before, after }) => {
      const shard = after.context as ShardContext;
      all.set(after.actor, shard);
      return !before || !matters(before.context as ShardContext, shard) || blame(shard, all) === undefined;
    };
  },
});

/** Describes a cycle of a directed graph, given as its edges. `relation` is the verb for an edge. */
function describeCycle(edges: readonly (readonly [string, string])[], relation: string): string | undefined {
  const next = new Map<string, string[]>();
  for (const [from, to] of edges) next.set(from, [...(next.get(from) ?? []), to]);
  const isFinished = new Map<string, boolean>();
  const visit = (node: string): boolean => {
    if (isFinished.has(node)) return isFinished.get(node) === true;
    isFinished.set(node, false);
    isFinished.set(node, (next.get(node) ?? []).every(visit));
    return isFinished.get(node) === true;
  };
  if ([...next.keys()].every(visit)) return undefined;
  // The unfinished nodes are the path of the search, whose last node leads back into it.
  const path = [...isFinished].flatMap(([node, finished]) => (finished ? [] : node));
  const start = path.findIndex((node) => next.get(path.at(-1) as string)?.includes(node));
  return `transaction ${path.at(-1)} ${relation} ${path.slice(start).join(`, which ${relation} `)}`;
}

/**
 * The pairs of transactions that conflict on a shard, in the order in which it applied their parts. Transitive pairs
 * are left out.
 */
function conflictsOn({ done }: ShardContext): [string, string][] {
  const writer = new Map<string, string>();
  const readers = new Map<string, string[]>();
  return done.flatMap(({ id, part: { reads, writes } }) => {
    const earlier = [
      ...[...reads, ...writes].flatMap((key) => writer.get(key) ?? []),
      ...writes.flatMap((key) => readers.get(key) ?? []),
    ];
    for (const key of reads) readers.set(key, [...(readers.get(key) ?? []), id]);
    for (const key of writes) {
      writer.set(key, id);
      readers.delete(key);
    }
    return earlier.map((each): [string, string] => [each, id]);
  });
}

/**
 * The pairs of undecided transactions in which the first waits for the second.
 * A decided one releases its locks without waiting.
 */
function waitsOn(shard: ShardContext, all: Shards): [string, string][] {
  const isUndecided = ({ id }: { id: string }) =>
    all.get(coordinatorAddressOf(id))?.records[`coordinator ${id}`]?.value === 'preparing';
  const queue = lockQueueOf(shard).filter(isUndecided);
  return queue.flatMap((each) =>
    each.value === 'waiting' ? blockersOf(each, queue).map(({ id }): [string, string] => [each.id, id]) : [],
  );
}

const hasDoneMore = (before: ShardContext, after: ShardContext) => before.done !== after.done;

export const oracles: readonly Oracle[] = [
  oracle(
    'Agreement',
    'A participant commits only what its coordinator has decided.',
    'AC1: BHG §7.3',
    hasDoneMore,
    ({ done }, all) =>
      describeFirst(done, ({ id, branch, part }) => {
        const decided = all.get(coordinatorAddressOf(id))?.decisions[id];
        if (decided !== branch)
          return `transaction ${id} takes its ${branch} branch, but the decision is ${decided ?? 'open'}`;
        return (
          branch !== 'failure' &&
          !(part.holds && !part.isImpossible) &&
          `transaction ${id} succeeds, although its part cannot`
        );
      }),
  ),
  oracle(
    'Once Only',
    'A participant applies its part of a transaction only once.',
    'Gray 1978: redo must not be done twice',
    hasDoneMore,
    ({ done }) => {
      const seen = new Set<string>();
      return describeFirst(done, ({ id }) => seen.size === seen.add(id).size && `transaction ${id} is applied twice`);
    },
  ),
  oracle(
    'All Parts Done',
    'A coordinator reports a commit only after every participant has applied its part.',
    'R*: the coordinator ends a commit when all have acknowledged',
    () => true,
    ({ records }, all) =>
      describeFirst(Object.values(records), ({ role, id, value, context }) => {
        if (role !== 'coordinator' || value !== 'committed') return false;
        const { participants } = context as CoordinatorContext;
        return describeFirst(
          participants,
          (each) =>
            !all.get(each)?.done.findLast((part) => part.id === id) &&
            `transaction ${id} has ended, but ${each} has not applied its part`,
        );
      }),
  ),
  oracle(
    'Serializability',
    'All shards apply conflicting transactions in one common order.',
    'BHG: the serialization graph has no cycle',
    hasDoneMore,
    (_, all) => describeCycle([...all.values()].flatMap(conflictsOn), 'comes before'),
  ),
  oracle(
    'No Deadlock',
    "Transactions never wait for each other's locks in a cycle.",
    'Gray 1978: locks are requested in a fixed order',
    (_, after) => lockQueueOf(after).some(({ value }) => value === 'waiting'),
    (_, all) =>
      describeCycle(
        [...all.values()].flatMap((shard) => waitsOn(shard, all)),
        'waits for',
      ),
  ),
];

const recordsIn = (nodes: readonly NodeView[]) =>
  nodes.flatMap(({ context }) => Object.values((context as ShardContext).records));

export const ALL_ENDED_GOAL = 'every transaction ends, and leaves neither lock nor record';
export const haveAllTransactionsEnded = (nodes: readonly NodeView[]): boolean => recordsIn(nodes).length === 0;

const reached = (name: string, state: string, branch?: string): Property => ({
  name,
  about: `In some run, a transaction is ${state}${branch ? ` with its ${branch} branch` : ''}.`,
  source: 'the run reaches this state',
  kind: 'sometimes',
  holds: (nodes) =>
    recordsIn(nodes).some(
      ({ value, context }) => value === state && (!branch || (context as CoordinatorContext).branch === branch),
    ),
});

export const reachedStates: readonly Property[] = [
  reached('Success', 'committed', 'success'),
  reached('Failure', 'committed', 'failure'),
  reached('Abort', 'aborted'),
  reached('Wait For Locks', 'waiting'),
];
