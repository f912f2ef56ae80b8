import { SECRET_PLACEHOLDER, type SecretPolicy } from '@synod/protocol/internal/secrets';

const MAX_DEPTH = 3;
const MAX_FIELDS = 20;
const MAX_TEXT_LENGTH = 100;
const OMITTED = '…';

/** The fields of a small list or plain object. No getter runs: the getter itself stands for its value. */
export function fieldsOf(value: unknown): [key: string, value: unknown][] | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const prototype = Object.getPrototypeOf(value);
  if (!Array.isArray(value) && prototype && Object.getPrototypeOf(prototype)) return undefined;
  const keys = Object.keys(value);
  if (keys.length > MAX_FIELDS) return undefined;
  return keys.map((key) => {
    const field = Object.getOwnPropertyDescriptor(value, key);
    return [key, field?.get ?? field?.value];
  });
}

/** Whether parameters have a secret field, or name one beside another value, as in `{ field: 'pin', is: 1234 }`. */
export function mentionsSecret(params: unknown, policy: SecretPolicy, namesSecret: (text: string) => boolean): boolean {
  const visit = (holder: unknown, path: readonly string[], isAlone: boolean): boolean => {
    if (typeof holder === 'string') return !isAlone && namesSecret(holder);
    const fields = (path.length <= MAX_DEPTH && fieldsOf(holder)) || [];
    return fields.some(
      ([key, value]) =>
        namesSecret(key) ||
        policy.hides(path, Object(holder), key, value) ||
        visit(value, [...path, key], isAlone && fields.length === 1),
    );
  };
  return visit(params, ['params'], true);
}

/** Writes a constant as JavaScript. `…` replaces functions, instances of classes, and large or deep parts. */
export function constantText(value: unknown, policy: SecretPolicy, isSecret: boolean, depth = 0): string {
  if (value === undefined || value === null || typeof value === 'boolean') return String(value);
  if (isSecret) return SECRET_PLACEHOLDER;
  if (typeof value === 'string') {
    const text = policy.text(value);
    return JSON.stringify(text.length > MAX_TEXT_LENGTH ? text.slice(0, MAX_TEXT_LENGTH) + OMITTED : text);
  }
  if (typeof value === 'number' || typeof value === 'bigint' || value instanceof RegExp)
    return policy.text(String(value));
  const fields = depth < MAX_DEPTH && fieldsOf(value);
  if (!fields) return OMITTED;
  const textOf = (inner: unknown) => constantText(inner, policy, false, depth + 1);
  if (Array.isArray(value)) return `[${fields.map(([, item]) => textOf(item)).join(', ')}]`;
  const texts = fields.map(([key, inner]) => `${policy.text(key)}: ${textOf(inner)}`);
  return texts.length > 0 ? `{ ${texts.join(', ')} }` : '{}';
}
