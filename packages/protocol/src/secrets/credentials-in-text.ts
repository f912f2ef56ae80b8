import { unlessThrown } from '@synod/statechart/internal';
import { isCredentialField, isSecretHeader, LABEL_FIELDS, SECRET_PLACEHOLDER } from './credentials.ts';

// A text may be truncated, or quote a body within a sentence, so this module scans it instead of parsing it.
// Every pattern takes linear time. A truncated text ends with `…`.

const MAY_HOLD_CREDENTIAL =
  /["=]|:\/\/|eyJ|Bearer |Basic |-----|(?:key|token|secret|password|cookie|authorization)'?:/i;
/** A bearer token, a private key, a password in a URL, which may contain `@`, and a Basic header. */
const KNOWN_FORMAT =
  /(\bBearer )(?:[\w.~+/=-]{12}[\w.~+/=-]*|[\w.~+/=-]+(?=…$))|-----BEGIN [A-Z ]*PRIVATE KEY[\s\S]*|(:\/\/[^\s/:@]*:)[^\s/][^\s/@]*(?:@[^\s/?#"]*)?(?=@|…$)|(Authorization: ?Basic )[\w+/=-]+/gi;
/** A URL's password with a `/`. It follows a colon that starts no port, and ends no drive and no part of an address. */
const PASSWORD_WITH_SLASH =
  /(:\/\/(?![a-z]:[/\\])[^\s/:@[]*:)(?!\d{1,5}[/?#,;)'])([^\s@"]{1,256}(?:@[^\s/?#"]*)?)(?=@|…$)/gi;
const BASIC = /(\bBasic )([\w+/]+=*)/g;
const WEB_TOKEN = /\beyJ[\w-]{8}[\w-]*(\.[\w-]+(?:\.[\w-]*|…$))?/g;
const MULTIPART_FIELD = /(; name="([^"\r\n]*)"\r?\n\r?\n)([^\r\n]+)/g;
/** The name of a header: in a request's text, a quoted argument of `curl`, or an object that `inspect` has printed. */
const HEADER_NAME = /(?<![\w-])([\w-]+)('?: ?'?)((?:Bearer|Basic) )?/gi;
const QUOTED_HEADER_VALUE = /[^'\r\n]*/y;
const HEADER_VALUE = /[^\r\n]*/y;
const FORM_NAME = /(?<![\w.%[\]-])([\w.%[\]-]+)=/g;
const FORM_VALUE = /"[^"]+"|[^\s&]+/y;
/** A field's name, a string that holds JSON, or a list of entries. */
const JSON_START = /"[\w$@][^"\\]*"\s*:|"\[?\{\\|\[\s*\[\s*"/g;
const JSON_TOKEN = /\s+|[{}[\]:,]|-?\d[\d.eE+-]*|true|false|null/y;
/** A text that is encoded more often than this is hidden whole. */
const MAX_ENCODINGS = 6;
/** Only the end of a longer name counts, because the name is tested for each item of a list. */
const MAX_NAME = 64;

interface Scan {
  /** A test for further names of fields to hide. */
  readonly names?: ((name: string) => boolean) | undefined;
  /** Receives each secret, as it is written and as it is decoded. */
  readonly found?: ((secret: string) => void) | undefined;
  /** Whether to keep what the traces of 0.5.0 kept. */
  readonly isSavedTrace?: boolean;
}

/** Replaces the credentials within a text, including the fields of JSON and form bodies. The rest stays as it is. */
export const withoutCredentials = (text: string, scan: Scan = {}): string => redact(text, 0, scan);

/** Reports a secret of a URL, a form or a header, and returns the placeholder. */
function hidden(secret: string, { found }: Scan): string {
  for (const form of found ? [secret, secret.replaceAll('+', ' ')] : [])
    found?.(unlessThrown(() => decodeURIComponent(form)) ?? form);
  found?.(secret);
  return SECRET_PLACEHOLDER;
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

function redact(text: string, level: number, scan: Scan): string {
  if (text.length < 5 || !MAY_HOLD_CREDENTIAL.test(text)) return text;
  if (level > MAX_ENCODINGS) return SECRET_PLACEHOLDER;
  let shown = '';
  let at = 0;
  for (let start = matchAt(JSON_START, text, 0); start; start = matchAt(JSON_START, text, at)) {
    const json = redactJson(text, start.index, level, scan);
    shown += redactPlainText(text.slice(at, start.index), level, scan) + json.shown;
    at = json.end;
  }
  return shown + redactPlainText(text.slice(at), level, scan);
}

function redactPlainText(text: string, level: number, scan: Scan): string {
  const known = text.replace(KNOWN_FORMAT, (all, bearer, url, basic) => {
    const head: string = bearer ?? url ?? basic ?? '';
    return head + hidden(all.slice(head.length), scan);
  });
  const shown = known
    .replace(PASSWORD_WITH_SLASH, (all, head, password) => (scan.isSavedTrace ? all : head + hidden(password, scan)))
    .replace(WEB_TOKEN, (all, payload) => (payload ? hidden(all, scan) : all))
    .replace(BASIC, (all, head, code) => (!scan.isSavedTrace && isLogin(code) ? head + hidden(code, scan) : all))
    .replace(MULTIPART_FIELD, (all, head, name, value) =>
      isFormCredential(name, value, scan) ? head + hidden(value, scan) : all,
    );
  return redactForm(scan.isSavedTrace ? shown : redactHeaders(shown, scan), scan).replace(
    /(?<==)[^\s&=]+/g,
    (value) => {
      if (!/%(22|3D)/i.test(value)) return value;
      const decoded = new URLSearchParams(`v=${value}`).get('v') ?? '';
      const redacted = redact(decoded, level + 1, scan);
      return redacted === decoded ? value : encodeURIComponent(redacted);
    },
  );
}

/** Whether a text is the base64 of `user:password` in printable ASCII. */
const isLogin = (code: string): boolean => /^[ -9;-~]*:[ -~]*$/.test(unlessThrown(() => atob(code)) ?? '');

/** A name may be a path, such as `user[password]`. */
const isFormCredential = (name: string, value: unknown, scan: Scan): boolean =>
  name
    .replace(/%5[BD]/gi, (code) => decodeURIComponent(code))
    .split('.')
    .some((part) => scan.names?.(part) || isCredentialField({}, part, value, scan.isSavedTrace));

/** A word such as `token` also occurs in sentences, so it counts only at the start of a line of HTTP. */
function isHeaderCredential(text: string, at: number, name: string, scan: Scan): boolean {
  if (isSecretHeader(name)) return true;
  return (name.includes('-') || text.endsWith('\r\n', at)) && isFormCredential(name, '', scan);
}

function redactHeaders(text: string, scan: Scan): string {
  let shown = '';
  let copied = 0;
  let at = 0;
  for (let header = matchAt(HEADER_NAME, text, 0); header; header = matchAt(HEADER_NAME, text, at)) {
    const [head, name = '', colon = '', scheme] = header;
    at = header.index + head.length;
    // The end of a bearer token is known, so the rest of its line stays.
    if (scheme && text.startsWith(SECRET_PLACEHOLDER, at)) continue;
    if (!isHeaderCredential(text, header.index, name, scan)) continue;
    const isQuoted = colon.endsWith("'") || text[header.index - 1] === "'";
    const value = matchAt(isQuoted ? QUOTED_HEADER_VALUE : HEADER_VALUE, text, at)?.[0];
    if (!value || value === SECRET_PLACEHOLDER) continue;
    shown += text.slice(copied, at) + hidden(value, scan);
    at += value.length;
    copied = at;
  }
  return shown + text.slice(copied);
}

function redactForm(text: string, scan: Scan): string {
  let shown = '';
  let copied = 0;
  let at = 0;
  for (let field = matchAt(FORM_NAME, text, 0); field; field = matchAt(FORM_NAME, text, at)) {
    const [head, name = ''] = field;
    at = field.index + head.length;
    const value = isFormCredential(name, '', scan) && matchAt(FORM_VALUE, text, at)?.[0];
    if (!value || /^(true|false|"")$/.test(value)) continue;
    // In a sentence, `token=7` is a fencing token.
    if (text[field.index - 1] === ' ' && /^\d+\W?$/.test(value) && !isFormCredential(name, 0, scan)) continue;
    shown += text.slice(copied, at) + hidden(value.replace(/^"(.*)"$/s, '$1'), scan);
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
  scan: Scan,
): { readonly shown: string; readonly end: number } {
  const around: Container[] = [];
  const shown: string[] = [];
  let current = container(false);
  let end = start;
  let previous = '';
  const hides = (value: unknown) =>
    current.isCredential ||
    scan.names?.(current.key) ||
    isCredentialField(current.labels, current.key, value, scan.isSavedTrace);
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
      else if (LABEL_FIELDS.includes(current.key)) addLabel(current, value, shown, scan);
      else if (current.key === 'value' && value !== '') current.values.push(shown.length);
      if (!isName && value !== '' && hides(value)) token = hiddenToken(token, scan);
      else {
        const redacted = redact(value, level + 1, scan);
        if (redacted !== value) token = JSON.stringify(redacted);
      }
      // In a list of entries, the first item names the second.
      if (previous === '[' && around.at(-1)?.isList && !hides('')) current.key = value.slice(-MAX_NAME);
    } else if (/^[-\d]/.test(token)) {
      if (hides(0)) token = hiddenToken(token, scan);
      else if (current.key === 'value') current.values.push(shown.length);
    }
    shown.push(token);
    previous = token.trim() || previous;
  }
  return { shown: shown.join(''), end };
}

/** Keeps a label. If it names a credential, hides the `value` before it among the tokens that are `shown`. */
function addLabel({ labels, key, values }: Container, label: string, shown: string[], scan: Scan): void {
  labels[key] = label.slice(-MAX_NAME);
  if (!isCredentialField(labels, 'value', '', scan.isSavedTrace)) return;
  const hidesNumbers = isCredentialField(labels, 'value', 0, scan.isSavedTrace);
  for (const at of values.splice(0))
    if (hidesNumbers || shown[at]?.startsWith('"')) shown[at] = hiddenToken(shown[at] ?? '', scan);
}

/** As `hidden`, for a string or a number of JSON. */
function hiddenToken(token: string, { found }: Scan): string {
  const secret = token.startsWith('"') ? decodeString(token) : token;
  found?.(secret);
  return secret === SECRET_PLACEHOLDER ? token : `"${SECRET_PLACEHOLDER}"`;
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
