import { type Address, nodeOf } from '@synod/protocol';
import { wallTime } from '@synod/runtime/internal/hosting';
import { isOtherRequest } from '@synod/statechart/internal';
import {
  interruptedError,
  keyErrorOf,
  otherWorkError,
  overloadedError,
  resourceUnknownError,
  stoppedError,
  unwritableError,
} from '../errors.ts';
import type { RunRequest } from '../input.ts';
import { type ChartItem, COORDINATOR, type Report, workOf } from '../messages.ts';
import { MAX_OPEN } from '../node.ts';
import type { TransactionResult } from '../types.ts';
import type { HostContext } from './context.ts';
import { Coordinator } from './coordinator.ts';
import type { Directory } from './directory.ts';
import type { Parts } from './parts.ts';
import { Run } from './run.ts';
import type { Row } from './store.ts';
import { Throttle } from './throttle.ts';

/** The calls of `run` in progress. Each begins a transaction, or joins the one that this node began for its key. */
export class Runs {
  readonly #host: HostContext;
  readonly #parts: Parts;
  readonly #directory: Directory;
  readonly #throttle: Throttle<Run>;
  readonly #self: Address;
  readonly #all = new Set<Run>();
  readonly #byId = new Map<string, Set<Run>>();

  constructor(host: HostContext, parts: Parts, directory: Directory) {
    this.#host = host;
    this.#parts = parts;
    this.#directory = directory;
    this.#throttle = new Throttle(host.node);
    this.#self = `${COORDINATOR}@${host.node}`;
    parts.decided = (row) => {
      for (const run of this.#byId.get(row.id) ?? []) run.decided(row);
    };
  }

  get size(): number {
    return this.#all.size;
  }

  async run(request: RunRequest): Promise<TransactionResult> {
    const { node, store } = this.#host;
    if (this.#all.size >= MAX_OPEN) throw overloadedError(node);
    const run = new Run(this.#host, store.nextId(), request.timeoutMs);
    this.#all.add(run);
    this.#start(run, request).catch((error: unknown) => run.end(error));
    try {
      const result = await run.result;
      // The key belongs to another transaction, and must expire with that one.
      if (result.id !== run.id && request.key !== undefined) store.setRun(request.key, undefined);
      if (run.hasBegun && result.id === run.id && result.decision === 'abort')
        for (const each of request.operations.keys()) this.#check(each);
      const keyError = keyErrorOf(result.reason);
      if (keyError) throw keyError;
      const work = workOf({ participants: [...request.operations.keys()], fingerprint: request.fingerprint });
      if (isOtherRequest(run.work, work)) throw otherWorkError(result);
      return result;
    } finally {
      this.#remove(run);
    }
  }

  /**
   * Repeats the decision of a resumed coordinator until its participants report.
   * Like a call of `run`, this delays a shutdown.
   */
  follow({ id, header }: Row): void {
    const run = new Run(this.#host, id, header.prepareTimeoutMs);
    this.#all.add(run);
    this.#watch(run);
    void run.result.catch(() => {}).then(() => this.#remove(run));
  }

  receive(report: Report): void {
    for (const run of this.#byId.get(report.id) ?? []) run.receive(report);
  }

  /** A vote shows that the operation has left the transport's queue. */
  noteVote({ id, from }: ChartItem): void {
    for (const run of this.#byId.get(id) ?? []) this.#throttle.release(run, from);
  }

  stop(): void {
    for (const run of this.#all) run.end(interruptedError(run.id));
  }

  async #start(run: Run, request: RunRequest): Promise<void> {
    if (this.#join(run, request)) return;
    const unknown = [...request.operations.keys()].filter((each) => !this.#directory.has(each));
    if (unknown.length > 0)
      await Promise.all(unknown.map((each) => this.#directory.refresh(nodeOf(each)).then(() => this.#check(each))));
    const turn = run.isSettled
      ? undefined
      : this.#throttle.claim(run, request.operations, this.#host.settings.isOrdered);
    if (turn) await turn;
    if (this.#parts.isClosing) throw stoppedError();
    if (turn || unknown.length > 0) {
      if (run.isSettled || this.#join(run, request)) return this.#throttle.release(run);
      // A participant refuses an id that is older than one that it has erased.
      run.id = this.#host.store.nextId();
    }
    this.#begin(run, request);
  }

  #check(resource: Address): void {
    if (this.#directory.has(resource) === false) throw resourceUnknownError(resource);
  }

  #join(run: Run, { key }: RunRequest): boolean {
    const { store, journal } = this.#host;
    const id = key === undefined ? undefined : store.runOf(key);
    const row = id === undefined ? undefined : this.#parts.rowOf({ id, self: this.#self });
    if (!row) return false;
    run.id = row.id;
    this.#watch(run);
    if (row.decision) journal.whenDurable(() => run.decided(row, true));
    return true;
  }

  #begin(run: Run, { operations, key, fingerprint }: RunRequest): void {
    const { node, store, journal, runtime, settings } = this.#host;
    if (journal.failure) throw unwritableError(node, journal.failure.error);
    if (this.#parts.open.size >= MAX_OPEN) throw overloadedError(node);
    const { protocol, prepareTimeoutMs, isOrdered: ordered } = settings;
    const participants = [...operations.keys()];
    const storages = participants.map((each) => this.#directory.storageOf(each));
    const header = {
      protocol,
      coordinator: this.#self,
      participants,
      storages,
      prepareTimeoutMs,
      key,
      fingerprint,
      ordered,
      votesByNode: protocol === 'three-phase',
    };
    const row = { id: run.id, self: this.#self, header, since: wallTime(runtime.clock) };
    this.#watch(run);
    run.hasBegun = true;
    if (key !== undefined) store.setRun(key, run.id);
    const silent = participants.filter((_, index) => storages[index] === '');
    const coordinator = new Coordinator(this.#host, this.#parts, row);
    coordinator.begin(silent.length > 0 ? undefined : operations);
    if (silent.length > 0) coordinator.giveUp(`${silent.join(', ')} did not answer within ${prepareTimeoutMs} ms.`);
  }

  #remove(run: Run): void {
    this.#all.delete(run);
    this.#throttle.release(run);
    const others = this.#byId.get(run.id);
    if (others?.delete(run) && others.size === 0) this.#byId.delete(run.id);
  }

  #watch(run: Run): void {
    this.#byId.set(run.id, (this.#byId.get(run.id) ?? new Set<Run>()).add(run));
  }
}
