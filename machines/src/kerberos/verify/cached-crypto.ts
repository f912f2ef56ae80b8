import { type EncryptedPart, type Key, seal, unseal } from '../crypto.ts';

// The intruder of a model tries the same few keys on the same few messages in thousands of states.

const MAX_RESULTS = 10_000;
const resultsByPart = new WeakMap<object, Map<string, unknown>>();

function cached<T>(part: object, call: string, compute: () => T): T {
  const results = resultsByPart.get(part) ?? new Map<string, unknown>();
  resultsByPart.set(part, results);
  if (results.size >= MAX_RESULTS) results.clear();
  if (!results.has(call)) results.set(call, compute());
  return results.get(call) as T;
}

export const cachedSeal = <T>(part: EncryptedPart<T>, key: Key, content: T, entropy: string): string =>
  cached(part, `seal ${key} ${entropy} ${JSON.stringify(content)}`, () => seal(part, key, content, entropy));

export const cachedUnseal = <T>(part: EncryptedPart<T>, key: Key, sealed: string): T | null =>
  cached(part, `unseal ${key} ${sealed}`, () => unseal(part, key, sealed));
