import { SynodError } from '@synod/protocol';
import { TRACE_VERSION } from '@synod/protocol/internal/trace';
import { FILE_LIMITS, type FileLimit, formatOf, LineReader, parseJson } from '@synod/trace/internal';

/** Byte limit for replay files and counterexamples, which are parsed at once. Traces are streamed, with no limit. */
const MAX_WHOLE_BYTES = 256 * 1024 * 1024;

/** Metadata of the run in a file. */
export interface RunFileHeader {
  readonly about: Readonly<Record<string, unknown>>;
  readonly verdict?: string;
  readonly unit: 'ms' | 'step';
}

/** Yields a stream's lines in batches. `name` is used in error messages. @throws SynodError `FILE_UNREADABLE` */
export async function* streamLines(
  bytes: ReadableStream<Uint8Array>,
  name = 'the run',
  limit?: FileLimit,
): AsyncGenerator<readonly string[]> {
  const lines = new LineReader(name, limit);
  const reader = bytes.getReader();
  for (let { done, value } = await reader.read(); !done; { done, value } = await reader.read())
    if (value) yield* lines.batches(value);
  yield lines.end();
}

/** Parses a trace header; undefined if the line is not one. @throws SynodError `TRACE_VERSION`. */
function headOf(line: string): RunFileHeader | undefined {
  const header = tryJson(line);
  if (header?.format !== 'synod-trace') return undefined;
  if (header.version !== 1 && header.version !== TRACE_VERSION)
    throw new SynodError(
      'TRACE_VERSION',
      `The trace has version ${String(header.version)}. This page reads versions 1 to ${TRACE_VERSION}.`,
    );
  return { about: asObject(header.about), unit: 'ms' };
}

/** Reads a replay file or a counterexample: a single JSON document that contains a trace. @throws SynodError */
async function wholeRun(
  file: Blob,
  name: string,
): Promise<{ readonly head: RunFileHeader; readonly lines: readonly string[] }> {
  if (file.size > MAX_WHOLE_BYTES)
    throw new SynodError(
      'FILE_TOO_LARGE',
      'The file is not a trace, and it is too large to be a replay file or a counterexample.',
    );
  const text = await textOf(file, name);
  const format = formatOf(text);
  if (format?.name !== 'replay file' && format?.name !== 'counterexample') throw unknown(text, name);
  const isCounterexample = format.name === 'counterexample';
  const code = isCounterexample ? 'COUNTEREXAMPLE_INVALID' : 'REPLAY_INVALID';
  const run = asObject(parseJson(text, `The ${format.name} ${name}`, code));
  if (!Array.isArray(run.trace))
    throw new SynodError(code, `The ${format.name} ${name} has no trace; record the run again.`);
  const about = Object.fromEntries(
    Object.entries(run).filter(([, value]) => ['string', 'number'].includes(typeof value)),
  );
  const verdict = isCounterexample
    ? [run.property, run.verdict, run.message].filter((part) => typeof part === 'string').join(' ')
    : asObject(run.violation).message;
  return {
    head: {
      about,
      unit: isCounterexample ? 'step' : 'ms',
      ...(typeof verdict === 'string' && verdict !== '' && { verdict }),
    },
    lines: run.trace.map((record) => JSON.stringify(record)),
  };
}

async function textOf(file: Blob, name: string): Promise<string> {
  const all: string[] = [];
  for await (const lines of streamLines(file.stream(), name, FILE_LIMITS.run)) for (const line of lines) all.push(line);
  return all.join('\n');
}

function unknown(text: string, name: string): SynodError {
  const format = formatOf(text);
  const found = format ? `is a ${format.name}; ${format.use}` : text.trim() === '' ? 'is empty' : 'has no run';
  return new SynodError(
    'FILE_UNKNOWN',
    `${name} ${found}. This page opens traces, replay files and counterexamples. To write one, use synod sim --trace, synod sim --save or synod check --save.`,
  );
}

/** Reads the run in a file, yielding its metadata with each batch of lines. @throws SynodError */
export async function* streamRunFile(
  file: Blob,
): AsyncGenerator<{ readonly head: RunFileHeader; readonly lines: readonly string[] }> {
  const name = file instanceof File ? file.name : 'The file';
  let head: RunFileHeader | undefined;
  for await (const read of streamLines(file.stream(), name)) {
    const lines = read.filter((line) => line.trim() !== '');
    if (lines.length === 0) continue;
    head ??= headOf(lines[0] as string);
    if (!head) break;
    yield { head, lines };
  }
  if (!head) yield await wholeRun(file, name);
}

type Fields = Readonly<Record<string, unknown>>;

const asObject = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});

function tryJson(text: string): Fields | undefined {
  try {
    return asObject(JSON.parse(text));
  } catch {
    return undefined;
  }
}
