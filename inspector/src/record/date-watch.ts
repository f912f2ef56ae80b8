type Method = (...args: unknown[]) => unknown;
type Report = (date: Date, time: number) => void;

/** The receivers of the running calls of `watchingDates`. */
const watchers: ((date: Date) => void)[] = [];
/** The wrapper of each method. An app or its fake timers may replace a method, or `Date`, between two steps. */
const wrappers = new WeakMap<Method, Method>();
const originals = new WeakMap<object, Method>();
const namesByPrototype = new WeakMap<object, readonly string[]>();

function apply(real: Method, self: Date, args: unknown[]): unknown {
  for (const watcher of watchers) watcher(self);
  return real.apply(self, args);
}

/** A proxy keeps the method's name and length. */
function wrapperOf(method: Method): Method {
  const known = wrappers.get(method);
  if (known) return known;
  const wrapper = new Proxy(method, { apply });
  wrappers.set(method, wrapper);
  originals.set(wrapper, method);
  return wrapper;
}

function methodNamesOf(prototype: object): readonly string[] {
  const known = namesByPrototype.get(prototype);
  if (known) return known;
  const names = Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([name, { writable }]) => writable && name !== 'constructor' && name !== 'toJSON')
    .map(([name]) => name);
  namesByPrototype.set(prototype, names);
  return names;
}

/** An assignment is faster than `Reflect.set`. */
function replace(prototype: Record<string, unknown>, name: string, method: Method): void {
  try {
    prototype[name] = method;
  } catch {
    // The app has frozen the prototype since its first step.
  }
}

/** Runs synchronous code, and reports each date on which it calls a method, with its time before that call. */
export function watchingDates<T>(report: Report, run: () => T): T {
  const prototype: Record<string, Method | undefined> = Object(Date.prototype);
  const getTime = originals.get(Date.prototype.getTime) ?? Date.prototype.getTime;
  const replaced: { name: string; real: Method; wrapper: Method }[] = [];
  for (const name of methodNamesOf(prototype)) {
    const real = prototype[name];
    // An outer step may have replaced the method.
    if (typeof real !== 'function' || originals.has(real)) continue;
    const wrapper = wrapperOf(real);
    replace(prototype, name, wrapper);
    replaced.push({ name, real, wrapper });
  }
  watchers.push((date) => report(date, Number(getTime.call(date))));
  try {
    return run();
  } finally {
    watchers.pop();
    // A replacement by the app stays.
    for (const { name, real, wrapper } of replaced) if (prototype[name] === wrapper) replace(prototype, name, real);
  }
}
