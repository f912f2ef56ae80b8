import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { ActorStandIn } from '../actor.ts';
import { describeError } from '../errors.ts';
import { isMachine } from '../open/functions.ts';
import { spawnChild } from '../xstate.ts';
import type { ActorHost } from './actor-host.ts';
import { resolveLinks, StorageDecoder } from './decoder.ts';
import { type ActiveInvoke, migrateChildren } from './fit-children.ts';
import {
  migrateContext,
  migrateHistory,
  migrateStateValue,
  type SnapshotToRestore,
  stateLabelOf,
} from './fit-states.ts';
import { type DelayedTransition, type MigratedTimer, migrateTimers } from './fit-timers.ts';
import { HostedActor } from './hosted-actor.ts';
import { type InternalActor, isMachineSnapshot } from './internals.ts';
import { migrationsFrom, type Versions } from './migration.ts';
import {
  type ActorIdPath,
  type ActorRecord,
  type ChildRecord,
  RECORD_VERSION,
  type SnapshotRecord,
  snapshotMismatchError,
  type TimerRecord,
} from './record.ts';
import type { HostedTimer } from './scheduler.ts';
import type { ActorLink } from './storable.ts';
import { traitsByKey, type ValueTraits } from './traits.ts';
import type { StepTransaction } from './transaction.ts';

export interface RestoreResult {
  readonly actor: HostedActor;
  /** The timers, invokes and context fields that the restore has added, such as `the context field "discount"`. */
  readonly added: readonly string[];
  /** Finds an actor by its path in the record, even if a migration has renamed it. */
  actorAt(path: ActorIdPath): InternalActor | undefined;
  /** Sets the timers, and takes the first step. */
  start(): StepTransaction;
}

/**
 * Migrates a stored actor, checks that it fits the machine, and creates it. Nothing runs before `start`, and the record is not changed.
 * @throws SynodError `SNAPSHOT_MISMATCH`.
 */
export function restoreActor(
  name: string,
  machine: AnyStateMachine,
  record: ActorRecord,
  versions: Versions,
  host: ActorHost,
): RestoreResult {
  try {
    return new Restoration(name, machine, record, versions, host);
  } catch (error) {
    throw snapshotMismatchError(name, describeError(error), error);
  }
}

/** The timers and invokes to set up for a stored actor once XState has created it. */
interface RestorePlan {
  /** The actor's path in the record. */
  readonly path: ActorIdPath;
  readonly children: [id: string, plan: RestorePlan][];
  readonly timers: readonly MigratedTimer[];
  readonly delays: readonly DelayedTransition[];
  readonly invokes: readonly ActiveInvoke[];
}

const keyOf = (path: ActorIdPath): string => path.join('\0');

const INIT: EventObject = { type: 'xstate.init' };

/** A placeholder for the event that entered a state, which is not stored. */
const UNKNOWN_EVENT = new Proxy(INIT, {
  get(event, field) {
    if (field in event || typeof field === 'symbol') return event[field as 'type'];
    throw new Error(`it reads event.${field}, but the event that entered the state is not stored`);
  },
});

class Restoration implements RestoreResult {
  readonly actor: HostedActor;
  readonly added: string[] = [];
  readonly #decoder = new StorageDecoder();
  readonly #stored = new Map<string, TimerRecord[]>();
  readonly #actors = new Map<string, { readonly actor: InternalActor; readonly plan: RestorePlan }>();
  readonly #timers: (HostedTimer & { order: number })[] = [];
  /** For each child machine, a function that decodes a context which shares nothing with other actors. */
  readonly #ownContexts = new Map<string, () => unknown>();
  readonly #ended = new Map<ActorLink, EndedActor>();
  readonly #isMigrated: boolean;
  readonly #now: number;

  constructor(name: string, machine: AnyStateMachine, record: ActorRecord, versions: Versions, host: ActorHost) {
    const [from, to] = [record.machineVersion ?? 1, versions.version ?? 1];
    if (record.version !== RECORD_VERSION)
      throw new Error(`its format has version ${record.version}, and this release reads version ${RECORD_VERSION}`);
    if (from > to) throw new Error(`it was stored by version ${from} of the machine, and this is version ${to}`);
    this.#isMigrated = from < to;
    this.#now = host.wallTime();
    const traits = traitsByKey(record.traits);
    const timerTraits = traitsByKey(traits?.get('timers'));
    record.timers.forEach((timer, order) => {
      const own = this.#stored.get(keyOf(timer.source)) ?? [];
      const event = this.#decoder.value(timer.event, timer.source, traitsByKey(timerTraits?.get(order))?.get('event'));
      own.push(Object.assign({ order }, timer, { event }));
      this.#stored.set(keyOf(timer.source), own);
    });
    const snapshot = this.#decode(record.snapshot, [], traits?.get('snapshot'));
    const isOld = record.machineVersion === undefined;
    const plan = this.#fit(
      { machine, snapshot, migrations: migrationsFrom(from, versions), isOld, isMigrated: from < to },
      [],
    );
    this.actor = new HostedActor(machine, name, { snapshot, unnamed: record.unnamed }, host);
    this.#collect(this.actor.root, plan, snapshot);
    if (this.#decoder.hasLinks) for (const { actor } of this.#actors.values()) this.#link(actor);
    for (const each of this.#actors.values()) this.#complete(each.actor, each.plan);
  }

  actorAt(path: ActorIdPath): InternalActor | undefined {
    return this.#actors.get(keyOf(path))?.actor;
  }

  start(): StepTransaction {
    const { scheduler } = this.actor;
    return this.actor.transact((step) => {
      step.isDirty = this.#isMigrated || this.added.length > 0;
      // Cap the remaining time at the original delay, in case the clock was set back.
      for (const timer of this.#timers.sort((a, b) => a.dueAt - b.dueAt || a.order - b.order))
        scheduler.arm(timer, Math.min(timer.delayMs, Math.max(0, timer.dueAt - this.#now)));
      this.actor.startRestored();
      // Sending `INIT` triggers only `always` transitions.
      for (const { actor } of this.#actors.values()) if (this.#hasNewAlways(actor)) actor.send(INIT);
    });
  }

  #hasNewAlways({ _snapshot: snapshot }: InternalActor): boolean {
    if (!isMachineSnapshot(snapshot)) return false;
    const { _nodes: active } = snapshot;
    return active.some(({ always }) =>
      always?.some(({ guard, target }) => (!guard || this.#isMigrated) && target?.some((to) => !active.includes(to))),
    );
  }

  #decode(stored: SnapshotRecord, path: ActorIdPath, traits: ValueTraits | undefined): SnapshotRecord {
    if (!stored.children) return this.#decoder.value(stored, path, traits) as SnapshotRecord;
    const snapshot = this.#decoder.value({ ...stored, children: {} }, path, traits) as SnapshotRecord;
    const parts = traitsByKey(traits);
    const children = traitsByKey(parts?.get('children'));
    if (parts && path.length > 0)
      this.#ownContexts.set(keyOf(path), () => new StorageDecoder().value(stored.context, path, parts.get('context')));
    for (const [id, child] of Object.entries(stored.children)) {
      const inner = traitsByKey(children?.get(id))?.get('snapshot');
      snapshot.children[id] = { ...child, snapshot: this.#decode(child.snapshot, [...path, id], inner) };
    }
    return snapshot;
  }

  /** Migrates a stored snapshot and its children's snapshots in place, so that XState can restore them. */
  #fit(fitting: SnapshotToRestore, path: ActorIdPath): RestorePlan {
    const { snapshot } = fitting;
    // A migration may change its context in place. An object of several actors would then be migrated once for each.
    const ownContext = fitting.migrations.some(({ context }) => context) && this.#ownContexts.get(keyOf(path));
    if (ownContext) snapshot.context = ownContext() as SnapshotRecord['context'];
    const active = migrateStateValue(fitting);
    migrateHistory(fitting);
    for (const field of migrateContext(fitting)) this.added.push(`the context field "${field}"`);
    const { kept, missing: invokes } = migrateChildren(fitting, active);
    const { kept: timers, missing: delays } = migrateTimers(fitting, active, this.#stored.get(keyOf(path)) ?? []);
    const children: RestorePlan['children'] = [];
    snapshot.children = {};
    if (snapshot.ended) delete snapshot.ended;
    for (const { storedId, id, record, logic, migrations } of kept) {
      snapshot.children[id] = record;
      const inner = [...path, storedId];
      const fit = (): RestorePlan => {
        if (isMachine(logic))
          return this.#fit({ ...fitting, machine: logic, snapshot: record.snapshot, migrations }, inner);
        const own = (this.#stored.get(keyOf(inner)) ?? []).map((timer) => ({ timer }));
        return { path: inner, children: [], timers: own, delays: [], invokes: [] };
      };
      children.push([id, explained(`its actor "${storedId}" does not fit`, fit)]);
    }
    return { path, children, timers, delays, invokes };
  }

  #collect(actor: InternalActor, plan: RestorePlan, stored: SnapshotRecord): void {
    const { status, error, children } = actor._snapshot as AnyMachineSnapshot;
    if (status === 'error' && stored.status !== 'error') throw error;
    this.#actors.set(keyOf(plan.path), { actor, plan });
    for (const [key, inner] of plan.children) {
      const [child, { snapshot, id, unlisted }] = [children[key] as InternalActor, stored.children[key] as ChildRecord];
      this.#collect(child, inner, snapshot);
      if (id !== undefined) child.id = child._actorScope.id = id;
      if (!unlisted) continue;
      delete children[key];
      if (status === 'active') actor._actorScope.defer(() => child.start());
    }
  }

  #link({ _snapshot: snapshot }: InternalActor): void {
    const fields = snapshot as Record<string, unknown>;
    for (const field of isMachineSnapshot(snapshot) ? ['context', 'output', 'error'] : Object.keys(fields))
      fields[field] = resolveLinks(fields[field], (link) => this.#resolve(link));
  }

  #resolve(link: ActorLink): unknown {
    const { path, status } = link;
    const running = status ? undefined : this.#actors.get(keyOf(path))?.actor;
    if (running) return running;
    const parent = this.#resolve({ path: path.slice(0, -1), status: undefined });
    const ended = this.#ended.get(link) ?? new EndedActor(path.at(-1) as string, status ?? 'stopped', parent);
    this.#ended.set(link, ended);
    return ended;
  }

  /** Adds the timers of an actor, and the invokes that the record lacks. */
  #complete(source: InternalActor, { timers, delays, invokes }: RestorePlan): void {
    for (const { timer, delay } of timers) {
      const target = this.#actors.get(keyOf(timer.target))?.actor;
      if (!target) continue;
      const { id, replaced: isReplaced = false, order } = timer as TimerRecord & { order: number };
      const event = resolveLinks(timer.event, (link) => this.#resolve(link)) as EventObject;
      const delayMs = delay ? lengthOf(source, delay) : timer.delayMs;
      const startedAt = Number.isFinite(timer.dueAt) ? timer.dueAt - timer.delayMs : this.#now;
      const dueAt = delay ? startedAt + delayMs : timer.dueAt;
      this.#timers.push({ source, target, event, id, delayMs, dueAt, isReplaced, order });
    }
    if (source._snapshot.status !== 'active') return;
    for (const delay of delays) {
      const [id, delayMs] = [delay.eventType, lengthOf(source, delay)];
      const [event, dueAt, order] = [{ type: id }, this.#now + delayMs, Number.MAX_SAFE_INTEGER];
      this.#timers.push({ source, target: source, event, id, delayMs, dueAt, isReplaced: false, order });
      this.added.push(`the delay ${delay.delay} of ${stateLabelOf(delay.source)}`);
    }
    for (const invoke of invokes) {
      const what = `the invoke "${invoke.definition.id}" of ${stateLabelOf(invoke.state)}`;
      explained(`${what} cannot start`, () => addChild(source, invoke));
      this.added.push(what);
    }
  }
}

function explained<T>(what: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${what}: ${describeError(cause)}`, { cause });
  }
}

const argumentsOf = (self: InternalActor) => ({
  context: (self._snapshot as AnyMachineSnapshot).context,
  event: UNKNOWN_EVENT,
  self,
  system: self.system,
});

/** The length of a delay in milliseconds. */
function lengthOf(actor: InternalActor, { delay, source }: DelayedTransition): number {
  const { machine } = actor._snapshot as AnyMachineSnapshot;
  const given: unknown = typeof delay === 'string' ? machine.implementations.delays[delay] : delay;
  const compute = () => (typeof given === 'function' ? given(argumentsOf(actor)) : given);
  return Math.max(0, explained(`the delay ${delay} of ${stateLabelOf(source)} cannot start`, compute) || 0);
}

/** Creates the child as XState does when it enters the state. The child starts with its parent. */
function addChild(parent: InternalActor, { definition }: ActiveInvoke): void {
  const action = spawnChild(definition.src as never, { ...definition, syncSnapshot: !!definition.onSnapshot } as never);
  const { resolve } = action as unknown as { resolve(...args: unknown[]): [AnyMachineSnapshot] };
  const [snapshot] = resolve(parent._actorScope, parent._snapshot, argumentsOf(parent), undefined, action);
  const child = snapshot.children[definition.id] as InternalActor | undefined;
  if (!child) throw new Error(`the machine has no logic "${definition.src}"`);
  parent._snapshot = snapshot;
  // XState does not start a child that is immediately done or failed, but its parent must still be notified.
  if (child._snapshot.status !== 'active') parent._actorScope.defer(() => child.start());
}

/** A placeholder for an actor that had ended when a reference to it was stored. It ignores events. */
class EndedActor extends ActorStandIn {
  readonly _parent: unknown;
  readonly _snapshot: object;

  constructor(id: string, status: string, parent: unknown) {
    super(id);
    this._parent = parent;
    this._snapshot = { status, output: undefined, error: undefined };
  }

  override getSnapshot(): object {
    return this._snapshot;
  }

  _stop(): void {}
}
