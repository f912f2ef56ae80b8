import { withoutAsyncContext } from '@synod/runtime/internal';
import type {
  ActorStep,
  DrivenCell,
  DrivenPromise,
  MigrationsAt,
  RestoredPromises,
} from '@synod/runtime/internal/hosting';
import { isSqlActor } from '@synod/statechart/internal';
import { copyData, idPathOf, resolvePromise } from '@synod/statechart/internal/host';
import type { PromisePolicy } from '../../api/types.ts';
import { fieldsOfResult, storedResultOf } from '../../row/run-result.ts';
import type { EntityState, RunRecord } from '../../row/state.ts';
import { idOfRow } from '../../values/ids.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { pauseUnlessAborted } from '../outputs/pause.ts';
import { noteOfRetry } from '../step/failures.ts';
import type { PromiseCall } from './call.ts';
import { CallTurn } from './call-turn.ts';
import { endedCallsOf } from './ended-calls.ts';
import { mayRetry, pauseAfter, restOfPause } from './retry.ts';
import { RunMemory } from './runs.ts';
import { SqlCall, type SqlEntity } from './sql-call.ts';
import { type ArrivedResult, droppedResultError, StoredResults } from './stored-results.ts';
import { type CallWait, isLeftToNextOwner, nameOfPromise, reportAbandoned } from './waits.ts';

/** How often a waiting promise checks whether its shard stays after all, or a kind has opened, in milliseconds. */
const CHECK_MS = 250;

type DueTimers = DrivenCell['dueTimers'];
type PromiseActor = DrivenPromise['actor'];

/** Decides when the promises of one entity call their functions. */
export class EntityPromises {
  readonly memory: RunMemory;
  readonly results: StoredResults;
  readonly #entity: SqlEntity;
  /** The actors whose next call waits. A hand-over does not wait for them. */
  readonly waiting = new WeakMap<object, CallWait>();
  readonly #row: CachedRow;
  readonly #ids = new WeakMap<object, string>();
  /** The actors that get a remembered or stored result without a call. */
  readonly #resolved = new WeakSet<object>();
  /** The restored actors whose function may have been called without a stored result. */
  readonly #interrupted = new WeakSet<object>();
  /**
   * The actors that have begun a call, and all restored ones. The stored `isWaiting` proves nothing, because a call may
   * begin before it is cleared.
   */
  readonly #mayHaveCalled = new WeakSet<object>();

  constructor(entity: SqlEntity) {
    this.#entity = entity;
    this.#row = entity.row;
    this.memory = new RunMemory(entity.row, () => this.#callEnded());
    this.results = new StoredResults(entity);
  }

  /** The field `runs` of a row with these unfinished promises. */
  recordsOf(actors: readonly PromiseActor[]): RunRecord[] {
    const stored = new Map(this.#row.state.runs?.map((run) => [run.id, run]));
    return actors.map((actor) => {
      const id = this.#idOf(actor);
      const result = this.results.migrated.get(actor);
      return { ...stored.get(id), id, path: idPathOf(actor), ...(result && fieldsOfResult(result)) };
    });
  }

  /** The failed and abandoned promises that a step ends. `remaining` has the runs after it. */
  endedCalls(step: ActorStep, remaining: readonly RunRecord[] | undefined) {
    return endedCallsOf(this.#row, step, remaining, this.#ids, this.#mayHaveCalled);
  }

  /** Call it with the promises of each restore. A row of an earlier release has no runs for them. */
  noteRestored(actors: readonly PromiseActor[]): void {
    for (const actor of actors) this.#mayHaveCalled.add(actor);
  }

  /** Stores the runs that a migration or a discard has left without a record. Known runs keep their stored paths. */
  noteNewRuns(actors: readonly PromiseActor[]): void {
    if (actors.length > (this.#row.state.runs?.length ?? 0))
      this.#row.note({ runs: this.recordsOf(actors).map((run) => this.#recordOf(run.id) ?? run) });
  }

  restored(promiseAt: RestoredPromises, migrationsAt: MigrationsAt): void {
    this.results.beginRestore();
    for (const run of this.#row.state.runs ?? []) {
      const actor = promiseAt(run.path);
      const success = this.memory.successOf(run.id);
      const result = storedResultOf(run);
      if (result && !actor) throw droppedResultError(run);
      if (!actor) continue;
      if (!result) this.memory.checkRepetition(run);
      this.#ids.set(actor, run.id);
      this.#mayHaveCalled.add(actor);
      if (result) {
        this.results.restore(actor, run, result, migrationsAt(run.path), success);
        this.#resolved.add(actor);
        continue;
      }
      if (!run.isWaiting && !isSqlActor(actor.logic)) this.#interrupted.add(actor);
      if (!success) continue;
      this.#resolved.add(actor);
      resolvePromise(actor, copyData(success.output));
    }
  }

  /**
   * The errors of promises that a failed step has tried to handle. Call it before the undo.
   * An error without `onError` is itself the failure, and `resume` calls its promise again.
   */
  errorsOf(step: ActorStep): ArrivedResult[] {
    return [...(step.undone ?? step).transaction.touched].flatMap((actor) => {
      const id = this.#ids.get(actor);
      const { status, error } = actor.getSnapshot();
      return id && status === 'error' && error !== step.failure?.error ? { id, kind: 'error', value: error } : [];
    });
  }

  /** Adds `errors` and the outputs that have arrived to the row of a stopped machine. Returns whether any is new. */
  keepResults(isParked: boolean, errors: readonly ArrivedResult[] = []): boolean {
    const { host, id, state } = this.#row;
    if (!isParked && !host.spaceRulesOf(id).makesOptionalWrites) return false;
    const outputs = (state.runs ?? []).flatMap(({ id }): ArrivedResult | [] => {
      const success = this.memory.successOf(id);
      return success ? { id, kind: 'output', value: success.output } : [];
    });
    return [...outputs, ...errors].filter((each) => this.results.keep(each, isParked)).length > 0;
  }

  run(start: DrivenPromise, dueTimers: DueTimers, isRestored: boolean): Promise<unknown> {
    const { actors, startUp, instance, ownership } = this.#row.host.context;
    const id = this.#idOf(start.actor);
    const policy = actors.get(start.actor.src);
    this.waiting.delete(start.actor);
    if (this.#resolved.delete(start.actor)) return new Promise(() => {});
    // On a lone instance, only the app itself can have created the entity.
    const mayBeEarly = isRestored || startUp.isOpening || ownership().members.length > 1;
    const earlier = this.memory.earlierCall(id, start);
    const missing = () => this.#missingKinds(start.args.signal);
    const app = mayBeEarly ? (startUp.ended(instance)?.then(missing) ?? missing()) : undefined;
    // The hand-over of a shard does not wait for an entity that was still loading.
    const leaving = isRestored && isLeftToNextOwner(this.#row) ? Promise.resolve() : undefined;
    const obstacle = earlier ?? app ?? dueTimers() ?? leaving;
    if (!obstacle && !this.memory.successOf(id))
      return policy ? this.#attempt(id, start, policy, dueTimers, false) : this.#call(id, start).result;
    const stored = this.#recordOf(id);
    // An overdue timer may leave the state before the call begins.
    const isDue = stored?.isWaiting
      ? restOfPause(policy ?? {}, stored, this.#row.now) <= 0
      : !earlier && !this.memory.successOf(id);
    const report = () => reportAbandoned(this.#row, start, stored?.isWaiting ? 'waiting' : 'starting');
    if (isDue) start.args.signal.addEventListener('abort', report);
    return Promise.allSettled([obstacle]).then(() => {
      start.args.signal.removeEventListener('abort', report);
      const success = this.memory.successOf(id);
      return success ? copyData(success.output) : this.#attempt(id, start, policy ?? {}, dueTimers, true);
    });
  }

  /** Call it when the machine leaves a promise to the next owner. */
  held(actor: object): void {
    this.#waitFor('owner', actor);
    void this.#storeWaiting(actor, true);
  }

  /** Forgets the calls of promises that have ended. Call it with each stored state. */
  follow(state: EntityState): void {
    this.memory.follow(state);
  }

  /** A call goes on while its entity restarts or is parked, even out of memory. */
  #callEnded(): void {
    const { row, machine, writes } = this.#entity;
    const isParked = row.state.error !== null;
    if (!(isParked || machine.isDown) || !this.keepResults(isParked)) return;
    void writes.commit();
    // Nothing else would load a parked entity again, if it has left memory or the write fails.
    const kind = row.host.context.peers.get(row.host.context.name);
    if (isParked) kind?.request(idOfRow(row.id), { type: 'read' }).catch(() => {});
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

  /**
   * Unless `isLate` or a wait delays it, the first call begins at once, like that of a promise without a policy.
   * The machine has then decided that it is not left to the next owner.
   */
  async #attempt(id: string, start: DrivenPromise, policy: PromisePolicy, dueTimers: DueTimers, isLate: boolean) {
    const row = this.#row;
    const { attempts = 1, timeoutMs } = policy;
    const {
      actor,
      args: { signal },
    } = start;
    const stored = this.#recordOf(id);
    let pauseMs = restOfPause(policy, stored, row.now);
    for (let failures = (stored?.failures ?? 0) + 1; ; failures++) {
      if (pauseMs > 0) {
        isLate = true;
        this.#waitFor('pause', actor);
        await this.#pause(pauseMs, signal);
      }
      const turn = new CallTurn(row, start, policy);
      turn.hasWaitedBefore = !!stored?.isWaiting;
      try {
        const failure = policy.attempts ? this.memory.failureOf(id) : undefined;
        if (failure && this.#interrupted.delete(actor)) throw failure.error;
        const taken = this.memory.successOf(id) ? undefined : this.#take(start, turn);
        if (isLate || turn.isQueued) {
          await taken;
          if (taken) await this.#hold(start, turn);
          this.waiting.delete(actor);
          if (!signal.aborted) await this.#storeWaiting(actor, false);
          if (!signal.aborted) await dueTimers(true);
        }
        signal.throwIfAborted();
        const success = this.memory.successOf(id);
        if (success) return copyData(success.output);
        // A call may change its input in place.
        const input = attempts > 1 ? copyData(start.args.input) : start.args.input;
        return await turn.use(() => this.#call(id, { ...start, args: { ...start.args, input } }, timeoutMs));
      } catch (error) {
        const isLast = signal.aborted || failures >= attempts || !(await mayRetry(row, policy, error));
        if (!isLast) pauseMs = await pauseAfter(row, policy, failures, error);
        if (!signal.aborted) this.memory.forgetFailure(id);
        if (isLast || signal.aborted) throw error;
        const retry = { failures, retryAt: row.now + pauseMs, pauseMs, isWaiting: true };
        row.note(noteOfRetry(row, { id, path: idPathOf(actor), ...retry }, error));
      } finally {
        turn.giveBack();
      }
      isLate = true;
      this.#waitFor('pause', actor);
      await this.#entity.writes.commit();
    }
  }

  #take({ actor, args: { signal } }: DrivenPromise, turn: CallTurn): Promise<void> {
    return turn.take(() => {
      this.#waitFor('turn', actor);
      // The machine may be in the middle of a step.
      void Promise.resolve().then(() => void (signal.aborted || this.#storeWaiting(actor, true)));
    });
  }

  /** A call that waits for the next owner gives its turn back, so that the calls of other shards go on. */
  async #hold(start: DrivenPromise, turn: CallTurn): Promise<void> {
    const { signal } = start.args;
    const isHeld = () => !signal.aborted && isLeftToNextOwner(this.#row);
    while (isHeld()) {
      turn.giveBack();
      this.held(start.actor);
      while (isHeld()) await this.#pause(CHECK_MS, signal);
      await this.#take(start, turn);
    }
  }

  #waitFor(reason: CallWait['reason'], actor: object): void {
    if (this.waiting.get(actor)?.reason !== reason)
      this.waiting.set(actor, { reason, since: this.#row.host.context.clock.now() });
  }

  /** Begins a call, and reports its failure unless an abort may have caused that. */
  #call(id: string, start: DrivenPromise, timeoutMs?: number): PromiseCall | SqlCall {
    try {
      const call = this.#begin(id, start, timeoutMs);
      call.result.catch((error: unknown) => {
        if (call instanceof SqlCall ? !start.args.signal.aborted : call.failure) this.#reportFailure(start, error);
      });
      return call;
    } catch (error) {
      this.#reportFailure(start, error);
      throw error;
    }
  }

  #reportFailure({ actor: { src } }: DrivenPromise, error: unknown): void {
    const { host, id } = this.#row;
    // The id of a spawned actor would make the number of names unbounded.
    const name = typeof src === 'string' ? src : '(unnamed)';
    host.context.onCallFailure?.(name);
    host.callLog.failed(name, idOfRow(id), error, () => this.#entity.machine.loggedError(error));
  }

  #begin(id: string, start: DrivenPromise, timeoutMs?: number): PromiseCall | SqlCall {
    const { host, label } = this.#row;
    this.#mayHaveCalled.add(start.actor);
    // A call that begins at once cannot wait for this write, because the next event could stop it.
    if (this.#recordOf(id)?.isWaiting) void Promise.resolve().then(() => this.#storeWaiting(start.actor, false));
    if (isSqlActor(start.actor.logic)) return new SqlCall(this.#entity, id, start, timeoutMs);
    if (this.#interrupted.delete(start.actor))
      host.context.warn(
        'ENTITY_PROMISE_REPEATED',
        `The promise "${nameOfPromise(start)}" of ${label} starts again, because no result of its last start was stored.`,
      );
    // A lazy query begins when its `then` is called.
    const create: typeof start.create = (args) => withoutAsyncContext(() => Promise.resolve(start.create(args)));
    return this.memory.call(id, { ...start, create }, timeoutMs);
  }

  /** Stores whether the next call of a promise has yet to begin, so that the next owner can tell a repetition. */
  #storeWaiting(actor: object, isWaiting: boolean): Promise<void> | undefined {
    const row = this.#row;
    const run = this.#recordOf(this.#idOf(actor));
    if (!run || !!run.isWaiting === isWaiting || this.#interrupted.has(actor)) return undefined;
    if (isWaiting && !row.host.spaceRulesOf(row.id).makesOptionalWrites) return undefined;
    row.note({ runs: row.state.runs?.map((each) => (each === run ? { ...run, isWaiting } : each)) });
    return this.#entity.writes.commit();
  }

  #recordOf(id: string): RunRecord | undefined {
    return this.#row.state.runs?.find((run) => run.id === id);
  }

  #pause(ms: number, signal: AbortSignal): Promise<void> {
    return pauseUnlessAborted(this.#row.host.context.clock, ms, signal);
  }

  #idOf(actor: object): string {
    if (!this.#ids.has(actor)) this.#ids.set(actor, this.#row.host.nextId());
    return this.#ids.get(actor) as string;
  }
}
