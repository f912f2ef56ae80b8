import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import { mayStopChild } from '../chart/needs-actor.ts';
import type { ChildRecord, MachineStateNode } from '../values/record.ts';
import {
  exitsOnConsumedEvent,
  type SnapshotToRestore,
  stateIndexOf,
  stateLabelOf,
  unmigratedMachineHasState,
} from './fit-states.ts';
import { type Migration, migrationEntry } from './migration.ts';

// Compares the stored children of a machine with the invokes of its active states.

export interface ActiveInvoke {
  readonly state: MachineStateNode;
  readonly definition: MachineStateNode['invoke'][number];
}

export interface MigratedChild {
  readonly storedId: string;
  readonly storedSrc: string;
  readonly id: string;
  readonly record: ChildRecord;
  readonly logic: AnyActorLogic;
  /** One for each of the parent's migrations. */
  readonly migrations: readonly Migration[];
  /** The name of its logic before each of those migrations. */
  readonly sources: readonly string[];
  readonly invoke: ActiveInvoke | undefined;
}

/** Matches the id that XState generates for an invoke: its index and its state's id. */
const DEFAULT_ID = /^(\d+\.)(.+)$/s;

/** The prefix of the name that XState generates for invoked logic that is not in `setup({ actors })`. */
const INLINE = 'xstate.invoke.';

const isInline = (src: unknown): boolean => String(src).startsWith(INLINE);

/**
 * Returns the stored children to keep, and the invokes that have no child yet. Throws if a child does not match the
 * machine.
 */
export function migrateChildren(fitting: SnapshotToRestore, active: readonly MachineStateNode[]) {
  const { machine, snapshot, isOld } = fitting;
  const invokes: ActiveInvoke[] = [];
  for (const state of active) for (const definition of state.invoke) invokes.push({ state, definition });
  const kept = new Map<string, MigratedChild>();
  /** The states with an inline, unnamed invoke, which can only be matched by its index. */
  const byPosition = new Map<MachineStateNode, string>();
  for (const [storedId, record] of Object.entries(snapshot.children)) {
    const isInvoked = record.invoked ?? (isOld && (isInline(record.src) || hasDefaultId(fitting, storedId)));
    const { id, src, isNamed, migrations, sources } = moved(fitting, storedId, record.src, isInvoked);
    if (id === null) continue;
    const invoke = invokes.findLast(({ definition }) => definition.id === id);
    const isSame = invoke && (isNamed || invoke.definition.src === src || [src, invoke.definition.src].every(isInline));
    const logic = logicOf(fitting, isSame ? (invoke.definition.src as string) : src);
    const hasIt = (state: MachineStateNode) =>
      DEFAULT_ID.test(id) && state.invoke.some((each) => each.id === id && each.src === src);
    const lacksInvoke = isInvoked && !isSame && !unmigratedMachineHasState(fitting, hasIt);
    const why = kept.has(id) ? `gets the id "${id}" of another one` : misfit(record, logic, lacksInvoke);
    // Drop a mismatched child if its parent has ended, because it would never run again.
    if (why && snapshot.status !== 'active') continue;
    if (why) throw new Error(`its actor "${storedId}" (${record.src}) ${why}; give its new id, or null, in "children"`);
    const storedSrc = record.src;
    record.src = isSame ? (invoke.definition.src as string) : src;
    if (isSame) {
      record.systemId = invoke.definition.systemId;
      record.syncSnapshot = !!invoke.definition.onSnapshot;
      if (!isNamed && isInline(src) && DEFAULT_ID.test(id)) byPosition.set(invoke.state, storedId);
    }
    // Clear the `systemId` of an ended actor, because a running actor may have reused it.
    if (record.snapshot.status !== 'active') record.systemId = undefined;
    if (
      isSame &&
      record.snapshot.status === 'done' &&
      exitsOnConsumedEvent(fitting, invoke.state, `xstate.done.actor.${id}`)
    )
      throw new Error(
        `its actor "${storedId}" is done, so its new onDone would never be taken; move the state in "states", or run the actor again with null in "children"`,
      );
    kept.set(id, { storedId, storedSrc, id, record, logic: logic as AnyActorLogic, migrations, sources, invoke });
  }
  const ended = (snapshot.ended ?? []).map((id) => moved(fitting, id, '', true).id);
  const mayHaveEnded = (id: string) => isOld && !fitting.isPlain && !DEFAULT_ID.test(id) && mayStopChild(machine, id);
  const missing = invokes.filter(({ definition: { id } }) => !kept.has(id) && !ended.includes(id) && !mayHaveEnded(id));
  const unclear = missing.find(({ state, definition }) => byPosition.has(state) && isInline(definition.src))?.state;
  if (unclear && snapshot.status === 'active')
    throw new Error(
      `its actor "${byPosition.get(unclear)}" may be any of the invokes of ${stateLabelOf(unclear)}; give its id in "children"`,
    );
  return { kept: kept.values(), missing };
}

/**
 * The shape of a child machine in each version. `sources` has its `src` in each; the last one also counts for later
 * versions. A machine that runs itself or an ancestor has the shapes of that.
 */
export function shapesOfChild(parent: SnapshotToRestore, logic: AnyStateMachine, sources: readonly string[]) {
  for (let each: SnapshotToRestore | undefined = parent; each; each = each.parent)
    if (each.machine === logic) return each.shapes;
  return parent.shapes?.map((shape, at) => shape?.children?.[sources[at] ?? (sources.at(-1) as string)]);
}

/** Whether a stored id is one that XState generated for an invoke of this machine. */
function hasDefaultId({ machine }: SnapshotToRestore, id: string): boolean {
  const stateId = DEFAULT_ID.exec(id)?.[2];
  return stateId !== undefined && (stateId.startsWith(`${machine.id}.`) || !!stateIndexOf(machine).find(stateId));
}

function logicOf({ machine }: SnapshotToRestore, src: string): unknown {
  if (!isInline(src)) return machine.implementations.actors[src];
  const [, position, stateId = ''] = DEFAULT_ID.exec(src.slice(INLINE.length)) ?? [];
  return [stateIndexOf(machine).find(stateId)?.config.invoke].flat()[Number(position)]?.src;
}

function misfit({ snapshot }: ChildRecord, logic: unknown, lacksInvoke: boolean): string | undefined {
  if (lacksInvoke) return 'matches no invoke of an active state';
  if (!logic) return 'has no logic in the machine';
  const wasMachine = 'children' in snapshot && 'value' in snapshot;
  // Wrappers of a machine's logic keep its `config`.
  const isMachine = typeof (logic as AnyActorLogic).config === 'object';
  return wasMachine === isMachine ? undefined : 'has another kind of logic';
}

/**
 * Returns a child's id and logic name after all migrations, and the migrations that apply to the child's snapshot.
 * `isNamed` is true if a migration set the id.
 */
function moved(
  { machine, migrations: all }: SnapshotToRestore,
  storedId: string,
  storedSrc: string,
  isInvoked: boolean,
) {
  const index = stateIndexOf(machine);
  const migrations: Migration[] = [];
  const sources: string[] = [];
  let id = storedId;
  let src = storedSrc;
  let isNamed = false;
  const withState = (move: (stateId: string) => string) =>
    isInvoked ? id.replace(DEFAULT_ID, (_, position: string, stateId: string) => position + move(stateId)) : id;
  for (const migration of all) {
    const given = migrationEntry(migration.children, id);
    if (given === null) return { id: null, src, isNamed, migrations, sources };
    // The name of inline logic has the id of its state.
    sources.push(isInline(src) && sources.length > 0 && DEFAULT_ID.test(id) ? INLINE + id : src);
    migrations.push(migrationEntry(migration.actors, id) ?? migrationEntry(migration.actors, src) ?? {});
    isNamed ||= given !== undefined;
    id = given ?? withState((stateId) => index.movedId(stateId, migration));
    src = migrationEntry(migration.ids, src) ?? src;
  }
  return { id: withState((stateId) => index.find(stateId)?.id ?? stateId), src, isNamed, migrations, sources };
}
