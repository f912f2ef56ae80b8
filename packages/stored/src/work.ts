import {
  type HostedTimer,
  idPathOf,
  migratedValue,
  type RestoreResult,
  StorageDecoder,
  StorageEncoder,
  type TreeActor,
} from '@synod/statechart/internal/host';
import { randomId, writeId } from './ids.ts';
import { Keys, type KeysRecord } from './keys.ts';

// The part of a row's field `synod` that only a stored machine needs: its promises, its failed timers, its keys, and
// the marks by which a call recognises its own steps.

const MAX_MARKS = 100;
const MAX_WRITERS = 20;

/** A promise whose result the machine has not taken. */
export interface Run {
  /** Tells this invocation from a later one at the same path. */
  readonly id: string;
  /** From this time on, any process may claim the next call. */
  readonly dueAt: number;
  /** The number of claimed calls, and of those that have rejected. The others are running or were interrupted. */
  readonly calls: number;
  readonly failures: number;
  /** Set while it waits for `retry`. */
  readonly error?: string | undefined;
  /** The output of a successful call whose step has failed. */
  readonly result?: { readonly output: unknown } | undefined;
}

/** A timer whose step has failed. If a migration moves or renames it, it no longer matches, and is tried again. */
interface FailedTimer {
  readonly timer: string;
  readonly error: string;
}

export interface WorkRecord extends KeysRecord {
  readonly runs?: readonly (Run & { readonly path: readonly string[] })[] | undefined;
  readonly failedTimers?: readonly FailedTimer[] | undefined;
  /** A random mark for each of the latest steps that had effects, and was saved in a transaction of the app. */
  readonly marks?: readonly string[] | undefined;
  /** For each of the latest writers, its name and the id of its last write. */
  readonly writes?: readonly string[] | undefined;
}

const keyOf = ({ source, id, event, dueAt }: HostedTimer): string =>
  JSON.stringify([idPathOf(source), id, event.type, dueAt]);

export const newRun = (now: number): Run => ({
  id: randomId(),
  dueAt: now,
  calls: 0,
  failures: 0,
});

/** The work of one loaded row. */
export class Work {
  readonly runs = new Map<TreeActor, Run>();
  failedTimers: readonly FailedTimer[];
  readonly keys: Keys;
  #marks: readonly string[];
  #writes: readonly string[];

  constructor(now: number, record: WorkRecord = {}, restored?: RestoreResult) {
    const { runs = [], failedTimers = [], marks = [], writes = [] } = record;
    this.failedTimers = failedTimers;
    this.keys = new Keys(record, now);
    this.#marks = marks;
    this.#writes = writes;
    for (const { path, result: stored, ...run } of runs) {
      const actor = restored?.actorAt(path);
      if (!restored || !actor) continue;
      const output = () => new StorageDecoder().value(stored?.output, path);
      const result = stored && { output: migratedValue(output(), 'output', restored.migrationsAt(path)) };
      this.runs.set(actor, { ...run, result });
    }
  }

  /** Why the first timer or promise has failed. */
  get error(): string | null {
    for (const { error } of this.failedTimers.length > 0 ? this.failedTimers : this.runs.values())
      if (error) return error;
    return null;
  }

  /** Timers without an id may have the same key. They fire in their order, so a failure belongs to the first. */
  withoutFailed(timers: readonly HostedTimer[]): HostedTimer[] {
    const rest = [...timers];
    for (const { timer } of this.failedTimers) {
      const index = rest.findIndex((each) => keyOf(each) === timer);
      if (index >= 0) rest.splice(index, 1);
    }
    return rest;
  }

  failTimer(timer: HostedTimer, error: string): void {
    this.failedTimers = [...this.failedTimers, { timer: keyOf(timer), error }];
  }

  addWrite(writer: string): string {
    const prefix = `${writer}.`;
    const write = prefix + writeId();
    const writes = this.#writes.filter((each) => !each.startsWith(prefix));
    if (writes.push(write) > MAX_WRITERS) writes.shift();
    this.#writes = writes;
    return write;
  }

  addMark(): string {
    const mark = randomId();
    this.#marks = [...this.#marks, mark].slice(-MAX_MARKS);
    return mark;
  }

  /** Forgets the timers and promises that have ended, and gives each new promise a run. */
  follow(timers: readonly HostedTimer[], promises: readonly TreeActor[], now: number): void {
    if (this.failedTimers.length > 0)
      this.failedTimers = this.failedTimers.filter(({ timer }) => timers.some((each) => keyOf(each) === timer));
    for (const actor of this.runs.keys()) if (!promises.includes(actor)) this.runs.delete(actor);
    for (const actor of promises) if (!this.runs.has(actor)) this.runs.set(actor, newRun(now));
  }

  /** `pathOf` gives the path of an actor in the record. @throws SynodError `NOT_SERIALISABLE`. */
  toRecord(name: string, pathOf: (actor: TreeActor) => readonly string[] | undefined): WorkRecord {
    const runs = [...this.runs].map(([actor, { result, ...run }]) => ({
      ...run,
      path: pathOf(actor) ?? [],
      result: result && { output: new StorageEncoder(name, () => undefined).value(result.output, 'output') },
    }));
    const record: { -readonly [Field in keyof WorkRecord]: WorkRecord[Field] } = this.keys.toRecord();
    if (runs.length > 0) record.runs = runs;
    if (this.failedTimers.length > 0) record.failedTimers = this.failedTimers;
    if (this.#marks.length > 0) record.marks = this.#marks;
    record.writes = this.#writes;
    return record;
  }
}
