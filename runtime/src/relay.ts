import type { Observer, Subscriber } from 'rxjs';

// The operators of RxJS would add several modules to a bundle for browsers.

/** An observer that handles each value with `next`, and passes on the end of its source. */
export const relayTo = <T>(subscriber: Subscriber<never>, next: (value: T) => void): Observer<T> => ({
  next,
  error: (error) => subscriber.error(error),
  complete: () => subscriber.complete(),
});
