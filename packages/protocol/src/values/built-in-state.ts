/**
 * The getters that show the state of built-in classes.
 * A file's `lastModified` is left out, because it defaults to the real time.
 */
const GETTERS = new Map([
  ['Blob', ['size', 'type']],
  ['File', ['size', 'type', 'name']],
  ['Request', ['url', 'method', 'headers']],
  ['Response', ['url', 'status', 'statusText', 'headers']],
  ['AbortController', ['signal']],
  ['AbortSignal', ['aborted']],
]);

/** Lists the state of a built-in object that neither its fields, its iteration nor `toJSON` show. */
export function builtInStateOf(instance: object): readonly unknown[] {
  if (instance instanceof ArrayBuffer) return [new Uint8Array(instance)];
  const tag = Object.prototype.toString.call(instance).slice('[object '.length, -1);
  if (/^(Intl\.|(Number|Boolean|BigInt)$)/.test(tag)) return [Object(instance).resolvedOptions?.() ?? String(instance)];
  return GETTERS.get(tag)?.map((name) => Reflect.get(instance, name)) ?? [];
}
