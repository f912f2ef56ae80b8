import { isCredentialField, LABEL_FIELDS, SECRET_PLACEHOLDER } from './credentials.ts';

// A text may be truncated, or quote a body within a sentence, so this module scans it instead of parsing it.
// Every pattern takes linear time. A truncated text ends with `…`.

const MAY_HOLD_CREDENTIAL = /["=]|:\/\/|eyJ|Bearer |Basic |-----/i;
/** A bearer token, a private key, a password in a URL, which may contain `@`, and a Basic header. */
const KNOWN_FORMAT =
  /(\bBearer )(?:[\w.~+/=-]{12}[\w.~+/=-]*|[\w.~+/=-]+(?=…$))|-----BEGIN [A-Z ]*PRIVATE KEY[\s\S]*|(:\/\/[^\s/:@]*:)[^\s/][^\s/@]*(?:@[^\s/?#"]*)?(?=@|…$)|(Authorization: ?Basic )[\w+/=-]+/gi;
const WEB_TOKEN = /\beyJ[\w-]{8}[\w-]*(\.[\w-]+(?:\.[\w-]*|…$))?/g;
const MULTIPART_FIELD = /(; name="([^"\r\n]*)"\r?\n\r?\n)([^\r\n]+)/g;
const FORM_NAME = /(?<![\w.%[\]-])([\w.%[\]-]+)=/g;
const FORM_VALUE = /"[^"]+"|[^\s&]+/y;
/** A field's name, a string that holds JSON, or a list of entries. */
const JSON_START = /"[\w$@][^"\\]*"\s*:|"\[?\{\\|\[\s*\[\s*"/g;
const JSON_TOKEN = /\s+|[{}[\]:,]|-?\d[\d.eE+-]*|true|false|null/y;
/** A text that is encoded more often than this is hidden whole. */
const MAX_ENCODINGS = 6;
/** Only the end of a longer name counts, because the name is tested for each item of a list. */
const MAX_NAME = 64;

/** A test for further names of fields to hide. */
type Names = ((name: string) => boolean) | undefined;

/** Replaces the credentials within a text, including the fields of JSON and form bodies. The rest stays as it is. */
export const withoutCredentials = (text: string, names?: Names): string => redact(text, 0, names);

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

function redact(text: string, level: number, names: Names): string {
  if (text.length < 5 || !MAY_HOLD_CREDENTIAL.test(text)) return text;
  if (level > MAX_ENCODINGS) return SECRET_PLACEHOLDER;
  let [shown, at] = ['', 0];
  for (let start = matchAt(JSON_START, text, 0); start; start = matchAt(JSON_START, text, at)) {
    const json = redactJson(text, start.index, level, names);
    shown += redactPlainText(text.slice(at, start.index), level, names) + json.shown;
    at = json.end;
  }
  return shown + redactPlainText(text.slice(at), level, names);
}

function redactPlainText(text: string, level: number, names: Names): string {
  const shown = text
    .replace(KNOWN_FORMAT, `$1$2$3${SECRET_PLACEHOLDER}`)
    .replace(WEB_TOKEN, (all, payload) => (payload ? SECRET_PLACEHOLDER : all))
    .replace(MULTIPART_FIELD, (all, head, name, value) =>
      isFormCredential(name, value, names) ? head + SECRET_PLACEHOLDER : all,
    );
  return redactForm(shown, names).replace(/(?<==)[^\s&=]+/g, (value) => {
    if (!/%(22|3D)/i.test(value)) return value;
    const decoded = new URLSearchParams(`v=${value}`).get('v') ?? '';
    const redacted = redact(decoded, level + 1, names);
    return redacted === decoded ? value : encodeURIComponent(redacted);
  });
}

/** A name may be a path, such as `user[password]`. */
const isFormCredential = (name: string, value: unknown, names: Names): boolean =>
  name
    .replace(/%5[BD]/gi, (code) => decodeURIComponent(code))
    .split('.')
    .some((part) => names?.(part) || isCredentialField({}, part, value));

function redactForm(text: string, names: Names): string {
  let [shown, copied, at] = ['', 0, 0];
  for (let field = matchAt(FORM_NAME, text, 0); field; field = matchAt(FORM_NAME, text, at)) {
    const [head, name = ''] = field;
    at = field.index + head.length;
    const value = isFormCredential(name, '', names) && matchAt(FORM_VALUE, text, at)?.[0];
    if (!value || /^(true|false|"")$/.test(value)) continue;
    // In a sentence, `token=7` is a fencing token.
    if (text[field.index - 1] === ' ' && /^\d+\W?$/.test(value) && !isFormCredential(name, 0, names)) continue;
    shown += text.slice(copied, at) + SECRET_PLACEHOLDER;
    at += value.length;
    copied = at;
  }
  return shown + text.slice(copied);
}

/** An open object or list, and its current field. */
interface Container {
  readonly isCredential: boolean;
  readonly isList: boolean;
  readonly labels: Record<string, unknown>;
  /** The token positions in the field `value`, which a later label may hide. A list shares those of its object. */
  readonly values: number[];
  key: string;
}

/** Only a list has a `key` from the start. */
const container = (isCredential: boolean, key?: string, values: number[] = []): Container => ({
  isCredential,
  isList: key !== undefined,
  labels: {},
  values,
  key: key ?? '',
});

/** Redacts from `start` up to the first character that is not JSON. */
function redactJson(
  text: string,
  start: number,
  level: number,
  names: Names,
): { readonly shown: string; readonly end: number } {
  const around: Container[] = [];
  const shown: string[] = [];
  let [current, end] = [container(false), start];
  let previous = '';
  const hides = (value: unknown) =>
    current.isCredential || names?.(current.key) || isCredentialField(current.labels, current.key, value);
  for (let token = jsonTokenAt(text, end); token; token = jsonTokenAt(text, end)) {
    end += token.length;
    if (token === '{' || token === '[') {
      around.push(current);
      // A list's items keep the name of its field, which hides texts but no fencing tokens.
      current = token === '[' ? container(hides(0), current.key, current.values) : container(hides(''));
    } else if (token === '}' || token === ']') current = around.pop() ?? container(false);
    else if (token.startsWith('"')) {
      const value = decodeString(token);
      const isName = matchAt(/\s*:/y, text, end) !== null;
      if (isName) current.key = value.slice(-MAX_NAME);
      else if (LABEL_FIELDS.includes(current.key)) addLabel(current, value, shown);
      else if (current.key === 'value' && value !== '') current.values.push(shown.length);
      const redacted = !isName && value !== '' && hides(value) ? SECRET_PLACEHOLDER : redact(value, level + 1, names);
      if (redacted !== value) token = JSON.stringify(redacted);
      // In a list of entries, the first item names the second.
      if (previous === '[' && around.at(-1)?.isList && !hides('')) current.key = value.slice(-MAX_NAME);
    } else if (/^[-\d]/.test(token)) {
      if (hides(0)) token = `"${SECRET_PLACEHOLDER}"`;
      else if (current.key === 'value') current.values.push(shown.length);
    }
    shown.push(token);
    previous = token.trim() || previous;
  }
  return { shown: shown.join(''), end };
}

/** Keeps a label. If it names a credential, hides the `value` before it among the tokens that are `shown`. */
function addLabel({ labels, key, values }: Container, label: string, shown: string[]): void {
  labels[key] = label.slice(-MAX_NAME);
  if (!isCredentialField(labels, 'value', '')) return;
  const hidesNumbers = isCredentialField(labels, 'value', 0);
  for (const at of values.splice(0))
    if (hidesNumbers || shown[at]?.startsWith('"')) shown[at] = `"${SECRET_PLACEHOLDER}"`;
}

function jsonTokenAt(text: string, start: number): string | undefined {
  if (text[start] !== '"') return matchAt(JSON_TOKEN, text, start)?.[0];
  let end = start + 1;
  while (end < text.length && text[end] !== '"') end += text[end] === '\\' ? 2 : 1;
  return text.slice(start, end + 1);
}

/** Decodes a JSON string, which may lack its end. */
const decodeString = (token: string): string =>
  token
    .slice(1)
    .replace(/\\(?:u[\da-fA-F]{4}|["\\/bfnrt])|"$/g, (part) => (part === '"' ? '' : JSON.parse(`"${part}"`)));
