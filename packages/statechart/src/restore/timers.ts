import type { AnyStateMachine, EventObject } from 'xstate';
import { describeError, unlessThrown } from '../base/errors.ts';
import type { HostedTimer, UndoableScheduler } from '../host/scheduler.ts';
import { dueAtOf } from '../time/deadline.ts';
import type { TreeActor } from '../tree/actor.ts';
import { AFTER_TIMER_PREFIX, implementationOf, isInSeconds, type Timing } from '../tree/delays.ts';
import { StorageDecoder } from '../values/decoder.ts';
import type { ActorIdPath, ActorRecord, ScheduleRecord, TimerRecord } from '../values/record.ts';
import { traitsByKey } from '../values/traits.ts';
import { stateLabelOf } from '../versions/fit-states.ts';
import { type DelayedTransition, type MigratedTimer, mayHaveFired } from '../versions/fit-timers.ts';
import { type Migration, migrationEntry } from '../versions/migration.ts';
import { timingAfter } from './gained.ts';

/** A delay that reads `Date.now()` gives a slightly different time than the one that was stored. */
const SAME_TIME_MS = 1_000;

export interface DecodedTimer extends TimerRecord {
  readonly order: number;
  copyOfEvent(): EventObject;
}

/** The restored actors and their migrations, by their stored paths. */
interface RestoredActors {
  actorAt(path: ActorIdPath): TreeActor | undefined;
  migrationsAt(path: ActorIdPath): readonly Migration[];
}

/** The name of a stored schedule after the migrations. Undefined if the actor's machine no longer has it. */
function migratedSchedule(
  source: TreeActor,
  stored: string | undefined,
  migrations: readonly Migration[] = [],
): string | undefined {
  let name = stored;
  for (const { delays } of migrations) {
    const next = name && migrationEntry(delays, name);
    if (next === null) return undefined;
    if (next !== undefined) name = String(next);
  }
  const machine = source.logic as AnyStateMachine;
  return machine.implementations && dueAtOf(implementationOf(machine, name))?.isSchedule ? name : undefined;
}

/** The timers of an actor that is being restored. */
export class RestoredTimers {
  /** Describes the timers whose time may not be what the user expects. */
  readonly doubts: string[] = [];
  readonly #bySource = new Map<string, DecodedTimer[]>();
  /** The `order` of a stored timer is its position in the record. */
  readonly all: (HostedTimer & { order: number })[] = [];
  /** The starts of the gained timers, by their ids. A fixed deadline needs none. */
  readonly gainedStarts = new Map<string, number>();
  /** Whether a waiting run has moved, because its schedule was edited. */
  hasMoved = false;
  readonly #noted: ActorRecord['gained'];
  readonly #fired: ActorRecord['fired'];
  readonly #schedules: readonly ScheduleRecord[];
  readonly #now: number;
  readonly #isMigrated: boolean;

  constructor(record: ActorRecord, decoder: StorageDecoder, now: number, isMigrated: boolean) {
    const traits = traitsByKey(traitsByKey(record.traits)?.get('timers'));
    if (isInSeconds(record.plain?.enteredAt ?? 0, now))
      throw new Error('its enteredAt is in seconds since 1970; pass a Date, or multiply it by 1000');
    this.#now = now;
    this.#isMigrated = isMigrated;
    this.#noted = record.gained;
    this.#fired = record.fired;
    this.#schedules = (record.schedules ?? []).map((each) => decoder.value(each, [], undefined) as ScheduleRecord);
    record.timers.forEach((stored, order) => {
      const decode = (by: StorageDecoder) => by.value(stored, stored.source, traits?.get(order)) as TimerRecord;
      const timer = Object.assign(decode(decoder), {
        order,
        copyOfEvent: () => decode(new StorageDecoder(true)).event,
      });
      const own = this.storedOf(timer.source);
      own.push(timer);
      this.#bySource.set(timer.source.join('\0'), own);
    });
  }

  /** The stored timers that an actor has set. */
  storedOf(path: ActorIdPath): DecodedTimer[] {
    return this.#bySource.get(path.join('\0')) ?? [];
  }

  /** Keeps a stored timer. A changed delay is computed for the time at which the timer started. */
  keep(source: TreeActor, target: TreeActor, event: EventObject, migrated: MigratedTimer): void {
    const { delay, isChanged, oldKey } = migrated;
    const {
      id,
      replaced: isReplaced = false,
      order,
      delayMs,
      dueAt,
      isDeadline,
      time,
      startedAt,
    } = migrated.timer as DecodedTimer;
    const deadline = delay && migrated.isDeadline ? String(delay.delay) : migrated.timer.deadline;
    const stored: Timing = { delayMs, dueAt, isDeadline, time, deadline, startedAt };
    const compute = () => delay && this.#changed(source, delay, stored);
    // Only the code can change a fixed schedule. Its waiting run stays if the new one has that time too.
    const wasSchedule = isDeadline && time === undefined;
    const machine = source.logic as AnyStateMachine;
    const isFixed = wasSchedule && delay && dueAtOf(implementationOf(machine, delay.delay))?.isFixed;
    const edited = isFixed && !oldKey && !isChanged ? unlessThrown(compute) : undefined;
    const moved = edited && edited.dueAt !== dueAt ? edited : undefined;
    this.hasMoved ||= !!moved;
    const timing = moved ?? ((isChanged && compute()) || stored);
    const name = timing.isDeadline && timing.time === undefined ? (delay?.delay ?? migrated.timer.schedule) : undefined;
    const schedule = typeof name === 'string' ? migratedSchedule(source, name) : undefined;
    this.all.push({ source, target, event, id, isReplaced, order, ...timing, schedule });
    // A schedule is often changed without a new version.
    const mayDiffer = !edited && (this.#isMigrated || wasSchedule);
    const fresh = mayDiffer && !isChanged && migrated.isDeadline ? unlessThrown(compute) : undefined;
    if (!fresh || !(Math.abs(fresh.dueAt - dueAt) > SAME_TIME_MS)) return;
    const key = delay?.delay;
    // The new key may be a new name, or another deadline. Only the user knows which time is right.
    if (oldKey)
      throw new Error(
        `"delays" maps its deadline "${oldKey}" to "${key}", which is due at another time; map it to null for the new time, or keep its name for the old one`,
      );
    this.doubts.push(
      `its timer "${key}" keeps its stored time, although that delay now gives another; to move it, add delays: { ${key}: '${key}' } to a migration`,
    );
  }

  /** Starts the timer of a delay that an active state has gained. Returns false if its deadline has already fired. */
  add(source: TreeActor, delay: DelayedTransition): boolean {
    const id = delay.eventType;
    const order = Number.MAX_SAFE_INTEGER;
    const start = Math.min(this.#now, this.#noted?.starts.find(([noted]) => noted === id)?.[1] ?? Infinity);
    const timing = timingAfter(source, delay, start, this.#fired?.schedule);
    const prefix = `${AFTER_TIMER_PREFIX}${delay.delay}.`;
    const hasFired = this.#fired?.deadlines?.some(([type, time]) => time === timing.time && type.startsWith(prefix));
    // A state that its deadline leaves would wait for ever without it.
    if (hasFired && mayHaveFired(delay)) return false;
    if (timing.time === undefined) this.gainedStarts.set(id, start);
    if (timing.delayMs === 0 && typeof delay.delay === 'string')
      this.doubts.push(
        `its new timer "${delay.delay}" is overdue and fires at once; check that its work was not done before`,
      );
    this.all.push({ source, target: source, event: { type: id }, id, isReplaced: false, order, ...timing });
    return true;
  }

  /** Starts the timer of a delay in a snapshot of plain XState. If it cannot, it returns the reason. */
  adopt(source: TreeActor, delay: DelayedTransition, enteredAt: number | undefined): string | undefined {
    const startedAt = Math.min(enteredAt ?? this.#now, this.#now);
    let timing: Timing;
    try {
      timing = timingAfter(source, delay, startedAt, undefined);
    } catch (error) {
      return describeError(error);
    }
    const isStillAhead = timing.dueAt > this.#now && (enteredAt !== undefined || timing.isDeadline);
    if (mayHaveFired(delay) && !isStillAhead)
      return `the delay ${delay.delay} of ${stateLabelOf(delay.source)} is not started, because the state can outlast it, so it may have fired already; to start it, give an enteredAt with which it is not due yet`;
    const id = delay.eventType;
    this.all.push({ source, target: source, event: { type: id }, id, isReplaced: false, order: 0, ...timing });
    return undefined;
  }

  /** The schedules of an actor that skip a time, because a migration maps them to null. */
  skippedOf(source: TreeActor, path: ActorIdPath, migrations: readonly Migration[]): string[] {
    return [...new Set(migrations.flatMap(({ delays }) => Object.keys(delays ?? {})))].filter((name) => {
      if (migratedSchedule(source, name, migrations) || !migratedSchedule(source, name)) return false;
      const delay = { delay: name, source: (source.logic as AnyStateMachine).root } as DelayedTransition;
      const timer = this.storedOf(path).find(
        ({ id, schedule }) => schedule === name && id?.startsWith(AFTER_TIMER_PREFIX),
      );
      const at = this.#schedules.find((each) => each.name === name && `${each.source}` === `${path}`)?.position;
      const next = () =>
        timer ? this.#changed(source, delay, timer) : timingAfter(source, delay, at ?? this.#now, at);
      return (unlessThrown(next)?.dueAt ?? Infinity) <= this.#now;
    });
  }

  arm(scheduler: UndoableScheduler, restored: RestoredActors): void {
    scheduler.fired = this.#fired;
    for (const { source: path, name, position } of this.#schedules) {
      const source = restored.actorAt(path);
      if (source)
        scheduler.advance({ source, schedule: migratedSchedule(source, name, restored.migrationsAt(path)) }, position);
    }
    for (const timer of this.all.sort((a, b) => a.dueAt - b.dueAt || a.order - b.order)) {
      const leftMs = Math.max(0, timer.dueAt - this.#now);
      // If the clock was set back, a delay lasts no longer than its length.
      scheduler.arm(timer, timer.isDeadline ? leftMs : Math.min(timer.delayMs, leftMs));
    }
  }

  #changed(source: TreeActor, delay: DelayedTransition, stored: Timing): Timing {
    const { delayMs, dueAt, isDeadline, time } = stored;
    // The run of a schedule that catches up has no delay, and may be older than the last run of another schedule.
    const wasSchedule = isDeadline && time === undefined;
    const latest = wasSchedule ? dueAt - 1 : Infinity;
    const startedAt = Math.min(latest, Number.isFinite(dueAt) ? dueAt - delayMs : this.#now);
    const firedAt = Math.min(latest, this.#fired?.schedule ?? -Infinity);
    const firstAfter = (at: number) => timingAfter(source, delay, startedAt, Math.max(firedAt, at));
    // A delay that becomes a schedule does not make up for its past times.
    const next = firstAfter(Math.min(this.#now, dueAt - 1));
    if (!wasSchedule || !next.isDeadline || next.time !== undefined) return next;
    // The waiting run of a schedule moves to a time near its old one, so that its period has one run.
    const later = firstAfter(dueAt - 1);
    return later.dueAt === dueAt ? later : firstAfter(2 * dueAt - later.dueAt - 1);
  }
}
