import { SECRET_PLACEHOLDER } from '@synod/protocol/internal';

const NAME =
  /(token|secret|password([-_]?(confirm(ation)?|repeat|\d))?|passwd|passphrase|authorization|cookie|credential|(api|access|private|secret)[-_]?key|card[-_]?number|cv[vc]|^(pin|otp|jwt))s?$/i;

/** A JSON Web Token, a bearer token, a private key, and a password or token in a URL. */
const TEXT =
  /\beyJ[\w-]{8,}\.[\w-]+\.[\w-]*|(?<=\bBearer )[\w.~+/=-]{12,}|-----BEGIN [A-Z ]*PRIVATE KEY[\s\S]*|(:\/\/[^\s/:@]*:)[^\s/@]+(?=@)|([?&#]\w*(?:token|secret|password|api_?key)=)[^\s&]+/gi;

/** Whether a field's name suggests a credential. So does `value` in `{ type: 'SET_PASSWORD', value }` and `{ name: 'password', value }`. */
export function isCredentialField(holder: object, key: string, value: unknown): boolean {
  if (key !== 'value') return NAME.test(key) && !(typeof value === 'number' && /tokens?$/i.test(key));
  const { type, name, field } = holder as Readonly<Record<string, unknown>>;
  return [type, name, field].some(
    (label) => typeof label === 'string' && (NAME.test(label) || /password/i.test(label)),
  );
}

/** Replaces the credentials within a text. */
export const withoutCredentials = (text: string): string =>
  text.length < 12 ? text : text.replace(TEXT, `$1$2${SECRET_PLACEHOLDER}`);
