import type { PromiseStart } from '@synod/statechart/internal/host';
import { attached } from '../../attached.ts';
import type { RunRecord } from '../../row/state.ts';
import type { RowView } from '../context.ts';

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
  success: { readonly output: unknown } | undefined;
  /** Set while it runs, unless it has used more than its input. Only then can an abort change its result. */
  unaware: Promise<unknown> | undefined;
}

/** The runs of the entities that have left a system's memory, oldest first. */
const unloadedOn = attached('entityRuns', () => new Map<string, Map<string, Run>>());

/** Remembers the results of one entity's promises until they are stored, also while the entity is out of memory. */
export class RunMemory {
  readonly #row: RowView;
  readonly #key: string;
  /** By the id of the `RunRecord`. */
  readonly #runs: Map<string, Run>;

  constructor(row: RowView) {
    const { system, name } = row.host.context;
    this.#row = row;
    this.#key = `${name}/${row.id}`;
    this.#runs = unloadedOn(system).get(this.#key) ?? new Map();
    unloadedOn(system).delete(this.#key);
  }

  get #origin(): string {
    return `${this.#row.host.context.version} ${this.#row.timeline}`;
  }

  successOf(id: string): Run['success'] {
    const run = this.#runs.get(id);
    return run?.origin === this.#origin ? run.success : undefined;
  }

  /** Resolves when an earlier call that may still succeed has ended. Returns undefined if there is none. */
  earlierCall(id: string): Promise<unknown> | undefined {
    const run = this.#runs.get(id);
    return run?.origin === this.#origin && run.instance === this.#row.host.context.instance ? run.unaware : undefined;
  }

  /** Throws if the promise keeps being interrupted. */
  checkRepetition({ id, path }: RunRecord): void {
    if ((this.#runs.get(id)?.interruptions ?? 0) < MAX_INTERRUPTIONS || this.successOf(id)) return;
    this.#runs.delete(id);
    throw new Error(`its promise "${path.join('/')}" was interrupted ${MAX_INTERRUPTIONS} times in a row.`);
  }

  call(id: string, { args, create }: PromiseStart): Promise<unknown> {
    const { instance, clock } = this.#row.host.context;
    const [last, calledAt] = [this.#runs.get(id), clock.now()];
    const interruptions = last?.instance === instance && calledAt < last.calledAt + FORGET_MS ? last.interruptions : 0;
    const run: Run = {
      origin: this.#origin,
      instance,
      calledAt,
      interruptions,
      wasInterrupted: false,
      success: undefined,
      unaware: undefined,
    };
    let isAware = false;
    const get = (_: object, field: string | symbol) => {
      isAware ||= field !== 'input';
      if (isAware) run.unaware = undefined;
      return Reflect.get(args, field);
    };
    const promise = Promise.resolve(create(new Proxy(args, { get })));
    const end = (success?: Run['success']) => {
      run.unaware = undefined;
      if (!(isAware && args.signal.aborted)) run.success = success;
    };
    const ended = promise.then(
      (output) => end({ output }),
      () => end(),
    );
    if (!isAware) run.unaware = ended;
    this.#runs.set(id, run);
    return promise;
  }

  keepOnly(unfinished: readonly RunRecord[]): void {
    const ids = new Set(unfinished.map(({ id }) => id));
    for (const id of this.#runs.keys()) if (!ids.has(id)) this.#runs.delete(id);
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
