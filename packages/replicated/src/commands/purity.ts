import nodeCrypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { replaceClock, replaceProperty } from '@synod/statechart/internal';

// Finds out whether `apply` reads the clock or draws a random number. The watched functions give their true results,
// and the refusal follows the call. If they threw, `apply` could catch that, and a library for ids could be left with
// an unfilled pool.

/** Thrown for a command whose `apply` has read the clock or drawn a random number. */
export class ImpureApply extends Error {
  constructor(source: string) {
    super(
      `apply has called ${source}, which gives each replica and each restart another value. Call it before execute, and put the value into the command.`,
    );
  }
}

/** The first watched function that was called since the last watch began. */
let called: string | undefined;

/** Returns a function that acts like `own`, and notes its calls. */
const watched = <Own extends object>(own: Own, source: string): Own =>
  new Proxy(own, {
    apply(target, self, args) {
      called ??= source;
      return Reflect.apply(target as () => unknown, self, args);
    },
  });

const SOURCES: readonly (readonly [owner: object, key: string, source: string])[] = [
  [Math, 'random', 'Math.random()'],
  [Object.getPrototypeOf(crypto), 'randomUUID', 'crypto.randomUUID()'],
  [Object.getPrototypeOf(crypto), 'getRandomValues', 'crypto.getRandomValues()'],
  [Object.getPrototypeOf(performance), 'now', 'performance.now()'],
  [process.hrtime, 'bigint', 'process.hrtime.bigint()'],
  [process, 'hrtime', 'process.hrtime()'],
  [process, 'uptime', 'process.uptime()'],
];

let watchesNodeCrypto = false;

/** The functions of `node:crypto` stay replaced, because updating their named imports is too slow for each command. */
function watchNodeCrypto(): void {
  watchesNodeCrypto = true;
  for (const [key, own] of Object.entries(nodeCrypto))
    if (/^(random|generate)/.test(key)) replaceProperty(nodeCrypto, key, watched(own as object, `crypto.${key}()`));
  syncBuiltinESMExports();
}

/** Calls `apply`. @throws ImpureApply if that has read the clock or drawn a random number, whatever its outcome. */
export function refuseImpure<Result>(apply: () => Result): Result {
  if (!watchesNodeCrypto) watchNodeCrypto();
  const undoes = SOURCES.map(([owner, key, source]) =>
    replaceProperty(owner, key, watched(Reflect.get(owner, key), source)),
  );
  undoes.push(replaceClock({ now: watched(Date.now, 'Date.now(), new Date() or Temporal.Now') }));
  called = undefined;
  try {
    const result = apply();
    if (!called) return result;
  } catch (error) {
    if (!called) throw error;
  } finally {
    for (const undo of undoes) undo();
  }
  throw new ImpureApply(called);
}
