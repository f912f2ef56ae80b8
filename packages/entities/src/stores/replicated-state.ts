import {
  emptyOwnershipTable,
  type OwnershipTable,
  type OwnershipUpdate,
  updateOwnership,
} from '@synod/machines/internal/shard-ownership';
import type { StateMachine } from '@synod/machines/raft';
import type { Replica } from '@synod/replicated/internal/replica';
import type { SortedPages } from '@synod/runtime/internal/hosting';
import * as v from 'valibot';
import type { EntityWrite } from '../store.ts';
import {
  bytesOfLayers,
  changeLayers,
  dropLayersBefore,
  type LayerRange,
  NO_LAYERS,
  type RowLayers,
  readLayers,
} from './row-layers.ts';
import type { RowTables } from './row-tables.ts';
import { planCommit } from './sorted-rows.ts';

export interface EntityTableState {
  /** Null until the first command fixes the number of shards. */
  readonly ownership: OwnershipTable | null;
  readonly bytes: number;
  readonly rows: RowLayers;
}

/** `shards` is the number of shards that the sender uses. `layerBytes` is in the command, so that nodes with different settings build the same layers. */
export type EntityTableCommand =
  | {
      readonly type: 'commit';
      readonly shards: number;
      readonly layerBytes: number;
      readonly writes: readonly EntityWrite[];
    }
  | { readonly type: 'ownership'; readonly shards: number; readonly update: OwnershipUpdate };

/** The command had no effect if `shards` differs from the sender's. */
export interface EntityTableResponse {
  readonly shards: number;
  readonly refused?: readonly string[];
  readonly ownership?: OwnershipTable;
}

export type TableReplica = Replica<EntityTableState, EntityTableCommand, EntityTableResponse>;

/** The first part of a snapshot. `groups` has the number of further parts for each layer. */
type SnapshotHead = Omit<EntityTableState, 'rows'> & Omit<RowLayers, 'layers'> & { readonly groups: readonly number[] };

const [text, number] = [v.string(), v.number()];
const bytes = v.custom<Uint8Array>((value) => value instanceof Uint8Array);
const shards = v.pipe(number, v.integer(), v.minValue(1), v.maxValue(65_536));
const shardOwner = { owner: v.nullable(text), token: number, version: number };
const member = v.object({
  id: text,
  node: text,
  url: v.nullable(text),
  version: number,
  leaseMs: number,
  heartbeat: number,
  isLeaving: v.boolean(),
});
const update = v.object({
  member,
  evict: v.array(v.object({ id: text, heartbeat: number })),
  assign: v.array(v.object({ shard: number, ...shardOwner })),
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
});
const ownership = v.object({ members: v.array(member), shards: v.array(v.object(shardOwner)) });
const snapshotHead = v.object({
  ownership: v.nullable(ownership),
  bytes: number,
  first: number,
  open: number,
  filled: number,
  groups: v.array(number),
});

/** The approximate size of the field names and numbers of a write, a member or an assignment. */
const ITEM_BYTES = 96;

const bytesOfWrite = ({ id, states, data }: EntityWrite): number =>
  states.reduce((sum, state) => sum + state.length, ITEM_BYTES + id.length + (data?.length ?? 0));

/** The state machine that Raft replicates for the entities of one name. Nodes differ in how many layers they have moved to `tables`, but read the same rows. */
export const entityTableMachine = (
  tables: RowTables,
): StateMachine<EntityTableState, EntityTableCommand, EntityTableResponse> => ({
  initial: { ownership: null, bytes: 0, rows: NO_LAYERS },
  apply(state, command) {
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
    const plan = planCommit(readLayers(rows, stored.table.reader()), table, command.writes);
    return [
      { ownership: table, bytes: state.bytes + plan.growth, rows: changeLayers(rows, plan, command.layerBytes) },
      { shards, refused: plan.refused },
    ];
  },
  command: v.variant('type', [
    v.object({ type: v.literal('commit'), shards, layerBytes: number, writes: v.array(write) }),
    v.object({ type: v.literal('ownership'), shards, update }),
  ]),
  bytes: (command) =>
    command.type === 'commit'
      ? command.writes.reduce((sum, each) => sum + bytesOfWrite(each), 0)
      : ITEM_BYTES * (2 + command.update.evict.length + command.update.assign.length),
  // Heartbeats continue on full disks, because only an owner can delete entities.
  isRemoval: (command) => command.type === 'ownership' || command.writes.every(({ data, status }) => !data || !status),
  size: (state) => state.bytes,
  // Each group of pages becomes a snapshot part unchanged, so saving and restoring never iterate over rows.
  snapshots: {
    save: ({ rows: { layers, ...rows }, ...rest }) => [
      { ...rest, ...rows, groups: layers.map((layer) => layer.length) } satisfies SnapshotHead,
      ...layers.flat(),
    ],
    restore([head, ...parts]) {
      const { ownership, bytes, groups, ...rows } = head as SnapshotHead;
      const layers = groups.map((count) => parts.splice(0, count) as SortedPages);
      return { ownership, bytes, rows: { ...rows, layers } };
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
