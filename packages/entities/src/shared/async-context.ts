import { AsyncResource } from 'node:async_hooks';

/** The values that each `AsyncLocalStorage` had when this object was created. */
export class AsyncContext {
  readonly #resource = new AsyncResource('synod');

  /** Each run gets a copy, because before Node 24 `enterWith` changes the current resource. */
  run<T>(work: () => T): T {
    return this.#resource.runInAsyncScope(() => new AsyncResource('synod')).runInAsyncScope(work);
  }
}

/** The context in which the app has made a request, by its operation. One from another instance has none. */
export const requestContexts = new WeakMap<object, AsyncContext>();
