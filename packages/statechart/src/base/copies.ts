// A bundler can put several copies of Synod into one process, as Next.js does for pages and route handlers.

/** The value that all copies share under `name`. A release that changes the value's shape must change its name. */
export function processWide<T>(name: string, create: () => T): T {
  const key = Symbol.for(`synod.${name}`);
  if (!(key in globalThis)) Object.defineProperty(globalThis, key, { value: create() });
  return Reflect.get(globalThis, key);
}

/** Makes `instanceof` accept the instances of this class from all copies. Subclasses keep the usual test. */
export function recogniseAcrossCopies(type: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(`synod.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      if (this !== type) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && Object.getPrototypeOf(value)?.[brand] === true;
    },
  });
}
