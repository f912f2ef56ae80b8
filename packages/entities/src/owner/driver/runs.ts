import type { DrivenPromise } from '@synod/runtime/internal/hosting';
import type { EntityState, RunRecord } from '../../row/state.ts';
import { attached } from '../../shared/attached.ts';
import type { RowView } from '../context.ts';
import { PromiseCall } from './call.ts';

/** An entity is parked once it has been loaded this often for one promise, each time within `FORGET_MS` of the last. */
const MAX_INTERRUPTIONS = 20;
const FORGET_MS = 3_600_000;

/** The last call of a promise's function in this process. */
interface Run {
  /** The machine's version and the store's timeline. In another timeline, the promise's own writes may be lost. */
  readonly origin: string;
  readonly instance: string;
  readonly calledAt: number;
  interruptions: number;
  wasInterrupted: boolean;
  readonly call: PromiseCall;
}

/** The runs of the entities that have left a system's memory, oldest first. */
const unloadedOn = attached('entityRuns', () => new Map<string, Map<string, Run>>());

/** Remembers the results of one entity's promises until they are stored, also while the entity is out of memory. */
export class RunMemory {
  readonly #row: RowView;
  readonly #key: string;
  /** By the id of the `RunRecord`. */
  readonly #runs: Map<string, Run>;
  readonly #onEnd: () => void;

  /** `onEnd` is called after the end of each call, also of one that an earlier activation has begun. */
  constructor(row: RowView, onEnd: () => void) {
    const { system, name } = row.host.context;
    this.#row = row;
    this.#key = `${name}/${row.id}`;
    this.#runs = unloadedOn(system).get(this.#key) ?? new Map();
    unloadedOn(system).delete(this.#key);
    this.#onEnd = onEnd;
    for (const { call } of this.#runs.values()) void call.ended.then(onEnd);
  }

  static hasRunsOf({ host: { context }, id }: RowView): boolean {
    const unloaded = unloadedOn(context.system);
    return unloaded.size > 0 && unloaded.has(`${context.name}/${id}`);
  }

  get #origin(): string {
    return `${this.#row.host.context.version} ${this.#row.timeline}`;
  }

  successOf(id: string): PromiseCall['success'] {
    const run = this.#runs.get(id);
    return run?.origin === this.#origin ? run.call.success : undefined;
  }

  /** The failure of an earlier call whose actor had ended, and so could not count it. */
  failureOf(id: string): PromiseCall['failure'] {
    const run = this.#runs.get(id);
    const isCurrent = run?.origin === this.#origin && run.instance === this.#row.host.context.instance;
    return isCurrent && !run.call.success ? run.call.failure : undefined;
  }

  forgetFailure(id: string): void {
    const run = this.#runs.get(id);
    if (run) run.call.failure = undefined;
  }

  /** The result of an earlier call that may still succeed. Returns undefined if there is none. */
  earlierCall(id: string, start: DrivenPromise): Promise<unknown> | undefined {
    const { origin, instance, call } = this.#runs.get(id) ?? {};
    if (origin !== this.#origin || instance !== this.#row.host.context.instance || !call?.maySucceed) return undefined;
    call.follow(start);
    return call.result;
  }

  /** Throws if the promise keeps being interrupted. */
  checkRepetition({ id, path }: RunRecord): void {
    if ((this.#runs.get(id)?.interruptions ?? 0) < MAX_INTERRUPTIONS || this.successOf(id)) return;
    this.#runs.get(id)?.call.abort();
    this.#runs.delete(id);
    throw new Error(`its promise "${path.join('/')}" was interrupted ${MAX_INTERRUPTIONS} times in a row.`);
  }

  call(id: string, start: DrivenPromise, timeoutMs?: number): PromiseCall {
    const { instance, clock } = this.#row.host.context;
    const last = this.#runs.get(id);
    const calledAt = clock.now();
    const interruptions = last?.instance === instance && calledAt < last.calledAt + FORGET_MS ? last.interruptions : 0;
    last?.call.abort();
    const call = new PromiseCall(this.#row, id, start, timeoutMs);
    this.#runs.set(id, { origin: this.#origin, instance, calledAt, interruptions, wasInterrupted: false, call });
    void call.ended.then(this.#onEnd);
    return call;
  }

  /** Aborts and forgets the promises that a stored state no longer has. */
  follow({ runs = [] }: EntityState): void {
    const ids = new Set(runs.map(({ id }) => id));
    for (const [id, { call }] of this.#runs) {
      if (ids.has(id)) continue;
      call.abort();
      this.#runs.delete(id);
    }
  }

  unload(): void {
    const { system, maxActive } = this.#row.host.context;
    const unloaded = unloadedOn(system);
    for (const run of this.#runs.values()) {
      if (!run.wasInterrupted) run.interruptions++;
      run.wasInterrupted = true;
    }
    if (this.#runs.size > 0) unloaded.set(this.#key, this.#runs);
    // An entity that has moved to another host may never come back.
    if (unloaded.size > Math.max(maxActive, 100_000)) unloaded.delete(unloaded.keys().next().value as string);
  }
}
