/** Replaces a property, and returns the function that restores it exactly. A later replacement by the app stays. */
export function replaceProperty(owner: object, key: string, value: unknown): () => void {
  const own = Object.getOwnPropertyDescriptor(owner, key);
  // To set a property is several times as fast as to define it.
  if (own?.writable) Reflect.set(owner, key, value);
  else Reflect.defineProperty(owner, key, { value, writable: true, configurable: true });
  return () => {
    if (Reflect.get(owner, key) !== value) return;
    if (own?.writable) Reflect.set(owner, key, own.value);
    else if (own) Reflect.defineProperty(owner, key, own);
    else Reflect.deleteProperty(owner, key);
  };
}
