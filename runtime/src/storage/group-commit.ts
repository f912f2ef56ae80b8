import type { RecordOperation } from './field-writes.ts';

/** A queued write or erasure. */
export interface CommitWork {
  readonly actor: string;
  /**
   * Returns the next batch, or undefined when done. Unless `shared`, it is called only after the data file has all
   * earlier work.
   */
  next(): readonly RecordOperation[] | undefined;
  /**
   * Whether this work may share a commit with other work. Shared work has a single batch, and need not wait until the
   * data file is up to date.
   */
  readonly shared: boolean;
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export interface CommitTarget {
  commit(operations: readonly RecordOperation[]): Promise<void>;
  settle(): Promise<void>;
}

/** The size limit of a group commit. Further writes wait for the next commit. */
const MAX_BATCH_BYTES = 8 * 1024 * 1024;

/** Collects work while a commit is syncing, and then commits it as one, in order. */
export class GroupCommit {
  readonly #file: CommitTarget;
  readonly #queue: CommitWork[] = [];
  readonly #onFailed: (actors: ReadonlySet<string>) => void;
  #running: Promise<void> | undefined;

  /** @param onFailed called with the actors whose writes were lost, before these writes reject. */
  constructor(file: CommitTarget, onFailed: (actors: ReadonlySet<string>) => void) {
    this.#file = file;
    this.#onFailed = onFailed;
  }

  add(work: CommitWork): void {
    this.#queue.push(work);
    this.#running ??= this.#run();
  }

  /** Waits for all work in progress. */
  async idle(): Promise<void> {
    while (this.#running) await this.#running;
  }

  async #run(): Promise<void> {
    while (this.#queue.length > 0) {
      // Wait one turn, so that the writes of the current turn join this commit.
      await new Promise((resolve) => setImmediate(resolve));
      const group = this.#takeGroup();
      try {
        await this.#commitAll(group);
        for (const { resolve } of group) resolve();
      } catch (error) {
        this.#fail(group, error);
      }
    }
    this.#running = undefined;
  }

  #takeGroup(): CommitWork[] {
    let count = 0;
    let bytes = 0;
    for (const work of this.#queue) {
      bytes += work.bytes;
      if (count > 0 && (!work.shared || bytes > MAX_BATCH_BYTES)) break;
      count++;
      if (!work.shared) break;
    }
    return this.#queue.splice(0, count);
  }

  async #commitAll(group: readonly CommitWork[]): Promise<void> {
    const [first] = group;
    if (first?.shared !== false) return this.#file.commit(group.flatMap((work) => work.next() ?? []));
    for (;;) {
      await this.#file.settle();
      const batch = first.next();
      if (!batch) return;
      await this.#file.commit(batch);
    }
  }

  /** Rejects the group and all queued work, because later writes must not succeed after a lost one. */
  #fail(group: readonly CommitWork[], error: unknown): void {
    const lost = [...group, ...this.#queue.splice(0)];
    this.#onFailed(new Set(lost.map(({ actor }) => actor)));
    for (const { reject } of lost) reject(error);
  }
}
