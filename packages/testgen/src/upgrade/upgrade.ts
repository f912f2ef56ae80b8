import { SynodError } from '@synod/protocol';
import {
  type ActorTreeState,
  activeStates,
  checkOptions,
  checkSupported,
  isMachine,
  type PureActorRef,
} from '@synod/statechart/internal';
import {
  type ActorRecord,
  type ActorTree,
  checkShape,
  checkVersions,
  currentShapeOf,
  type MachineShape,
  type Migration,
  saveActor,
  unknownNames,
  type Versions,
} from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { stateNodesOf } from '../code/machine-parts.ts';
import { stepsTo } from '../explore/search.ts';
import { PAYLOAD_OPTIONS, type PayloadOptions } from '../payloads/options.ts';
import { describeStimulus } from '../play/play.ts';
import { chartIndexOf, relativeStateName, restingLeaves } from '../targets/chart-index.ts';
import type { LazySubjectState } from '../world/world.ts';
import { checkEntityUpgrade, type EntityUpgradeOptions, type EntityUpgradeReport } from './entities.ts';
import { Failures } from './failures.ts';
import { reachable } from './reachable.ts';
import { type Release, releaseBefore, restorerOf, upgradeFailed } from './restore.ts';
import { checkRowUpgrade, type RowUpgradeOptions, type RowUpgradeReport } from './rows.ts';
import { UnmatchedNames } from './unmatched.ts';

/**
 * Options of `checkUpgrade`. `version`, `migrate` and `shapes` are as for `spawn`. The payload options supply
 * values for exploring the old machine.
 */
export interface UpgradeOptions extends Versions, PayloadOptions {
  /** The version of the old machine. Default: the one before `version`. */
  readonly from?: number;
  /** The search ends after this number of snapshots. Default 1,000. */
  readonly maxSnapshots?: number;
  /**
   * Paths of the old machine's states that no stored actor can be in. For a state of a child machine, use the form
   * `parcel/lost`.
   */
  readonly unreachable?: readonly string[];
}

/** The coverage that `checkUpgrade` reports. */
export interface UpgradeReport {
  /** How many distinct snapshots of the old machine were restored. */
  readonly snapshots: number;
  /** The paths of the states that were active in the restored snapshots. */
  readonly states: readonly string[];
  /** False if `maxSnapshots` ended the search, as it does for a context that can grow without end. */
  readonly isComplete: boolean;
  /** The timers, invokes and context fields that a restore adds. */
  readonly added: readonly string[];
  /** The stored values that stay as they are, although they may need a conversion. */
  readonly unconverted: readonly string[];
  /** The context fields that a migration drops without naming them in `drops`, or that `recover` does not put back. */
  readonly dropped: readonly string[];
  /** The timers that a migration cancels, and the delayed events that the entry of an active state has gained. */
  readonly missingTimers: readonly string[];
  /** The names in `delays` and `drops` that match nothing. */
  readonly unmatched: readonly string[];
  /** The restores that failed with generated values. To judge them, give lists of real values, as in `inputs`. */
  readonly unchecked: readonly string[];
}

const VERSION_OPTIONS = 'from version migrate shapes uncheckedShape';

/**
 * Restores each stored entity in the new machine, and repeats its recorded steps there.
 * It runs no effect, and writes nothing.
 * @throws SynodError `UPGRADE_FAILED` if an unfinished entity would not restore, with the report in `details.report`;
 * `UPGRADE_UNCHECKED` if there are no entities; `MIGRATION_INVALID`.
 */
export function checkUpgrade(
  before: AnyStateMachine,
  after: AnyStateMachine,
  options: EntityUpgradeOptions,
): Promise<EntityUpgradeReport>;
/**
 * Restores each of the app's rows in the new machine, as `synod/stored` would. It runs no effect.
 * @throws SynodError `UPGRADE_FAILED` if an unfinished row would not restore, with the report in `details.report`;
 * `UPGRADE_UNCHECKED` if no row has a snapshot; `MIGRATION_INVALID`.
 */
export function checkUpgrade(
  before: AnyStateMachine,
  after: AnyStateMachine,
  options: RowUpgradeOptions,
): Promise<RowUpgradeReport>;
/**
 * Explores the old machine, and restores each snapshot in the new one as `spawn` would. No promise or callback runs.
 * @throws SynodError `UPGRADE_FAILED` with each kind of mismatch and the steps that lead to it; `UPGRADE_UNCHECKED`
 * for states that the search did not reach; `MIGRATION_INVALID`.
 */
export function checkUpgrade(before: AnyStateMachine, after: AnyStateMachine, options?: UpgradeOptions): UpgradeReport;
export function checkUpgrade(
  before: AnyStateMachine,
  after: AnyStateMachine,
  options: UpgradeOptions | EntityUpgradeOptions | RowUpgradeOptions = {},
): UpgradeReport | Promise<EntityUpgradeReport | RowUpgradeReport> {
  checkSupported(before, 'The old machine');
  checkSupported(after, 'The new machine');
  if (typeof options === 'object' && 'entities' in options) {
    checkOptions('checkUpgrade', options, `${VERSION_OPTIONS} entities onProgress signal`);
    return checkEntityUpgrade(before, after, options);
  }
  if (typeof options === 'object' && 'rows' in options) {
    checkOptions('checkUpgrade', options, `${VERSION_OPTIONS} rows plainVersion signal`);
    return checkRowUpgrade(before, after, options);
  }
  checkOptions('checkUpgrade', options, `${PAYLOAD_OPTIONS} ${VERSION_OPTIONS} maxSnapshots unreachable`);
  return checkReachable(before, after, options);
}

function checkReachable(before: AnyStateMachine, after: AnyStateMachine, options: UpgradeOptions): UpgradeReport {
  checkVersions(options);
  checkShape(after, options, false);
  const { maxSnapshots = 1_000, unreachable = [] } = options;
  const states = new Set<string>();
  const added = new Set<string>();
  const missingTimers = new Set<string>();
  const childIds = new Set<string>();
  const unconverted = new Set<string>();
  const dropped = new Set<string>();
  const old = releaseBefore(before, options);
  const next = { ...options, machine: after };
  const failures = new Failures(next);
  const names = new UnmatchedNames();
  const machines = new Map([['', before]]);
  const restore = restorerOf(old, after, options);
  let snapshots = 0;
  let isComplete = true;
  for (const reached of reachable(before, options)) {
    isComplete = snapshots < maxSnapshots;
    if (!isComplete) break;
    snapshots++;
    const { open } = reached.world as LazySubjectState;
    for (const { path: actor, src, snapshot, ref } of open.actors.values()) {
      childIds.add(ref.id);
      if (!snapshot.machine) continue;
      const prefix = actor === '' ? '' : `${src}/`;
      if (!machines.has(prefix)) machines.set(prefix, snapshot.machine);
      for (const { path } of activeStates(snapshot)) if (path.length > 0) states.add(prefix + path.join('.'));
    }
    let record: ActorRecord | undefined;
    try {
      record = recordOf(old, open, reached.isGenerated);
      const result = restore(record);
      for (const each of result.restored.added) added.add(each);
      for (const each of result.unconverted) unconverted.add(each);
      for (const each of result.dropped) dropped.add(each);
      for (const each of result.missingTimers) missingTimers.add(each);
      names.note(result.restored);
    } catch (error) {
      const way = () => (reached.step ? `After ${stepsTo(reached).map(describeStimulus).join(', ')}` : 'At the start');
      failures.add(error, record, reached.isGenerated, way);
    }
  }
  const migration = options.migrate?.[old.version ?? 1] ?? {};
  const { certain, unchecked } = failures.result;
  certain.push(...unknownStates(before, migration), ...unknownNames(before, migration, (name) => childIds.has(name)));
  if (certain.length > 0) throw upgradeFailed(`actors of "${before.id}"`, { failures: [...new Set(certain)] });
  const unreached = [...machines]
    .flatMap(([prefix, machine]) => restingStates(machine, prefix !== '').map((path) => prefix + path))
    .filter((path) => !states.has(path) && !unreachable.includes(path));
  if (snapshots === 0 || unreached.length > 0)
    throw new SynodError(
      'UPGRADE_UNCHECKED',
      `${snapshots} snapshots restore, but the search did not reach ${unreached.join(', ') || 'any state'}; give inputs, events or actors that lead there, raise maxSnapshots, or list the states in unreachable.`,
      { details: { unreached } },
    );
  const lists = { added: [...added], unconverted: [...unconverted], dropped: [...dropped], unchecked };
  return {
    snapshots,
    states: [...states].sort(),
    isComplete,
    ...lists,
    missingTimers: [...missingTimers],
    unmatched: names.list(old, next),
  };
}

/** Describes the keys of `states` that match no state of the old machine. A restore ignores such keys. */
function* unknownStates(machine: AnyStateMachine, { states = {}, actors = {} }: Migration): Generator<string> {
  const paths = stateNodesOf(machine.root).map(({ path }) => path.join('.'));
  for (const path of Object.keys(states))
    if (!paths.includes(path)) yield `The migration names the state "${path}", which "${machine.id}" does not have`;
  for (const [name, migration] of Object.entries(actors)) {
    const logic = machine.implementations.actors[name];
    if (isMachine(logic)) yield* unknownStates(logic, migration);
  }
}

/** Returns the paths of the leaf states in which a machine can be between steps. */
const restingStates = (machine: AnyStateMachine, isChild: boolean): readonly string[] =>
  restingLeaves(chartIndexOf(machine).root)
    .filter(({ state, parent }) => parent && (state.kind !== 'final' || !(isChild || parent.parent)))
    .map(relativeStateName);

/** The record that the old release would store. */
function recordOf(old: Release, state: ActorTreeState, isGenerated: boolean): ActorRecord {
  const record = saveActor(old.machine.id, treeOf(state), old);
  const shape = currentShapeOf(old);
  // The old machine may be older than the shape of its version, so a restore must not trust the record's id.
  return shape
    ? { ...record, shape: 'earlier', ...(isGenerated && { snapshot: withFields(record.snapshot, shape) }) }
    : record;
}

/** A generated input may lack fields that each real one has. Here they are undefined, which fits any type. */
function withFields(snapshot: ActorRecord['snapshot'], shape: MachineShape | undefined): ActorRecord['snapshot'] {
  if (!shape || !snapshot.children) return snapshot;
  const { fields, defaults } = shape;
  const required = Object.keys(fields).filter((name) => fields[name] !== 'optional' && !Object.hasOwn(defaults, name));
  const children = Object.entries(snapshot.children).map(([id, child]) => [
    id,
    { ...child, snapshot: withFields(child.snapshot, shape.children?.[child.src]) },
  ]);
  const context = { ...Object.fromEntries(required.map((name) => [name, undefined])), ...snapshot.context };
  return { ...snapshot, context, children: Object.fromEntries(children) };
}

function treeOf({ actors, timers }: ActorTreeState): ActorTree {
  const tree = {
    root: actors.keys().next().value,
    living: [],
    unnamed: 0,
    timers: timers.map(({ dueMs, current, ...timer }) => ({
      ...timer,
      delayMs: dueMs,
      dueAt: dueMs,
      isReplaced: !current,
    })),
    snapshotOf: (actor: PureActorRef) => actors.get(actor)?.snapshot ?? { status: 'stopped' },
  };
  return tree as unknown as ActorTree;
}
