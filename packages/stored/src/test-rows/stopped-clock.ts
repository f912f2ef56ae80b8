let users = 0;
let runningDate: DateConstructor;

/** Runs `work` while `Date` stands still, as if it took less than a millisecond. Calls may overlap. */
export async function withStoppedClock<T>(work: () => Promise<T>): Promise<T> {
  if (users++ === 0) {
    runningDate = Date;
    const now = Date.now();
    globalThis.Date = new Proxy(runningDate, {
      construct: (target, args, subclass) => Reflect.construct(target, args.length > 0 ? args : [now], subclass),
      get: (target, key) => (key === 'now' ? () => now : Reflect.get(target, key)),
    });
  }
  try {
    return await work();
  } finally {
    if (--users === 0) globalThis.Date = runningDate;
  }
}
