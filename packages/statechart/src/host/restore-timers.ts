import type { EventObject } from 'xstate';
import { unlessThrown } from '../errors.ts';
import { StorageDecoder } from './decoder.ts';
import type { DelayedTransition, MigratedTimer } from './fit-timers.ts';
import { timingAfter } from './gained.ts';
import type { InternalActor } from './internals.ts';
import type { ActorIdPath, ActorRecord, TimerRecord } from './record.ts';
import type { HostedTimer, UndoableScheduler } from './scheduler.ts';
import { traitsByKey } from './traits.ts';

/** A delay that reads `Date.now()` gives a slightly different time than the one that was stored. */
const SAME_TIME_MS = 1_000;

export interface DecodedTimer extends TimerRecord {
  readonly order: number;
  copyOfEvent(): EventObject;
}

/** The timers of an actor that is being restored. */
export class RestoredTimers {
  /** The names of the deadlines that keep their stored time, although the new machine would give another. */
  readonly unmoved: string[] = [];
  readonly #bySource = new Map<string, DecodedTimer[]>();
  /** The `order` of a stored timer is its position in the record. */
  readonly all: (HostedTimer & { order: number })[] = [];
  readonly #firedAt: number | undefined;
  readonly #now: number;
  readonly #isMigrated: boolean;

  constructor(record: ActorRecord, decoder: StorageDecoder, now: number, isMigrated: boolean) {
    const traits = traitsByKey(traitsByKey(record.traits)?.get('timers'));
    this.#now = now;
    this.#isMigrated = isMigrated;
    this.#firedAt = record.firedAt;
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
  keep(source: InternalActor, target: InternalActor, event: EventObject, migrated: MigratedTimer): void {
    const { delay, isChanged, oldKey } = migrated;
    const { id, replaced: isReplaced = false, order, delayMs, dueAt, isDeadline } = migrated.timer as DecodedTimer;
    const startedAt = Number.isFinite(dueAt) ? dueAt - delayMs : this.#now;
    // A changed schedule does not make up for its past times.
    const after = Math.max(this.#firedAt ?? startedAt, Math.min(this.#now, dueAt - 1));
    const compute = () => delay && timingAfter(source, delay, startedAt, after);
    const timing = (isChanged && compute()) || { delayMs, dueAt, isDeadline };
    this.all.push({ source, target, event, id, isReplaced, order, ...timing });
    const fresh = this.#isMigrated && !isChanged && migrated.isDeadline ? unlessThrown(compute) : undefined;
    if (!fresh || !(Math.abs(fresh.dueAt - dueAt) > SAME_TIME_MS)) return;
    // The new key may be a new name, or another deadline. Only the user knows which time is right.
    if (oldKey)
      throw new Error(
        `"delays" maps its deadline "${oldKey}" to "${delay?.delay}", which is due at another time; map it to null for the new time, or keep its name for the old one`,
      );
    this.unmoved.push(`${delay?.delay}`);
  }

  /** Starts the timer of a delay that an active state has gained. */
  add(source: InternalActor, delay: DelayedTransition): void {
    const [id, order] = [delay.eventType, Number.MAX_SAFE_INTEGER];
    const timing = timingAfter(source, delay, this.#now, this.#firedAt);
    this.all.push({ source, target: source, event: { type: id }, id, isReplaced: false, order, ...timing });
  }

  arm(scheduler: UndoableScheduler): void {
    scheduler.firedAt = this.#firedAt;
    for (const timer of this.all.sort((a, b) => a.dueAt - b.dueAt || a.order - b.order)) {
      const leftMs = Math.max(0, timer.dueAt - this.#now);
      // If the clock was set back, a delay lasts no longer than its length.
      scheduler.arm(timer, timer.isDeadline ? leftMs : Math.min(timer.delayMs, leftMs));
    }
  }
}
