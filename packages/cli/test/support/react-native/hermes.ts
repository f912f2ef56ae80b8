import { type Context, createContext, runInContext } from 'node:vm';
import { onTestFinished } from 'vitest';

/** Removes what V8 has and Hermes lacks in at least one release of React Native since 0.81. */
const AS_HERMES = `
  const remove = (holder, names) => names.split(' ').forEach((name) => delete holder[name]);
  // Hermes has WeakRef only in the New Architecture.
  remove(globalThis, 'WeakRef FinalizationRegistry SharedArrayBuffer Atomics WebAssembly Iterator Float16Array');
  remove(Array.prototype, 'toSorted');
  remove(Array, 'fromAsync');
  remove(Object, 'groupBy');
  remove(Map, 'groupBy');
  remove(Promise, 'withResolvers try');
  remove(String.prototype, 'isWellFormed toWellFormed');
  remove(Set.prototype, 'union intersection difference symmetricDifference isSubsetOf isSupersetOf isDisjointFrom');
  remove(Intl, 'DisplayNames ListFormat Locale PluralRules RelativeTimeFormat Segmenter');
  const iterators = Object.getPrototypeOf(Object.getPrototypeOf([].values()));
  remove(iterators, 'map filter take drop flatMap reduce toArray forEach some every find');

  const { toString } = Function.prototype;
  Function.prototype.toString = function () {
    const text = toString.call(this);
    const parameters = Array.from({ length: this.length }, (_, at) => 'a' + at).join(', ');
    return text.endsWith('{ [native code] }') ? text : 'function ' + this.name + '(' + parameters + ') { [bytecode] }';
  };`;

export interface Device {
  readonly context: Context;
  /** The console output of the app, and its uncaught errors. */
  readonly complaints: string[];
  /** Calls into the app, as the native side does. */
  call(callback: () => void): void;
}

/** A context with the globals of Hermes, and those that React Native adds before it runs a bundle. */
export function createDevice(): Device {
  const complaints: string[] = [];
  const timers = new Map<number, NodeJS.Timeout>();
  let count = 0;
  let isOn = true;
  const complain = (...parts: unknown[]) => void complaints.push(parts.join(' '));
  const call = (callback: () => void) => {
    try {
      if (isOn) callback();
    } catch (error) {
      complain('Uncaught', Object(error).stack ?? error);
    }
  };
  const context = createContext({
    console: {
      log: complain,
      warn: complain,
      error: complain,
      assert: (holds: unknown) => holds || complain('assert'),
    },
    performance: { now: () => performance.now() },
    queueMicrotask: (callback: () => void) => queueMicrotask(() => call(callback)),
    setTimeout(callback: () => void, ms?: number) {
      timers.set(++count, setTimeout(call, ms, callback));
      return count;
    },
    clearTimeout: (id: number) => clearTimeout(timers.get(id)),
    TextEncoder,
    atob,
    btoa,
  });
  runInContext(`{${AS_HERMES}}`, context);
  onTestFinished(() => {
    isOn = false;
    for (const timer of timers.values()) clearTimeout(timer);
  });
  return { context, complaints, call };
}
