// A restore has three phases: it decodes a record, fits it to the current machine, and creates the actors.
//
// Take an order of version 1 in `waiting`, where version 2 has renamed that state and given it an `after`. The fit
// moves the stored value to the new name, and notes the missing timer in a plan. Once the actor exists, the plan adds
// that timer, because its delay may read the context. No effect runs before `start`.

import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { withWallClock } from '../ambient/wall-clock.ts';
import { describeError } from '../base/errors.ts';
import { isMachine } from '../chart/functions.ts';
import type { ActorHost } from '../host/actor-host.ts';
import { HostedActor } from '../host/hosted-actor.ts';
import type { StepTransaction } from '../host/transaction.ts';
import { INIT } from '../time/waiting-deadline.ts';
import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import { StorageDecoder } from '../values/decoder.ts';
import { RestoredLinks } from '../values/links.ts';
import {
  type ActorIdPath,
  type ActorRecord,
  type ChildRecord,
  type DroppedFields,
  type MachineStateNode,
  RECORD_VERSION,
  type SnapshotRecord,
  snapshotMismatchError,
  UnconvertedError,
} from '../values/record.ts';
import { hasKeys, unescapeText } from '../values/storable.ts';
import { traitsByKey, type ValueTraits } from '../values/traits.ts';
import { currentPartsOf } from '../versions/current.ts';
import { ContextConverter } from '../versions/dropped.ts';
import { type ActiveInvoke, type MigratedChild, migrateChildren, shapesOfChild } from '../versions/fit-children.ts';
import { fitContext, type Prepare, withDefaultsOf } from '../versions/fit-context.ts';
import { fitSchema } from '../versions/fit-schema.ts';
import { migrateHistory, migrateStateValue, type SnapshotToRestore, stateLabelOf } from '../versions/fit-states.ts';
import {
  type DelayedTransition,
  describeDoubtful,
  describeUnhandled,
  ignoresDelayedEvent,
  type MigratedTimer,
  migrateTimers,
} from '../versions/fit-timers.ts';
import { fitInput, migratedTimerEvent, migrateValues } from '../versions/fit-values.ts';
import {
  convertsContext,
  convertsEvent,
  leafPathsOf,
  type Migration,
  migrationsFrom,
  shapesFrom,
  type Versions,
  withChosenStates,
} from '../versions/migration.ts';
import { declarationOf, listsOtherFields, logicKeyOf } from '../versions/outline.ts';
import { addChild, explained, hasNewAlways } from './gained.ts';
import type { RestoreResult, StoredValue } from './result.ts';
import { finishedStatesOf, finishState } from './settle.ts';
import { type DecodedTimer, RestoredTimers } from './timers.ts';

/**
 * Migrates a stored actor, checks that it fits the machine, and creates it.
 * Nothing runs before `start`, and the record is not changed. `dropped` is what its earlier migrations have dropped.
 * @throws SynodError `SNAPSHOT_MISMATCH`.
 */
export function restoreActor(
  name: string,
  machine: AnyStateMachine,
  record: ActorRecord,
  versions: Versions,
  host: ActorHost,
  dropped: readonly DroppedFields[] = [],
): RestoreResult {
  try {
    return withWallClock(host.wallClock, () => new Restoration(name, machine, record, versions, host, dropped));
  } catch (error) {
    throw snapshotMismatchError(name, describeError(error), error);
  }
}

/** The timers and invokes to set up for a stored actor once it has been created. */
interface RestorePlan {
  /** The actor's path in the record. */
  readonly path: ActorIdPath;
  /** Identifies the dropped fields of its context. */
  readonly owner: string;
  readonly children: [child: MigratedChild, plan: RestorePlan][];
  readonly migrations: readonly Migration[];
  readonly timers: readonly MigratedTimer[];
  readonly delays: readonly DelayedTransition[];
  readonly invokes: readonly ActiveInvoke[];
  /** The parallel states that its migrations have finished. */
  readonly finished?: readonly MachineStateNode[];
  readonly shapes?: SnapshotToRestore['shapes'];
}

/** Identifies a stored actor. */
interface ActorPlace extends Pick<RestorePlan, 'path' | 'owner'> {
  /** Names it for people. */
  readonly name: string;
  /** Its key in the record's `outlines`. */
  readonly logicKey: string;
}

const NONE: readonly never[] = [];

const keyOf = (path: ActorIdPath): string => (path.length === 0 ? '' : path.join('\0'));

class Restoration implements RestoreResult {
  readonly actor: HostedActor;
  readonly added: string[] = [];
  readonly values: StoredValue[] = [];
  readonly migrations: (readonly Migration[])[] = [];
  readonly unhandled: string[] = [];
  readonly notNumbers: string[] = [];
  readonly unjudged: string[] = [];
  readonly timerDoubts: readonly string[];
  readonly skippedSchedules: string[] = [];
  readonly unstarted: string[] = [];
  readonly schemaDoubts: string[] = [];
  readonly contexts: ContextConverter | undefined;
  readonly timers: RestoredTimers['all'];
  readonly gainedStarts: ReadonlyMap<string, number>;
  readonly migrationsAt = (path: ActorIdPath) => this.#actors.get(keyOf(path))?.plan.migrations ?? [];
  readonly #record: ActorRecord;
  readonly #decoder = new StorageDecoder(true);
  readonly #actors = new Map<string, { readonly actor: TreeActor; readonly plan: RestorePlan }>();
  readonly #timers: RestoredTimers;
  /** For each actor of a migrated record, a function that decodes a field so that it shares nothing. */
  readonly #copiers = new Map<string, (field: string) => unknown>();
  readonly #links = new RestoredLinks((path) => this.actorAt(path));
  readonly #isMigrated: boolean;
  readonly #from: number;
  readonly #plain: ActorRecord['plain'];
  /** Describes the first value that needs a migration. */
  #unconverted: string | undefined;
  /** The record must forget a removed field, or a later new one would look like its new name. */
  #hasOtherFields = false;

  constructor(
    name: string,
    machine: AnyStateMachine,
    record: ActorRecord,
    versions: Versions,
    host: ActorHost,
    dropped: readonly DroppedFields[],
  ) {
    const from = record.machineVersion ?? 1;
    const to = versions.version ?? 1;
    if (record.version !== RECORD_VERSION)
      throw new Error(`its format has version ${record.version}, and this release reads version ${RECORD_VERSION}`);
    if (from > to) throw new Error(`it was stored by version ${from} of the machine, and this is version ${to}`);
    this.#isMigrated = from < to;
    this.#record = record;
    this.#from = from;
    this.#plain = record.plain;
    if (from < to) this.contexts = new ContextConverter(dropped, from, host.wallTime());
    this.#timers = new RestoredTimers(record, this.#decoder, host.wallTime(), from < to);
    this.timerDoubts = this.#timers.doubts;
    this.timers = this.#timers.all;
    this.gainedStarts = this.#timers.gainedStarts;
    const traits = traitsByKey(record.traits);
    const snapshot = this.#decode(record.snapshot, [], traits?.get('snapshot'));
    const isPlain = record.plain !== undefined;
    const isOld = isPlain || record.machineVersion === undefined;
    const migrations = migrationsFrom(from, versions);
    const shapes = shapesFrom(from, versions);
    const hasOwnShape = record.shape !== undefined && record.shape === shapes?.[0]?.id;
    const plan = this.#fit(
      { machine, snapshot, migrations, shapes, hasOwnShape, isOld, isPlain, isMigrated: from < to },
      { path: [], owner: '', name: 'the machine', logicKey: '' },
    );
    this.actor = new HostedActor(machine, name, { snapshot, unnamed: record.unnamed }, host);
    this.#collect(this.actor.root, plan, snapshot);
    if (this.#decoder.hasLinks || from < to)
      for (const { actor } of this.#actors.values()) this.#links.linkSnapshot(actor);
    if (from < to) for (const { actor, plan } of this.#actors.values()) this.#fitSchema(actor, plan);
    for (const each of this.#actors.values()) this.#complete(each.actor, each.plan);
    if (this.#unconverted) throw new UnconvertedError(this.#unconverted);
  }

  actorAt(path: ActorIdPath): TreeActor | undefined {
    return this.#actors.get(keyOf(path))?.actor;
  }

  start(): StepTransaction {
    return this.actor.transact((step) => {
      const hasChanged = this.added.length > 0 || this.#hasOtherFields || this.#timers.hasMoved;
      step.isDirty = this.#isMigrated || !!this.#plain || hasChanged;
      this.#timers.arm(this.actor.scheduler, this);
      this.actor.startRestored();
      for (const { actor, plan } of this.#isMigrated ? [...this.#actors.values()].reverse() : NONE)
        for (const state of plan.finished ?? []) finishState(actor, state, step);
      // Sending `INIT` triggers only `always` transitions.
      for (const { actor } of this.#actors.values()) if (hasNewAlways(actor, this.#isMigrated)) actor.send(INIT);
    });
  }

  #addFields(fields: readonly string[]): void {
    for (const field of fields) this.added.push(`the context field "${field}"`);
  }

  #fitSchema({ _snapshot: snapshot, _parent }: TreeActor, plan: RestorePlan): void {
    if (!isMachineSnapshot(snapshot) || (snapshot.status !== 'active' && _parent)) return;
    const stored = () => this.#links.linked(this.#copiers.get(keyOf(plan.path))?.('context'));
    const declared = plan.shapes ?? [declarationOf(snapshot.machine)];
    const defaults = Object.assign({}, ...declared.map((each) => each?.defaults).reverse());
    const { added = [], doubt } = fitSchema(snapshot, stored, defaults);
    this.#addFields(added);
    if (doubt) this.schemaDoubts.push(doubt);
  }

  #decode(stored: SnapshotRecord, path: ActorIdPath, traits: ValueTraits | undefined): SnapshotRecord {
    const parts = traitsByKey(traits);
    if (this.#isMigrated)
      this.#copiers.set(keyOf(path), (field) =>
        new StorageDecoder(true).value(stored[field as never], path, parts?.get(field)),
      );
    if (!hasKeys(stored.children)) return this.#decoder.value(stored, path, traits) as SnapshotRecord;
    const snapshot = this.#decoder.value({ ...stored, children: {} }, path, traits) as SnapshotRecord;
    const children = traitsByKey(parts?.get('children'));
    for (const [key, { snapshot: own, ...names }] of Object.entries(stored.children)) {
      const id = unescapeText(key);
      const inner = traitsByKey(children?.get(key))?.get('snapshot');
      const child = this.#decoder.value(names, path) as ChildRecord;
      snapshot.children[id] = { ...child, snapshot: this.#decode(own, [...path, id], inner) };
    }
    return snapshot;
  }

  /** Converts the input and the output of an actor. Returns a function that converts its context. */
  #convert(snapshot: SnapshotRecord, migrations: readonly Migration[], { path, owner, name }: ActorPlace) {
    const { contexts } = this;
    const copyOf = this.#copiers.get(keyOf(path));
    if (!copyOf || !contexts) return (context: unknown) => context;
    this.migrations.push(migrations);
    for (const field of migrateValues(snapshot, migrations, copyOf))
      this.values.push({ name: `the ${field} of ${name}`, migrations, source: field });
    // A migration may change its context in place. An object of several actors would then be migrated once for each.
    const needsCopy = path.length > 0 && migrations.some(convertsContext);
    return (context: unknown, prepare: Prepare) =>
      contexts.convert(needsCopy ? copyOf('context') : context, migrations, owner, name, prepare);
  }

  /** A copy of a stored context after `some` migrations. */
  #contextAfter(some: readonly Migration[], { path, owner, shapes }: Pick<RestorePlan, 'path' | 'owner' | 'shapes'>) {
    const prepare = withDefaultsOf(shapes);
    const stored = this.#copiers.get(keyOf(path))?.('context');
    return prepare(some.length, this.contexts?.preview(stored, some, owner, prepare));
  }

  /** Migrates a stored snapshot and its children's snapshots in place, so that they can be restored. */
  #fit(given: SnapshotToRestore, place: ActorPlace): RestorePlan {
    const { machine, snapshot, shapes } = given;
    const { path, owner, logicKey } = place;
    const current = currentPartsOf(given, this.#record, logicKey, this.#timers.storedOf(path));
    if (current) {
      snapshot.value = current.value;
      migrateHistory(given);
      const { children, invokes } = this.#fitChildren(given, current.active, place);
      return { path, owner, children, migrations: NONE, timers: current.timers, delays: NONE, invokes, shapes };
    }
    const migrations = given.migrations.map((each, at, all) =>
      withChosenStates(each, () => this.#contextAfter(all.slice(0, at), { path, owner, shapes })),
    );
    const fitting = { ...given, migrations };
    const convert = this.#convert(snapshot, migrations, place);
    const leaves = this.#isMigrated ? leafPathsOf(snapshot.value) : [];
    const active = migrateStateValue(fitting);
    migrateHistory(fitting);
    const { added, notNumber } = fitContext(fitting, this.#record, logicKey, convert);
    this.#addFields(added);
    this.#hasOtherFields ||= !shapes && listsOtherFields(this.#record, logicKey, machine);
    if (notNumber) this.notNumbers.push(notNumber);
    const { children, invokes } = this.#fitChildren(fitting, active, place);
    const { kept: timers, missing: delays, doubtful } = migrateTimers(fitting, active, this.#timers.storedOf(path));
    if (doubtful && snapshot.status === 'active') this.#unconverted ??= describeDoubtful(doubtful);
    if (snapshot.ended) delete snapshot.ended;
    const finished = finishedStatesOf(fitting, leaves, active);
    return { path, owner, children, migrations, timers, delays, invokes, finished, shapes };
  }

  #fitChildren(fitting: SnapshotToRestore, active: readonly MachineStateNode[], place: ActorPlace) {
    const { snapshot } = fitting;
    const children: RestorePlan['children'] = [];
    if (!hasKeys(snapshot.children) && active.every(({ invoke }) => invoke.length === 0))
      return { children, invokes: NONE };
    const { kept, missing: invokes } = migrateChildren(fitting, active);
    snapshot.children = {};
    for (const child of kept) {
      snapshot.children[child.id] = child.record;
      const fit = () => this.#fitChild(child, fitting, place);
      children.push([child, explained(`its actor "${child.storedId}" does not fit`, fit)]);
    }
    return { children, invokes };
  }

  #fitChild(child: MigratedChild, parent: SnapshotToRestore, outer: ActorPlace): RestorePlan {
    const { storedId, record, logic, migrations, sources } = child;
    const path = [...outer.path, storedId];
    const { snapshot, src, owner = `${this.#from} ${JSON.stringify(path)}` } = record;
    const place = { path, owner, name: `"${src}"`, logicKey: logicKeyOf(outer.logicKey, child.storedSrc) };
    if (isMachine(logic)) {
      const shapes = parent.shapes && shapesOfChild(parent, logic, [...sources, src]);
      return this.#fit({ ...parent, machine: logic, snapshot, migrations, shapes, parent }, place);
    }
    const convert = this.#convert(snapshot, migrations, place);
    if (snapshot.context !== undefined)
      snapshot.context = convert(snapshot.context, (_, context) => context) as SnapshotRecord['context'];
    const timers = this.#timers.storedOf(path).map((timer) => ({ timer }));
    return { path, owner, children: [], migrations, timers, delays: [], invokes: [] };
  }

  #collect(actor: TreeActor, plan: RestorePlan, stored: SnapshotRecord): void {
    const { status, error, children } = actor._snapshot as AnyMachineSnapshot;
    if (status === 'error' && stored.status !== 'error') throw error;
    this.#actors.set(keyOf(plan.path), { actor, plan });
    for (const [{ id: key }, inner] of plan.children) {
      const child = children[key] as TreeActor;
      const { snapshot, id, unlisted, owner } = stored.children[key] as ChildRecord;
      this.#collect(child, inner, snapshot);
      if (owner || this.contexts?.owners.has(inner.owner)) child.options.owner = inner.owner;
      if (id !== undefined) child.id = child._actorScope.id = id;
      if (!unlisted) continue;
      delete children[key];
      if (status === 'active') actor.defer(() => child.start());
    }
  }

  /** Adds the timers of an actor, and the invokes that the record lacks. */
  #complete(source: TreeActor, own: RestorePlan): void {
    const { path, children, migrations, timers, delays, invokes } = own;
    const contextAfter = (some: readonly Migration[]) => this.#links.linked(this.#contextAfter(some, own));
    for (const [child] of this.#isMigrated ? children : [])
      if (!fitInput(source, child, migrations, contextAfter)) this.unjudged.push(child.storedId);
    for (const migrated of timers) {
      const timer = migrated.timer as DecodedTimer;
      const { actor: target, plan } = this.#actors.get(keyOf(timer.target)) ?? {};
      if (!target || !plan) continue;
      const { copyOfEvent } = timer;
      const isConverted = convertsEvent(timer.event, plan.migrations);
      const event = this.#links.linked(
        isConverted ? migratedTimerEvent(copyOfEvent(), plan.migrations) : timer.event,
      ) as EventObject;
      // A conversion that keeps the type says that the event may go unhandled.
      if (!(isConverted && event.type === timer.event.type) && ignoresDelayedEvent(target, event)) {
        if (timer.isHandled) this.#unconverted ??= describeUnhandled(timer.event.type);
        else this.unhandled.push(timer.event.type);
      }
      if (this.#isMigrated && Object.keys(event).length > 1)
        this.values.push({ name: `the delayed event ${event.type}`, migrations: plan.migrations, source: copyOfEvent });
      this.#timers.keep(source, target, event, migrated);
    }
    if (source._snapshot.status !== 'active') return;
    if (this.#isMigrated) this.skippedSchedules.push(...this.#timers.skippedOf(source, path, migrations));
    for (const delay of delays) this.#addTimer(source, delay);
    for (const invoke of invokes) this.#addInvoke(source, invoke);
  }

  #addTimer(source: TreeActor, delay: DelayedTransition): void {
    if (this.#plain) {
      const obstacle = this.#timers.adopt(source, delay, this.#plain.enteredAt);
      if (obstacle) this.unstarted.push(obstacle);
    } else if (this.#timers.add(source, delay)) {
      this.added.push(`the delay ${delay.delay} of ${stateLabelOf(delay.source)}`);
    }
  }

  #addInvoke(source: TreeActor, invoke: ActiveInvoke): void {
    const what = `the invoke "${invoke.definition.id}" of ${stateLabelOf(invoke.state)}`;
    // It may have run before, and plain XState would not start it either.
    if (this.#plain && !this.#isMigrated) {
      this.unstarted.push(`${what} is not started, because the snapshot has no child for it`);
      return;
    }
    explained(`${what} cannot start`, () => addChild(source, invoke));
    this.added.push(what);
  }
}
