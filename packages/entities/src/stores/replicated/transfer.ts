// Dumps and restores all Raft groups of a node.

import { survivingState } from '@synod/machines/internal/raft';
import { address } from '@synod/protocol';
import { askRequestHandler } from '@synod/replicated/internal/replica';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import * as v from 'valibot';
import type { StorePart } from '../../contract/store.ts';
import { attached } from '../../shared/attached.ts';
import { type DumpedTable, dumpTables } from '../sorted/dump.ts';
import { checkOtherStore, replicatedKinds, rowsActorOf, storedRaftState } from '../sorted/node-data.ts';
import { eraseReplica, restoreTables, storeNotEmptyError, withNodeData } from '../sorted/restore.ts';
import { hasRows } from '../sorted/rows.ts';
import { clearOldSnapshots, exportFailedError } from '../sorted/storage-tables.ts';
import { atOneMoment, type PausableGroup } from './commit-pause.ts';
import { nodesOf } from './identity.ts';
import { foundStore } from './recover.ts';
import { readLayers } from './row-layers.ts';
import { RowTables, rowKeySchema } from './row-tables.ts';
import { type EntityTableState, entityTableMachine } from './state.ts';

/** How long another node has to say that it runs a group, in milliseconds. */
const ANSWER_MS = 2_000;

interface Group {
  readonly name: string;
  readonly tables: RowTables;
  state(): EntityTableState;
}

interface RunningGroup extends Group, PausableGroup {
  members(): readonly string[];
}

/** The questions that the actor `NAME.rows` answers: a chunk of its rows, or the result of `namesWith`. */
export const groupQuestionSchema = v.variant('type', [
  v.object({ type: v.literal('chunk'), from: rowKeySchema }),
  v.object({ type: v.literal('names') }),
]);
export type GroupQuestion = v.InferOutput<typeof groupQuestionSchema>;

const NAMES_QUESTION: GroupQuestion = { type: 'names' };

/** The open groups of all replicated stores of a system, by name. */
export const runningGroups = attached<System, Map<string, RunningGroup>>('storeGroups', () => new Map());

/** The names of the open groups that have `node` as a member. */
export const namesWith = (system: System, node: string): string[] =>
  [...runningGroups(system).values()].filter((group) => group.members().includes(node)).map(({ name }) => name);

const notOpenError = (system: System, name: string, node: string) =>
  exportFailedError(`"${name}" is open on ${node}, but not on ${system.node}; open it here too.`);

/** A group that this node has never opened leaves no trace on its disk, so only the other members know of it. */
export async function checkAllOpen(
  system: System,
  open: readonly RunningGroup[],
  errorOf = notOpenError,
): Promise<void> {
  const actors = new Map(open.flatMap(({ name, members }) => members().map((node) => [node, rowsActorOf(name)])));
  actors.delete(system.node);
  const checks = [...actors].map(async ([node, actor]) => {
    const names = await askRequestHandler(system, address(actor, node), NAMES_QUESTION, ANSWER_MS).catch(() => []);
    const missing = Array.isArray(names) && names.find((name) => !open.some((group) => group.name === name));
    if (missing) throw errorOf(system, missing, node);
  });
  await Promise.all(checks);
}

/** Reads the groups that are not open from the disk. */
async function stoppedGroups(system: System, open: readonly Group[]) {
  const groups: (Group & { readonly peers: readonly string[] })[] = [];
  for (const name of await replicatedKinds(system)) {
    if (open.some((group) => group.name === name)) continue;
    const tables = new RowTables(system, name);
    const stored = await storedRaftState(system, name);
    const state = survivingState(entityTableMachine(tables), stored);
    const peers = nodesOf({ configurations: stored.configurations ?? [] }).filter((node) => node !== system.node);
    groups.push({ name, tables, peers, state: () => state });
  }
  return groups;
}

/** This node's replica of a stopped group is outdated if the group runs elsewhere. */
async function checkStopped(system: System, name: string, peers: readonly string[]): Promise<void> {
  const answers = await Promise.allSettled(
    peers.map((node) => askRequestHandler(system, address(rowsActorOf(name), node), NAMES_QUESTION, ANSWER_MS)),
  );
  const node = peers.find((_, at) => answers[at]?.status === 'fulfilled');
  if (node) throw notOpenError(system, name, node);
  if (peers.length > 0)
    internalsOf(system).host.warn(
      'ENTITY_REPLICA_BEHIND',
      `The entities "${name}" are not open, so the export has only those of their steps that ${system.node} has received.`,
    );
}

function dumpedTable({ name, tables, state }: Group): DumpedTable[] {
  const { ownership, rows } = state();
  if (!ownership) return [];
  const version = ownership.shards.reduce((highest, shard) => Math.max(highest, shard.version), 0);
  const head = () => ({ shards: ownership.shards.length, version });
  return [{ name, stored: tables.select(rows).table.name, view: (stored) => readLayers(rows, stored), head }];
}

export async function* dumpReplicas(system: System): AsyncGenerator<StorePart> {
  yield* await withNodeData(system, async () => {
    await clearOldSnapshots(system);
    const open = [...runningGroups(system).values()];
    const stopped = await stoppedGroups(system, open);
    const groups = [...open, ...stopped].sort((a, b) => (a.name < b.name ? -1 : 1));
    await checkOtherStore(system, groups.length, 'local');
    await Promise.all(stopped.map(({ name, peers }) => checkStopped(system, name, peers)));
    await checkAllOpen(system, open);
    return atOneMoment(internalsOf(system).host.clock, open, () => dumpTables(system, groups.flatMap(dumpedTable)));
  });
}

/** Founds a group for each table, as `recoverStore` does. */
export const restoreReplicas = (
  system: System,
  parts: AsyncIterable<StorePart>,
  peers: readonly string[],
): Promise<void> =>
  restoreTables(system, parts, {
    async check() {
      const open = [...runningGroups(system).values()];
      await Promise.all(open.map((group) => group.catchUp()));
      for (const { name, tables, state } of [...open, ...(await stoppedGroups(system, open))])
        if (hasRows(tables.reader(state().rows))) throw storeNotEmptyError(name);
    },
    async finish(name) {
      await eraseReplica(system, name);
      await foundStore({ system, name, peers });
    },
  });
