import type { StateMachine } from '@synod/machines/raft';
import { isName } from '@synod/protocol/internal/define';
import type { RecoveryRules } from '@synod/replicated/internal/replica';
import { OrderedMap } from 'immutable';
import * as v from 'valibot';
import { countSchema } from '../schemas.ts';
import { MAX_SHARDS, numbersBelow, placeReplicas, sortedUnion, withoutNodes } from './placement.ts';

// The directory assigns shards to nodes. It is the state machine of a Raft group of all nodes, and holds no keys.

const node = v.pipe(v.string(), v.check(isName, 'no name'));
const nodes = v.pipe(v.array(node), v.readonly());
export const shard = v.pipe(countSchema, v.maxValue(MAX_SHARDS - 1));

const placement = v.strictObject({
  /** The nodes to which the shard is assigned. */
  nodes,
  /** Null if the group has exactly these nodes. Otherwise the shard moves, and these former holders keep their data. */
  leaving: v.nullable(nodes),
  /**
   * The group's initial members. Empty after the first move, so that a returning node does not bootstrap a second
   * group.
   */
  founders: nodes,
  /** The epoch in which `nodes` last changed. */
  epoch: countSchema,
});
export type ShardPlacement = v.InferOutput<typeof placement>;

const table = v.strictObject({
  epoch: countSchema,
  replicas: countSchema,
  /** The nodes that can hold shards. */
  nodes,
  /** Empty until the store is initialized. */
  shards: v.pipe(v.array(placement), v.readonly()),
});
type Table = v.InferOutput<typeof table>;

/** A client's session, and its counterpart in each shard that the client has written to. */
const session = v.strictObject({ owner: v.nullable(v.string()), clients: v.record(v.string(), countSchema) });
export type DirectorySession = v.InferOutput<typeof session>;

export interface ShardDirectory {
  readonly table: Table;
  /** The one that was opened or bound least recently comes first. */
  readonly sessions: OrderedMap<number, DirectorySession>;
}

const MAX_SESSIONS = 10_000;
const SESSIONS_IN_PART = 100;

const command = v.variant('type', [
  v.strictObject({
    type: v.literal('found'),
    shards: v.pipe(countSchema, v.minValue(1), v.maxValue(MAX_SHARDS)),
    replicas: v.pipe(countSchema, v.minValue(1)),
    nodes: v.pipe(nodes, v.minLength(1)),
  }),
  v.strictObject({ type: v.literal('spread'), add: nodes, remove: nodes }),
  v.strictObject({ type: v.literal('move'), shard, from: node, to: node }),
  v.strictObject({ type: v.literal('settle'), shard, epoch: countSchema }),
  v.strictObject({ type: v.literal('open'), owner: v.nullable(v.string()) }),
  v.strictObject({ type: v.literal('bind'), session: countSchema, shard, clientId: countSchema }),
]);
export type DirectoryCommand = v.InferOutput<typeof command>;
type Of<Type> = Extract<DirectoryCommand, { type: Type }>;

/** The id of a session; for other commands, 0. Null: the command was refused. */
export type DirectoryResponse = number | null;

/** Whether a node must keep a replica of the shard. */
export const isPlacedOn = ({ nodes, leaving }: ShardPlacement, node: string): boolean =>
  nodes.includes(node) || (leaving?.includes(node) ?? false);

export function initialPlacementTable({ shards, replicas, nodes }: Omit<Of<'found'>, 'type'>): Table {
  const empty = numbersBelow(shards).map(() => []);
  const placements = placeReplicas(empty, sortedUnion(nodes), replicas);
  return {
    epoch: 1,
    replicas,
    nodes: sortedUnion(nodes),
    shards: placements.map((held) => ({ nodes: held, leaving: null, founders: held, epoch: 1 })),
  };
}

/** Returns the table with each shard assigned to its `targets`. A shard that is already moving may be reassigned. */
function placed(before: Table, targets: readonly (readonly string[])[]): Table {
  const epoch = before.epoch + 1;
  const shards = before.shards.map((each, shard) => {
    const nodes = targets[shard] as readonly string[];
    if (nodes.join() === each.nodes.join()) return each;
    return { ...each, nodes, leaving: withoutNodes(sortedUnion(each.nodes, each.leaving ?? []), nodes), epoch };
  });
  return { ...before, epoch, shards };
}

const nodesIn = ({ shards }: Table) => shards.map(({ nodes }) => nodes);

function spreadAgain(before: Table, { add, remove }: Of<'spread'>): Table | undefined {
  const nodes = withoutNodes(sortedUnion(before.nodes, add), remove);
  if (nodes.length === 0 || before.epoch === 0) return undefined;
  if (nodes.join() === before.nodes.join()) return before;
  return placed({ ...before, nodes }, placeReplicas(nodesIn(before), nodes, before.replicas));
}

/** Repeating a started or finished move succeeds, because callers retry after a lost response. */
function move(before: Table, { shard, from, to }: Of<'move'>): Table | undefined {
  const held = before.shards[shard]?.nodes;
  if (!held || !before.nodes.includes(to) || held.includes(from) === held.includes(to)) return undefined;
  if (held.includes(to)) return before.nodes.includes(from) ? before : undefined;
  return placed(before, nodesIn(before).with(shard, sortedUnion(withoutNodes(held, [from]), [to])));
}

/** Completes a move, once the shard's leader reports that its members match the placement of `epoch`. */
function settle(before: Table, { shard, epoch }: Of<'settle'>): Table {
  const each = before.shards[shard];
  if (!each?.leaving || each.epoch !== epoch) return before;
  const shards = before.shards.with(shard, { ...each, leaving: null, founders: [] });
  return { ...before, epoch: before.epoch + 1, shards };
}

type Outcome = readonly [ShardDirectory, DirectoryResponse];

function open({ table, sessions }: ShardDirectory, { owner }: Of<'open'>, id: number): Outcome {
  const kept = sessions.size < MAX_SESSIONS ? sessions : sessions.delete(sessions.keySeq().first() as number);
  return [{ table, sessions: kept.set(id, { owner, clients: {} }) }, id];
}

/** The first binding wins, so that all nodes send a client's commands in the same session. */
function bind(state: ShardDirectory, { session: id, shard, clientId }: Of<'bind'>): Outcome {
  const known = state.sessions.get(id);
  if (!known || shard in known.clients) return [state, known?.clients[shard] ?? null];
  const sessions = state.sessions.delete(id).set(id, { ...known, clients: { ...known.clients, [shard]: clientId } });
  return [{ ...state, sessions }, clientId];
}

function apply(state: ShardDirectory, command: DirectoryCommand, index: number): Outcome {
  const using = (table: Table | undefined): Outcome => (table ? [{ ...state, table }, 0] : [state, null]);
  switch (command.type) {
    case 'found':
      return using(state.table.epoch === 0 ? initialPlacementTable(command) : state.table);
    case 'spread':
      return using(spreadAgain(state.table, command));
    case 'move':
      return using(move(state.table, command));
    case 'settle':
      return using(settle(state.table, command));
    case 'open':
      return open(state, command, index);
    case 'bind':
      return bind(state, command);
  }
}

function* save({ table, sessions }: ShardDirectory) {
  yield table;
  const all = [...sessions];
  for (let at = 0; at < all.length; at += SESSIONS_IN_PART) yield all.slice(at, at + SESSIONS_IN_PART);
}

export const directoryMachine: StateMachine<ShardDirectory, DirectoryCommand, DirectoryResponse> = {
  initial: { table: { epoch: 0, replicas: 0, nodes: [], shards: [] }, sessions: OrderedMap() },
  apply,
  command,
  bytes: () => 64,
  // Moving shards away is a way to free space, and deleting keys may need a session.
  isRemoval: () => true,
  snapshots: {
    save,
    restore: ([first, ...rest]) => ({
      table: first as Table,
      sessions: OrderedMap((rest as [number, DirectorySession][][]).flat()),
    }),
    part: v.union([v.array(v.strictTuple([countSchema, session])), table]),
  },
};

/** After a recovery, all shards are on the node `self`, and move from there to its new peers. */
export const directoryRecovery = (self: string): RecoveryRules<ShardDirectory> => ({
  adapt({ table: before }, { peers }) {
    const epoch = before.epoch + 1;
    const shards = before.shards.map(() => ({ nodes: [self], leaving: null, founders: [], epoch }));
    const alone = { ...before, epoch, nodes: [self], shards };
    return { table: spreadAgain(alone, { type: 'spread', add: peers, remove: [] }) as Table, sessions: OrderedMap() };
  },
});
