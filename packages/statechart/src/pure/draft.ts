import type { AnyStateMachine, EventObject, Snapshot } from 'xstate';
import { pathOf } from '../actors/stand-ins.ts';
import { assert } from '../base/assert.ts';
import { SynodError } from '../base/errors.ts';
import { logicKindOf } from '../chart/logic.ts';
import { markPunctual } from '../time/due-time.ts';
import { followDeadline, type WaitingDeadline } from '../time/waiting-deadline.ts';
import { delayInvalidError, systemIdTakenError } from './failures.ts';
import {
  type ActorTreeState,
  isRunning,
  type PureActorRef,
  type PureActorState,
  type PureTimer,
} from './open-world.ts';
import { withFirstTimerFired, withoutTimersOf, withTimeElapsed, withTimerAdded, withTimerCancelled } from './timers.ts';

const WAITING: Snapshot<unknown> = { status: 'active', output: undefined, error: undefined };
const STOPPED: Snapshot<unknown> = { status: 'stopped', output: undefined, error: undefined };

/** A timer that a machine sets. */
interface TimerRequest {
  readonly target: PureActorRef;
  readonly event: EventObject;
  readonly delay: number;
  /** Undefined if the chart gives the timer no id. */
  readonly id: string | undefined;
  readonly waiting: WaitingDeadline | undefined;
}

/** A copy-on-write draft of the actors and timers during a step. */
export class ActorTreeDraft {
  readonly #before: ActorTreeState;
  #actors: ActorTreeState['actors'];
  #systemIds: ActorTreeState['systemIds'];
  #timers: readonly PureTimer[];
  #unnamed: ActorTreeState['unnamed'];
  #now: number;
  #removed: ActorTreeState['removed'];

  constructor(before: ActorTreeState) {
    this.#before = before;
    this.#actors = before.actors;
    this.#systemIds = before.systemIds;
    this.#timers = before.timers;
    this.#unnamed = before.unnamed;
    this.#now = before.now;
    this.#removed = before.removed;
  }

  /** Returns the resulting state, or the original object if nothing changed. */
  finish(drawn: number): ActorTreeState {
    const before = this.#before;
    const isSame =
      this.#actors === before.actors &&
      this.#timers === before.timers &&
      this.#systemIds === before.systemIds &&
      this.#unnamed === before.unnamed &&
      this.#now === before.now &&
      drawn === before.drawn;
    if (isSame) return before;
    return {
      actors: this.#actors,
      timers: this.#timers,
      systemIds: this.#systemIds,
      unnamed: this.#unnamed,
      now: this.#now,
      drawn,
      removed: this.#removed,
    };
  }

  get #ownActors(): Map<PureActorRef, PureActorState> {
    if (this.#actors === this.#before.actors) this.#actors = new Map(this.#actors);
    return this.#actors as Map<PureActorRef, PureActorState>;
  }

  get #ownSystemIds(): Map<string, PureActorRef> {
    if (this.#systemIds === this.#before.systemIds) this.#systemIds = new Map(this.#systemIds);
    return this.#systemIds as Map<string, PureActorRef>;
  }

  // --- Actors --------------------------------------------------------------------------------------------------------

  get root(): PureActorState {
    const [root] = this.#actors.values();
    assert(root, 'a world has a machine');
    return root;
  }

  get(ref: PureActorRef): PureActorState | undefined {
    return this.#actors.get(ref);
  }

  /** Returns an actor's snapshot. Without `removed`, a removed actor has only the status `stopped`. */
  snapshotOf(ref: PureActorRef): PureActorState['snapshot'] {
    return this.#actors.get(ref)?.snapshot ?? this.#removed?.get(ref) ?? STOPPED;
  }

  running(path: string, nth?: number): PureActorState {
    let count = 0;
    for (const actor of this.#actors.values()) {
      if (actor.path !== path) continue;
      const isActive = actor.started && actor.snapshot.status === 'active';
      if (nth === undefined ? isRunning(this.#actors, actor) : isActive && count++ === nth) return actor;
    }
    throw new SynodError(
      'ACTOR_NOT_RUNNING',
      `No actor "${path}" is running; use the path of a running actor, relative to the machine.`,
    );
  }

  /** Adds a new actor, which has no initial snapshot yet. */
  add(ref: PureActorRef): PureActorState {
    const { input } = ref.options;
    const src = typeof ref.src === 'string' ? ref.src : ((ref.src as { id?: string } | undefined)?.id ?? ref.id);
    const fixed = { ref, path: pathOf(ref), kind: logicKindOf(ref.logic), src, input };
    const actor = { started: false, snapshot: WAITING, ...fixed };
    this.#ownActors.set(ref, actor);
    return actor;
  }

  set(ref: PureActorRef, change: Partial<Pick<PureActorState, 'snapshot' | 'started'>>): void {
    const actor = this.#actors.get(ref);
    if (!actor) return;
    const { snapshot = actor.snapshot, started = actor.started } = change;
    if (snapshot !== actor.snapshot || started !== actor.started)
      this.#ownActors.set(ref, {
        ref,
        path: actor.path,
        kind: actor.kind,
        src: actor.src,
        input: actor.input,
        started,
        snapshot,
      });
  }

  /** Removes an actor and its descendants, and returns them. */
  remove(ref: PureActorRef): readonly PureActorRef[] {
    this.cancelAll(ref);
    this.unregister(ref);
    if (this.#removed) {
      const last = this.snapshotOf(ref);
      const stopped = last.status === 'active' ? ({ ...last, status: 'stopped' } as PureActorState['snapshot']) : last;
      this.#removed = new Map(this.#removed).set(ref, stopped);
    }
    this.#ownActors.delete(ref);
    const children = [...this.#actors.keys()].filter((child) => child._parent === ref);
    return [ref, ...children.flatMap((child) => this.remove(child))];
  }

  // --- Names ---------------------------------------------------------------------------------------------------------

  /** Returns the next number for an unnamed actor or timer of this kind. */
  count(kind: string): number {
    const count = (this.#unnamed.get(kind) ?? 0) + 1;
    this.#unnamed = new Map([...this.#unnamed, [kind, count]]);
    return count;
  }

  get systemIds(): ReadonlyMap<string, PureActorRef> {
    return this.#systemIds;
  }

  register(id: string, ref: PureActorRef): void {
    const holder = this.#systemIds.get(id);
    if (holder && holder !== ref) throw systemIdTakenError(id, pathOf(holder), pathOf(ref));
    this.#ownSystemIds.set(id, ref);
  }

  unregister(ref: PureActorRef): void {
    for (const [id, holder] of this.#systemIds) if (holder === ref) this.#ownSystemIds.delete(id);
  }

  // --- Time ----------------------------------------------------------------------------------------------------------

  /** The time in milliseconds since the machine's start. */
  get now(): number {
    return this.#now;
  }

  arm(source: PureActorRef, { target, event, delay, id, waiting }: TimerRequest): void {
    const name = id ?? `${event.type}#${this.count(`${pathOf(source)}>${event.type}`)}`;
    if (!Number.isFinite(delay)) throw delayInvalidError((source.logic as AnyStateMachine).id, name, delay);
    const timer = { source, target, id: name, isNamed: id !== undefined, event, dueMs: Math.max(0, delay) };
    this.#timers = withTimerAdded(this.#timers, { current: true, token: timer, waiting, ...timer });
  }

  /** Moves the deadlines of an actor whose time its last step has changed. */
  moveDeadlines(source: PureActorRef): void {
    for (const timer of this.#timers) {
      if (!timer.waiting || timer.source !== source || !timer.current) continue;
      const [waiting, time] = followDeadline(timer.waiting, this.snapshotOf(source).context);
      if (waiting === timer.waiting) continue;
      if (time === undefined) {
        this.#timers = this.#timers.map((each) => (each === timer ? { ...timer, waiting } : each));
        continue;
      }
      const dueMs = Math.max(0, time - Date.now());
      if (dueMs === Infinity) throw delayInvalidError((source.logic as AnyStateMachine).id, timer.id, dueMs);
      const others = this.#timers.filter((each) => each !== timer);
      this.#timers = withTimerAdded(others, { ...timer, dueMs, token: {}, waiting });
    }
  }

  cancel(source: PureActorRef, id: string): void {
    this.#timers = withTimerCancelled(this.#timers, source, id);
  }

  cancelAll(source: PureActorRef): void {
    this.#timers = withoutTimersOf(this.#timers, source);
  }

  /** Removes and returns a timer, without advancing time. */
  fire(index: number): PureTimer {
    const timer = this.#timers[index];
    assert(timer, `timer ${index} is set`);
    this.#timers = withFirstTimerFired([timer, ...this.#timers.toSpliced(index, 1)]);
    markPunctual(timer.event);
    return timer;
  }

  /** Advances time to the next timer, but by at most `ms`. Removes and returns that timer if it is due. */
  pass(ms: number): { readonly passedMs: number; readonly timer?: PureTimer } {
    const next = this.#timers[0];
    const isDue = next !== undefined && next.dueMs <= ms;
    const passedMs = isDue ? next.dueMs : ms;
    const timers = withTimeElapsed(this.#timers, passedMs);
    this.#now += passedMs;
    this.#timers = isDue ? withFirstTimerFired(timers) : timers;
    return isDue ? { passedMs, timer: next } : { passedMs };
  }

  /** Advances the clock, while the timers stand still. */
  suspend(ms: number): void {
    this.#now += ms;
  }
}
