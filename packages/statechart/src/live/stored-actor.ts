import type { AnyActorRef, AnyMachineSnapshot, EventObject, Snapshot } from 'xstate';
import { SynodError } from '../errors.ts';

/** A stored timer. Actors are identified by their path of ids from the root. */
export interface StoredTimer {
  readonly source: readonly string[];
  readonly target: readonly string[];
  readonly id: string;
  readonly event: EventObject;
  readonly delayMs: number;
  /** The due time in milliseconds since 1970. */
  readonly dueAt: number;
}

/** The data needed to resume an actor and its descendants in another process. */
export interface StoredActor {
  readonly snapshot: Snapshot<unknown>;
  readonly timers: readonly StoredTimer[];
  readonly unnamed: number;
}

interface Scheduled {
  readonly source: AnyActorRef;
  readonly target: AnyActorRef;
  readonly event: EventObject;
  readonly delay: number;
  readonly id: string;
}

interface System {
  readonly scheduler: {
    schedule(source: AnyActorRef, target: AnyActorRef, event: EventObject, delay: number, id: string): void;
  };
  getSnapshot(): { readonly _scheduledEvents: Readonly<Record<string, Scheduled>> };
}

const systemOf = (root: AnyActorRef): System => root.system as unknown as System;

const childrenOf = (actor: AnyActorRef): Readonly<Record<string, AnyActorRef | undefined>> =>
  (actor.getSnapshot() as AnyMachineSnapshot | undefined)?.children ?? {};

/** Yields every actor of a tree with its path. */
function* treeOf(actor: AnyActorRef, path: readonly string[] = []): Generator<[AnyActorRef, readonly string[]]> {
  yield [actor, path];
  for (const [id, child] of Object.entries(childrenOf(actor))) if (child) yield* treeOf(child, [...path, id]);
}

/**
 * Stores an actor with its descendants and timers.
 * @deprecated Kept for programs of 0.2.0. The runtime uses `saveActor` and `restoreActor`.
 */
export class ActorStore {
  readonly #root: AnyActorRef;
  readonly #now: () => number;
  readonly #due = new WeakMap<Scheduled, number>();

  /** `now` returns milliseconds since 1970. */
  constructor(root: AnyActorRef, now: () => number) {
    this.#root = root;
    this.#now = now;
  }

  /** Notes when new timers are due. Call this, or `save`, after every step. */
  noteTimers(): void {
    for (const _ of this.#timers());
  }

  *#timers(): Generator<[Scheduled, number]> {
    for (const scheduled of Object.values(systemOf(this.#root).getSnapshot()._scheduledEvents)) {
      const dueAt = this.#due.get(scheduled) ?? this.#now() + scheduled.delay;
      this.#due.set(scheduled, dueAt);
      yield [scheduled, dueAt];
    }
  }

  /**
   * Call this after every step, because it notes when new timers are due.
   * @throws SynodError `NOT_SERIALISABLE` for an actor whose logic has no name.
   */
  save(unnamed: number): StoredActor {
    const paths = new Map(treeOf(this.#root));
    for (const [actor, path] of paths) if (path.length > 0 && typeof actor.src !== 'string') throw unnamedLogic(path);
    const timers: StoredTimer[] = [];
    for (const [scheduled, dueAt] of this.#timers()) {
      const { event, delay: delayMs, id } = scheduled;
      const source = paths.get(scheduled.source);
      const target = paths.get(scheduled.target);
      // Drop the timers of actors that have ended.
      if (source && target) timers.push({ source, target, id, event, delayMs, dueAt });
    }
    return { snapshot: this.#root.getPersistedSnapshot(), timers, unnamed };
  }

  /** Returns the stored actors that XState silently skipped, because the machine no longer has their logic. */
  missing({ snapshot }: StoredActor): readonly string[] {
    const paths = new Set(Array.from(treeOf(this.#root), ([, path]) => path.join('/')));
    return storedPaths(snapshot).filter((path) => !paths.has(path));
  }

  /** Restarts stored timers with their remaining time. Overdue timers fire immediately. */
  restore({ timers }: StoredActor): void {
    const actors = new Map(Array.from(treeOf(this.#root), ([actor, path]) => [JSON.stringify(path), actor]));
    const now = this.#now();
    for (const { source, target, id, event, delayMs, dueAt } of [...timers].sort((a, b) => a.dueAt - b.dueAt)) {
      const [from, to] = [source, target].map((path) => actors.get(JSON.stringify(path)));
      // Cap the remaining time at the original delay, in case the clock was set back.
      const leftMs = Math.min(delayMs, Math.max(0, dueAt - now));
      if (from && to) systemOf(this.#root).scheduler.schedule(from, to, event, leftMs, id);
    }
  }
}

/** Returns the paths of all descendants in a persisted snapshot. */
function storedPaths(snapshot: unknown): string[] {
  const { children = {} } = snapshot as {
    readonly children?: Readonly<Record<string, { readonly snapshot: unknown }>>;
  };
  return Object.entries(children).flatMap(([id, child]) => [
    id,
    ...storedPaths(child.snapshot).map((path) => `${id}/${path}`),
  ]);
}

const unnamedLogic = (path: readonly string[]): SynodError =>
  new SynodError(
    'NOT_SERIALISABLE',
    `The actor "${path.join('/')}" cannot be stored, because its logic has no name; list it in setup({ actors }) and spawn it by that name.`,
    { details: { actor: path.join('/') } },
  );
