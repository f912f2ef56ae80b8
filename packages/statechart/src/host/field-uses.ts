import type { Fields } from './storable.ts';

/**
 * Reports each read and write of a field of `context`, until the returned function is called. XState passes the object
 * itself to the app's functions, so its fields become accessors for that time.
 */
export function trackFields(context: object, onUse: (key: string, value: unknown) => void): () => void {
  const values: Fields = {};
  for (const key of Object.keys(context)) {
    const { value, writable, configurable } = Object.getOwnPropertyDescriptor(context, key) as PropertyDescriptor;
    // A field that cannot be tracked counts as used.
    if (!writable || !configurable) {
      onUse(key, value);
      continue;
    }
    values[key] = value;
    Object.defineProperty(context, key, {
      get() {
        onUse(key, values[key]);
        return values[key];
      },
      set(next: unknown) {
        onUse(key, values[key]);
        values[key] = next;
      },
    });
  }
  return () => {
    for (const key in values)
      if (Object.getOwnPropertyDescriptor(context, key)?.set)
        Reflect.defineProperty(context, key, { value: values[key], writable: true });
  };
}
