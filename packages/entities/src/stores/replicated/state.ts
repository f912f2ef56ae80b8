import {
  emptyOwnershipTable,
  type OwnershipTable,
  type OwnershipUpdate,
  updateOwnership,
} from '@synod/machines/internal/shard-ownership';
import type { StateMachine } from '@synod/machines/raft';
import type { Replica } from '@synod/replicated/internal/replica';
import type { SortedPages } from '@synod/runtime/internal/hosting';
import { isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { EntityDetails, EntityFields, EntityWrite } from '../../contract/store.ts';
import { isRemoval } from '../../table/full-disk.ts';
import { bytesOfRecord } from '../sorted/history.ts';
import { planCommit } from '../sorted/rows.ts';
import {
  bytesOfChanges,
  bytesOfLayers,
  changeLayers,
  dropLayersBefore,
  type LayerRange,
  NO_LAYERS,
  type RowLayers,
  readLayers,
} from './row-layers.ts';
import type { RowTables } from './row-tables.ts';

export interface EntityTableState {
  /** Null until the first command fixes the number of shards. */
  readonly ownership: OwnershipTable | null;
  readonly bytes: number;
  readonly rows: RowLayers;
  /** The bytes of details and history in the open layer. Senders subtract them from `layerBytes`. */
  readonly extraBytes: number;
  /** The index of the command with which an export has asked all nodes to hold their commits back, or 0. */
  readonly pause: number;
}

/** The command had no effect if `shards` differs from the sender's. */
export interface EntityTableResponse {
  readonly shards: number;
  readonly refused?: readonly string[];
  readonly ownership?: OwnershipTable;
}

export type TableReplica = Replica<EntityTableState, EntityTableCommand, EntityTableResponse>;

/** The first part of a snapshot. `groups` has the number of further parts for each layer. */
type SnapshotHead = Pick<EntityTableState, 'ownership' | 'bytes'> &
  Partial<Omit<EntityTableState, 'rows'>> &
  Omit<RowLayers, 'layers'> & { readonly groups: readonly number[] };

const text = v.string();
const number = v.number();
const bytes = v.custom<Uint8Array>((value) => isBytes(value));
const isField = (value: unknown) => value === null || ['string', 'number', 'boolean'].includes(typeof value);
const shards = v.pipe(number, v.integer(), v.minValue(1), v.maxValue(65_536));
const shardOwner = { owner: v.nullable(text), token: number, version: number };
/** A replica keeps the fields of a member that it does not know. */
const member = v.looseObject({
  id: text,
  node: text,
  url: v.nullable(text),
  version: number,
  leaseMs: number,
  heartbeat: number,
  isLeaving: v.boolean(),
});
const update: v.GenericSchema<unknown, OwnershipUpdate> = v.object({
  member,
  evict: v.array(v.object({ id: text, heartbeat: number })),
  assign: v.array(v.object({ shard: number, ...shardOwner })),
});
const details = v.object({
  createdAt: v.optional(number),
  updatedAt: number,
  enteredAt: v.array(number),
  version: number,
  error: v.nullable(text),
  // `v.record` would drop a field with a name such as `constructor`.
  fields: v.nullable(
    v.custom<EntityFields>((value) => typeof value === 'object' && Object.values(value ?? {}).every(isField)),
  ),
});
const history = v.object({
  from: v.optional(number),
  put: v.array(v.object({ sequence: number, at: number, record: text, data: bytes })),
});
const write = v.object({
  id: v.pipe(text, v.excludes('\0')),
  shard: number,
  token: number,
  revision: number,
  status: v.nullable(v.picklist(['active', 'done', 'parked'])),
  states: v.array(text),
  wakeAt: v.nullable(number),
  data: v.nullable(bytes),
  details: v.optional(details),
  history: v.optional(history),
}) as v.GenericSchema<unknown, EntityWrite>;
/**
 * `shards` is the number of shards that the sender uses.
 * `layerBytes` is in the command, so that nodes with different settings build the same layers.
 */
const commandSchema = v.variant('type', [
  v.object({
    type: v.literal('commit'),
    shards,
    layerBytes: number,
    writes: v.pipe(v.array(write), v.readonly()),
    /** Begins or ends a pause. */
    pause: v.optional(v.boolean()),
  }),
  v.object({ type: v.literal('ownership'), shards, update }),
]);
export type EntityTableCommand = v.InferOutput<typeof commandSchema>;

const ownership = v.object({ members: v.array(member), shards: v.array(v.object(shardOwner)) });
const snapshotHead = v.object({
  ownership: v.nullable(ownership),
  bytes: number,
  first: number,
  open: number,
  filled: number,
  groups: v.array(number),
  extraBytes: v.optional(number),
  pause: v.optional(number),
});

/** The approximate size of the field names and numbers of a write, a member or an assignment. */
const ITEM_BYTES = 96;

/** A sweep counts as this large, because its deletions stay in memory until the log is long enough for a snapshot. */
const SWEEP_BYTES = 65_536;

function bytesOfDetails({ enteredAt, error, fields }: EntityDetails): number {
  let sum = 8 * enteredAt.length + (error?.length ?? 0);
  for (const name in fields) {
    const value = fields[name];
    sum += name.length + 8 + (typeof value === 'string' ? value.length : 0);
  }
  return sum;
}

const bytesOfWrite = ({ id, states, data, details, history }: EntityWrite): number =>
  states.reduce((sum, state) => sum + state.length, ITEM_BYTES + id.length + (data?.length ?? 0)) +
  (details ? bytesOfDetails(details) : 0) +
  (history?.put.reduce((sum, record) => sum + ITEM_BYTES + bytesOfRecord(record), 0) ?? 0);

export const EMPTY_TABLE: EntityTableState = {
  ownership: null,
  bytes: 0,
  rows: NO_LAYERS,
  extraBytes: 0,
  pause: 0,
};

/**
 * The state machine that Raft replicates for the entities of one name.
 * Nodes differ in how many layers they have moved to `tables`, but read the same rows.
 */
export const entityTableMachine = (
  tables: RowTables,
): StateMachine<EntityTableState, EntityTableCommand, EntityTableResponse> => ({
  initial: EMPTY_TABLE,
  apply(state, command, index) {
    const table = state.ownership ?? emptyOwnershipTable(command.shards);
    const shards = table.shards.length;
    if (shards !== command.shards) return [state, { shards }];
    const stored = tables.select(state.rows);
    const rows = dropLayersBefore(state.rows, stored.layers);
    if (command.type === 'ownership') {
      const ownership = updateOwnership(table, command.update);
      return [
        { ...state, ownership, rows },
        { shards, ownership },
      ];
    }
    const plan = planCommit(readLayers(rows, stored.table.reader()), table, command.writes, 'apart');
    const changed = changeLayers(rows, plan, command.layerBytes);
    const next = {
      ownership: table,
      bytes: state.bytes + plan.growth + plan.extra.growth,
      rows: changed,
      extraBytes: changed.open === rows.open ? state.extraBytes + bytesOfChanges(plan.extra) : 0,
      pause: command.pause ? index : command.pause === false ? 0 : state.pause,
    };
    return [next, { shards, refused: plan.refused }];
  },
  command: commandSchema,
  bytes: (command) =>
    command.type === 'commit'
      ? command.writes.reduce((sum, each) => sum + bytesOfWrite(each), 0) || SWEEP_BYTES
      : ITEM_BYTES * (2 + command.update.evict.length + command.update.assign.length),
  // Heartbeats continue on full disks, because only an owner can delete entities.
  isRemoval: (command) => command.type === 'ownership' || command.writes.every(isRemoval),
  size: (state) => state.bytes,
  // Each group of pages becomes a snapshot part unchanged, so saving and restoring never iterate over rows.
  snapshots: {
    save: ({ rows: { layers, ...rows }, ...rest }) => [
      { ...rest, ...rows, groups: layers.map((layer) => layer.length) } satisfies SnapshotHead,
      ...layers.flat(),
    ],
    restore([head, ...parts]) {
      const { groups, first, open, filled, ownership, bytes, extraBytes = 0, pause = 0 } = head as SnapshotHead;
      const layers = groups.map((count) => parts.splice(0, count) as SortedPages);
      return { ownership, bytes, extraBytes, pause, rows: { first, open, filled, layers } };
    },
    part: v.union([v.pipe(v.array(v.strictTuple([text, bytes])), v.nonEmpty()), snapshotHead]),
  },
  external: {
    has: (head) => tables.has(head as LayerRange),
    isBusy: () => tables.isBusy,
    // The layers are written twice: in the snapshot, and to the table.
    snapshotSize: ({ rows }) => 2 * bytesOfLayers(rows),
  },
});
