import type { DrivenCell, DrivenPromise, RestoredPromises } from '@synod/runtime/internal/hosting';
import { idPathOf, resolvePromise } from '@synod/statechart/internal/host';
import type { PromisePolicy } from '../../api/types.ts';
import type { EntityState, RunRecord } from '../../row/state.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { pause } from '../outputs/pause.ts';
import { noteOfRetry } from '../step/failures.ts';
import { takeTurn } from './concurrency.ts';
import { copyData } from './copy.ts';
import { RunMemory } from './runs.ts';

/** The default of `backoffMs`, and how often it doubles. */
const BACKOFF_MS = 1_000;
const MAX_DOUBLINGS = 6;

/** How often a waiting promise checks whether its shard stays after all, or a kind has opened, in milliseconds. */
const CHECK_MS = 250;

type DueTimers = DrivenCell['dueTimers'];
type PromiseActor = DrivenPromise['actor'];

/** Decides when the promises of one entity call their functions. */
export class EntityPromises {
  readonly memory: RunMemory;
  /** The actors that wait for their turn or for their next attempt. A hand-over does not wait for them. */
  readonly waiting = new WeakSet<object>();
  readonly #row: CachedRow;
  readonly #commit: () => Promise<void>;
  readonly #ids = new WeakMap<object, string>();
  /** The actors that get a remembered result through the mailbox. */
  readonly #resolved = new WeakSet<object>();

  /** The errors of last attempts, by the id of the run. A restart of the machine gets them again, without a call. */
  readonly #lastErrors = new Map<string, unknown>();

  constructor(row: CachedRow, commit: () => Promise<void>) {
    this.#row = row;
    this.#commit = commit;
    this.memory = new RunMemory(row);
  }

  /** The field `runs` of a row with these unfinished promises. */
  recordsOf(actors: readonly PromiseActor[]): RunRecord[] {
    const stored = new Map(this.#row.state.runs?.map((run) => [run.id, run]));
    return actors.map((actor) => ({ ...stored.get(this.#idOf(actor)), id: this.#idOf(actor), path: idPathOf(actor) }));
  }

  restored(promiseAt: RestoredPromises): void {
    for (const run of this.#row.state.runs ?? []) {
      const [actor, success] = [promiseAt(run.path), this.memory.successOf(run.id)];
      if (!actor) continue;
      this.memory.checkRepetition(run);
      this.#ids.set(actor, run.id);
      if (!success) continue;
      this.#resolved.add(actor);
      resolvePromise(actor, copyData(success.output));
    }
  }

  run(start: DrivenPromise, dueTimers: DueTimers, isRestored: boolean): Promise<unknown> {
    const { actors, startUp, instance, ownership } = this.#row.host.context;
    const [id, policy] = [this.#idOf(start.actor), actors.get(start.actor.src)];
    if (this.#resolved.delete(start.actor)) return new Promise(() => {});
    // On a lone instance, only the app itself can have created the entity.
    const mayBeEarly = isRestored || startUp.isOpening || ownership().members.length > 1;
    if (this.#lastErrors.has(id)) return Promise.reject(this.#lastErrors.get(id));
    const earlier = this.memory.earlierCall(id, start);
    const missing = () => this.#missingKinds(start.args.signal);
    const app = mayBeEarly ? (startUp.ended(instance)?.then(missing) ?? missing()) : undefined;
    const obstacle = earlier ?? app ?? dueTimers();
    if (!policy && !obstacle && !this.memory.successOf(id)) return this.memory.call(id, start);
    return Promise.allSettled([obstacle]).then(() => {
      const success = this.memory.successOf(id);
      return success ? copyData(success.output) : this.#attempt(id, start, policy ?? {}, dueTimers);
    });
  }

  /** Forgets the calls and errors of promises that have ended. Call it with each stored state. */
  follow(state: EntityState): void {
    this.memory.follow(state);
    for (const id of this.#lastErrors.keys())
      if (state.error !== null || !state.runs?.some((run) => run.id === id)) this.#lastErrors.delete(id);
  }

  /** Waits for as many kinds as the app had when it stored the entity. Returns undefined if they are open. */
  #missingKinds(signal: AbortSignal): Promise<void> | undefined {
    const { startUp, warn, name } = this.#row.host.context;
    const { kinds = 0 } = this.#row.state;
    const wait = async () => {
      while (startUp.awaits(kinds) && !signal.aborted) await this.#pause(CHECK_MS, signal);
      if (startUp.size < kinds && !signal.aborted)
        warn(
          'ENTITY_OPENED_LATE',
          `The promises of the entities "${name}" start although only ${startUp.size} of the former ${kinds} kinds are open.`,
        );
    };
    return startUp.awaits(kinds) ? wait() : undefined;
  }

  async #attempt(id: string, start: DrivenPromise, policy: PromisePolicy, dueTimers: DueTimers): Promise<unknown> {
    const row = this.#row;
    const { attempts = 1, backoffMs = BACKOFF_MS, concurrency } = policy;
    const {
      actor,
      args: { signal },
    } = start;
    const { failures: stored = 0, retryAt = 0 } = row.state.runs?.find((run) => run.id === id) ?? {};
    // The clock that has set `retryAt` may have been ahead.
    let pauseMs = Math.min(retryAt - row.now, backoffMs * 2 ** MAX_DOUBLINGS);
    for (let failures = stored + 1; ; failures++) {
      this.waiting.add(actor);
      await this.#pause(pauseMs, signal);
      const release = concurrency && !signal.aborted ? await takeTurn(row, start, concurrency) : undefined;
      try {
        while (row.host.isLeaving(row.location.shard) && !signal.aborted) await this.#pause(CHECK_MS, signal);
        this.waiting.delete(actor);
        if (!signal.aborted) await dueTimers(true);
        signal.throwIfAborted();
        const success = this.memory.successOf(id);
        if (success) return copyData(success.output);
        // A call may change its input in place.
        const input = attempts > 1 ? copyData(start.args.input) : start.args.input;
        return await this.memory.call(id, { ...start, args: { ...start.args, input } });
      } catch (error) {
        const isLast = signal.aborted || failures >= attempts || !(await this.#mayRetry(policy, error));
        if (isLast && policy.attempts && !signal.aborted) this.#lastErrors.set(id, error);
        if (isLast || signal.aborted) throw error;
        pauseMs = backoffMs * 2 ** Math.min(failures - 1, MAX_DOUBLINGS);
        row.note(noteOfRetry(row, { id, path: idPathOf(actor), failures, retryAt: row.now + pauseMs }, error));
      } finally {
        release?.();
      }
      this.waiting.add(actor);
      await this.#commit();
    }
  }

  async #mayRetry({ retryIf }: PromisePolicy, error: unknown): Promise<boolean> {
    try {
      return !retryIf || (await retryIf(error));
    } catch (cause) {
      this.#row.host.context.system.failed(`The function retryIf of ${this.#row.label}`, cause);
      return false;
    }
  }

  async #pause(ms: number, signal: AbortSignal): Promise<void> {
    if (ms <= 0 || signal.aborted) return;
    const ends = new Set<() => void>();
    const paused = pause(this.#row.host.context.clock, ms, ends);
    const [end] = [...ends] as [() => void];
    signal.addEventListener('abort', end);
    await paused;
    signal.removeEventListener('abort', end);
  }

  #idOf(actor: object): string {
    if (!this.#ids.has(actor)) this.#ids.set(actor, this.#row.host.nextId());
    return this.#ids.get(actor) as string;
  }
}
