import { isSynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { Observable, type ObservedValueOf, type Subscriber } from 'rxjs';
import type { EntitiesApi } from '../api/types.ts';
import { entitiesClosedError } from '../shared/errors.ts';

/** The open entities of one call of `entities`. */
export interface EntitiesInstance {
  readonly api: EntitiesApi;
  /** Closes the instance. It calls `holdRequests` after its last promises, and answers all earlier requests. */
  leave(holdRequests: () => void): Promise<void>;
}

export type OpenInstance = () => Promise<EntitiesInstance>;

/** A kind of entities on a system with `reuse`. Each load of the app's code replaces its instance. */
export class ReloadableKind {
  /** The wall time of the first load. */
  readonly openedAt: number;
  readonly #system: System;
  /** The number of the load through which each subscriber of `emitted$` came. */
  readonly #subscribers = new Map<Subscriber<ObservedValueOf<EntitiesApi['emitted$']>>, number>();
  #instance: EntitiesInstance | undefined;
  /** Undefined while the app has no open instance. */
  #reopen: OpenInstance | undefined;
  /** The requests that wait for the next instance. Undefined unless the shards are between two instances. */
  #held: (() => void)[] | undefined;
  #lastChange: Promise<unknown> = Promise.resolve();
  #loads = 0;
  #isStopping = false;

  constructor(system: System, openedAt: number) {
    this.openedAt = openedAt;
    this.#system = system;
    system.beforeShutdown(() => {
      this.#isStopping = true;
      return this.close();
    });
    void system.closed.then(() => this.#end());
  }

  get current(): EntitiesApi {
    if (!this.#instance) throw entitiesClosedError();
    return this.#instance.api;
  }

  /** If `open` fails, the previous code runs again. */
  replace(open: OpenInstance): Promise<EntitiesApi> {
    return this.#inTurn(async () => {
      if (this.#isStopping) throw entitiesClosedError();
      try {
        await this.#instance?.leave(() => {
          this.#held = [];
        });
        return await this.#start(open);
      } catch (error) {
        if (this.#reopen)
          await this.#start(this.#reopen).catch((cause: unknown) =>
            this.#system.failed(`Reopening the entities "${this.current.name}"`, cause),
          );
        throw error;
      } finally {
        const held = this.#held ?? [];
        this.#held = undefined;
        for (const release of held) release();
      }
    });
  }

  close(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#instance?.api.close();
      this.#end();
    });
  }

  /**
   * Runs `use` with the current instance, in the order of the calls.
   * Repeats it if a replacement cuts it off without an effect.
   */
  async call<T>(use: (api: EntitiesApi) => T | Promise<T>): Promise<T> {
    const held = this.#held;
    if (held) return new Promise((resolve) => held.push(() => resolve(this.call(use))));
    const api = this.current;
    try {
      return await use(api);
    } catch (error) {
      const isReplaced = this.#held !== undefined || this.current !== api;
      if (isReplaced && isSynodError(error, 'SYSTEM_STOPPED') && error.definite) return this.call(use);
      throw error;
    }
  }

  /** Only the newest load with subscribers gets events, because each load repeats the module's subscriptions. */
  emittedOfNewLoad(): EntitiesApi['emitted$'] {
    const load = ++this.#loads;
    return new Observable((subscriber) => {
      if (!this.#reopen) return subscriber.complete();
      this.#subscribers.set(subscriber, load);
      return () => this.#subscribers.delete(subscriber);
    });
  }

  async #start(open: OpenInstance): Promise<EntitiesApi> {
    this.#instance = await open();
    this.#reopen = open;
    this.current.emitted$.subscribe((emitted) => {
      const subscribers = [...this.#subscribers];
      const newest = subscribers.reduce((max, [, load]) => Math.max(max, load), 0);
      for (const [subscriber, load] of subscribers) if (load === newest) subscriber.next(emitted);
    });
    return this.current;
  }

  #end(): void {
    this.#reopen = undefined;
    for (const subscriber of this.#subscribers.keys()) subscriber.complete();
  }

  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    const changed = this.#lastChange.then(change);
    this.#lastChange = changed.catch(() => {});
    return changed;
  }
}
