import { range } from 'rxjs';
import * as v from 'valibot';

// The service of the tests. It is JavaScript, so that a worker can load it.

/** Indexes of the counters that a server shares with its test. */
export const RUNS = 0;
export const STOPS = 1;
export const ITEMS = 2;

export const procedures = {
  deposit: { output: v.number() },
  echo: { input: v.unknown(), output: v.unknown() },
  lend: { input: v.unknown(), output: v.unknown(), borrows: true },
  hold: { output: v.string() },
  release: {},
  count: { input: v.number(), stream: v.number() },
  burst: { input: v.number(), stream: v.number() },
  exit: {},
};

export function implement(counters) {
  const add = (counter) => Atomics.add(counters, counter, 1) + 1;
  let release;
  const released = new Promise((resolve) => {
    release = () => resolve('released');
  });
  return {
    deposit: () => add(RUNS),
    echo: (value) => value,
    lend: (value) => value,
    hold(_, { signal }) {
      add(RUNS);
      signal.addEventListener('abort', () => add(STOPS));
      return released;
    },
    release,
    async *count(to) {
      add(RUNS);
      try {
        for (let item = 0; item < to; item++) yield add(ITEMS) - 1;
      } finally {
        add(STOPS);
      }
    },
    burst: (to) => range(to),
    exit: () => process.exit(1),
  };
}
