import type { AnyActorRef, AnyMachineSnapshot, EventObject, Snapshot } from 'xstate';
import { SynodError } from '../errors.ts';

/** A timer as it is stored. Actors are named by the ids on the way down from the root. */
export interface StoredTimer {
  readonly source: readonly string[];
  readonly target: readonly string[];
  readonly id: string;
  readonly event: EventObject;
  readonly delayMs: number;
  /** When it runs out, in milliseconds since 1970. */
  readonly dueAt: number;
}

/** All that a live actor and those below it need to go on in another process. */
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

/** The actors below `actor`, by the ids under which it keeps them. */
const childrenOf = (actor: AnyActorRef): Readonly<Record<string, AnyActorRef | undefined>> =>
  (actor.getSnapshot() as AnyMachineSnapshot | undefined)?.children ?? {};

/** Every actor of a tree with the ids on the way to it. */
function* treeOf(actor: AnyActorRef, path: readonly string[] = []): Generator<[AnyActorRef, readonly string[]]> {
  yield [actor, path];
  for (const [id, child] of Object.entries(childrenOf(actor))) if (child) yield* treeOf(child, [...path, id]);
}

/**
 * Stores an actor with all below it, and with its timers.
 * @deprecated Kept for programs of 0.2.0. The runtime uses `saveActor` and `restoreActor` of `synod/statechart/host`.
 */
export class ActorStore {
  readonly #root: AnyActorRef;
  readonly #now: () => number;
  readonly #due = new WeakMap<Scheduled, number>();

  /** `now`: in milliseconds since 1970. */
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
      const [source, target] = [paths.get(scheduled.source), paths.get(scheduled.target)];
      // An actor that has ended gets nothing any more.
      if (source && target) timers.push({ source, target, id, event, delayMs, dueAt });
    }
    return { snapshot: this.#root.getPersistedSnapshot(), timers, unnamed };
  }

  /**
   * The actors that were stored, and that did not come back, because the machine has no logic of their name any more. XState passes them over.
   */
  missing({ snapshot }: StoredActor): readonly string[] {
    const paths = new Set(Array.from(treeOf(this.#root), ([, path]) => path.join('/')));
    return storedPaths(snapshot).filter((path) => !paths.has(path));
  }

  /** Sets stored timers again, with the time that they have left. One that ran out meanwhile fires at once. */
  restore({ timers }: StoredActor): void {
    const actors = new Map(Array.from(treeOf(this.#root), ([actor, path]) => [JSON.stringify(path), actor]));
    const now = this.#now();
    for (const { source, target, id, event, delayMs, dueAt } of [...timers].sort((a, b) => a.dueAt - b.dueAt)) {
      const [from, to] = [source, target].map((path) => actors.get(JSON.stringify(path)));
      // A clock that was set back must not make a delay longer than it was.
      const leftMs = Math.min(delayMs, Math.max(0, dueAt - now));
      if (from && to) systemOf(this.#root).scheduler.schedule(from, to, event, leftMs, id);
    }
  }
}

/** The actors below one that was stored. */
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
