// A test may replace `Date` by a subclass, as `vi.setSystemTime` does. Older dates are no instances of that class.

const parentOf = Object.getPrototypeOf;

const baseOf = (prototype: object): object => (parentOf(parentOf(prototype)) ? baseOf(parentOf(prototype)) : prototype);

/** The prototype that has the methods of dates, whichever class the global `Date` is. */
export const DATE_PROTOTYPE = baseOf(Date.prototype) as Date;

/** Whether a value is a date of any class or realm. It reads no property of ordinary objects, which may be watched. */
export function isDate(value: unknown): value is Date {
  if (typeof value !== 'object' || value === null) return false;
  if (value instanceof Object) return Object.prototype.isPrototypeOf.call(DATE_PROTOTYPE, value);
  return parentOf(value) !== null && Object.prototype.toString.call(value) === '[object Date]';
}

/** Whether a value is a date of the built-in class, or of the class that replaces it at present. */
export const isPlainDate = (value: unknown): value is Date =>
  isDate(value) && [Date.prototype, baseOf(parentOf(value))].includes(parentOf(value));
