import { asRecord } from '@synod/testgen/internal/as-record';
import * as v from 'valibot';
import { EdnReader, invalidLineError } from './edn.ts';
import { assertRegisterHistory, type RawJepsenEntry } from './models.ts';

/** Some converters to JSON keep the colon of a keyword. */
const keyword = v.pipe(
  v.string(),
  v.transform((text) => text.replace(/^:/, '')),
);

const fields = v.object({
  process: v.union([v.number(), v.string()]),
  type: v.pipe(keyword, v.picklist(['invoke', 'ok', 'fail', 'info'])),
  f: keyword,
  key: v.optional(v.unknown()),
  value: v.optional(v.unknown(), null),
});

/** The invocation or the end of an operation, as Jepsen records it. */
export interface JepsenEntry extends v.InferOutput<typeof fields> {
  readonly line: number;
  /** NaN if the file has no times. */
  readonly atMs: number;
}

/** The start of an EDN history: optional comments, brackets and a tag, then a map whose first key is a keyword. */
const EDN = /^(?:[\s[(]|;.*\n)*(?:#[\w./-]+\s*)?\{\s*:/;
const JSON_OBJECTS = /^[\s[]*\{\s*"/;

/** The clients' entries in a Jepsen history of any format. @throws SynodError `HISTORY_INVALID`. */
export function parseJepsenEntries(text: string): readonly JepsenEntry[] {
  const isJson = JSON_OBJECTS.test(text);
  const raw = [...(isJson || EDN.test(text) ? entriesOfMaps(text, isJson) : entriesOfLog(text))];
  // Histories of other models may lack fields that registers need.
  assertRegisterHistory(raw);
  return raw.map(({ line, atMs, ...value }) => {
    const entry = v.safeParse(fields, value);
    if (!entry.success)
      throw invalidLineError(
        line,
        `has no valid :${v.getDotPath(entry.issues[0]) ?? 'process'}; an entry looks like {:process 0, :type :invoke, :f :write, :value 1}`,
      );
    return { ...entry.output, line, atMs };
  });
}

/** The clients' entries in a `history.edn`, or in the same maps as JSON. */
function* entriesOfMaps(text: string, isJson: boolean): Generator<RawJepsenEntry> {
  for (const { value, line } of new EdnReader(text, 1, isJson).items()) {
    const entry = asRecord(value);
    if (entry.process === 'nemesis' || entry.process === ':nemesis') continue;
    yield { ...entry, line, atMs: Number(entry.time ?? Number.NaN) / 1e6 };
  }
}

const LOGGED = /(?:^|\s)(\d+)\s+:(invoke|ok|fail|info)\s+:(\S+)(.*)/;
const STAMP = /(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)[,.](\d{3})/;

/** The clients' entries in a `jepsen.log` or a `history.txt`, among any other lines. */
function* entriesOfLog(text: string): Generator<RawJepsenEntry> {
  for (const [index, words] of text.split('\n').entries()) {
    const found = LOGGED.exec(words);
    if (!found) continue;
    const [, process, type, f = '', rest = ''] = found;
    const stamp = STAMP.exec(words.slice(0, found.index));
    const atMs = stamp ? Date.parse(`${stamp[1]}T${stamp[2]}.${stamp[3]}Z`) : Number.NaN;
    const line = index + 1;
    // A failed operation may be followed by text that is not EDN.
    const value = type === 'invoke' || type === 'ok' ? new EdnReader(rest, line).value() : null;
    yield { process: Number(process), type, f, value, line, atMs };
  }
}
