/** Replaces a property, and returns the function that restores it exactly. A later replacement by the app stays. */
export function replaceProperty(owner: object, key: string, value: unknown): () => void {
  const own = Object.getOwnPropertyDescriptor(owner, key);
  Reflect.defineProperty(owner, key, { value, writable: true, configurable: true });
  return () => {
    if (Reflect.get(owner, key) !== value) return;
    if (own) Reflect.defineProperty(owner, key, own);
    else Reflect.deleteProperty(owner, key);
  };
}
