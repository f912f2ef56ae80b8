/** A variable that has a value while a synchronous function runs. */
export class ScopedValue<T> {
  current: T | undefined;

  during<R>(value: T, work: () => R): R {
    const outer = this.current;
    this.current = value;
    try {
      return work();
    } finally {
      this.current = outer;
    }
  }
}
