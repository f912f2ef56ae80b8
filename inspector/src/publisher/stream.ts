import { encodeTrace, type TraceRecord } from '@synod/protocol';
import { type TraceHeader, VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import { DeltaWriter } from '../record/deltas.ts';

/** The subset of the WebSocket API that a publisher needs, in browsers and Node. */
export interface PublisherSocket {
  readonly bufferedAmount: number;
  readonly readyState: number;
  send(text: string): void;
  close(): void;
  onopen: (() => void) | null;
  onclose: ((event?: { readonly reason?: string }) => void) | null;
  onerror: (() => void) | null;
  onmessage: ((message: { readonly data: unknown }) => void) | null;
  /** Closes the socket immediately. Node only. */
  terminate?(): void;
}

/** Records are skipped while the socket has buffered more than this. */
const MAX_BACKLOG_BYTES = 2 * 1024 * 1024;
/** Minimum time between frames. A write costs far more than a record, and fifty nodes may share a process. */
const FRAME_MS = 20;
/** Maximum characters per frame. At 3 bytes each, this stays under the server's limit of 4 MB. */
const MAX_FRAME = 1_300_000;
/** The most that waits for a connection, or for the end of a turn of the event loop. */
export const MAX_WAITING_CHARACTERS = 16_000_000;
const OPEN = 1;

/**
 * Batches records into frames, one record per line.
 * After an idle period, the batch is sent right after the current event loop turn.
 */
export class LineStream {
  #socket: PublisherSocket | undefined;
  #lines: string[] = [];
  readonly #encode: (record: TraceRecord) => string;
  #characters = 0;
  #deltas: DeltaWriter | undefined;
  #skipped: number;
  #why = 'the inspector was not connected yet';
  #scheduled = false;
  #sentAt = Number.NEGATIVE_INFINITY;

  /** `skipped` is the number of records lost before this stream started. */
  constructor(skipped = 0, encode = (record: TraceRecord) => encodeTrace(record, VIEWER_LIMITS)) {
    this.#encode = encode;
    this.#skipped = skipped;
  }

  /** The number of buffered lines. */
  get waiting(): number {
    return this.#lines.length;
  }

  /** The length of the buffered records. */
  get waitingCharacters(): number {
    return this.#characters;
  }

  /** Sends long lines as deltas from now on. */
  useDeltas(): void {
    this.#deltas ??= new DeltaWriter();
  }

  /** Sends the header and the buffered lines, and starts streaming. */
  open(socket: PublisherSocket, header: TraceHeader): void {
    this.#socket = socket;
    socket.send(encodeTrace(header));
    this.flush();
  }

  readonly add = (record: TraceRecord): void => {
    if ((this.#socket?.bufferedAmount ?? 0) > backlogLimit(record)) {
      this.#skipped++;
      this.#why = 'the inspector was too slow';
      return;
    }
    if (this.#skipped > 0) {
      this.#lines.push(skippedNote(record, this.#skipped, this.#why));
      this.#skipped = 0;
    }
    const whole = fitted(record, this.#encode(record));
    const line = this.#deltas?.write(record, whole) ?? whole;
    this.#lines.push(line);
    this.#characters += line.length;
    if (this.#socket && this.#characters > MAX_WAITING_CHARACTERS) this.flush();
    if (this.#scheduled || !this.#socket) return;
    this.#scheduled = true;
    const waitMs = this.#sentAt + FRAME_MS - performance.now();
    setTimeout(() => this.flush(), Math.max(0, waitMs));
  };

  flush(): void {
    this.#scheduled = false;
    this.#sentAt = performance.now();
    for (const frame of framesOf(this.#lines)) if (this.#socket?.readyState === OPEN) this.#socket.send(frame);
    this.#lines = [];
    this.#characters = 0;
  }
}

/**
 * The backlog above which a record is skipped.
 * Reports of transactions outlast other records, and an empty one is not repeated.
 */
function backlogLimit(record: TraceRecord): number {
  const report = record.type === 'note' ? record.inDoubt : undefined;
  if (record.type === 'spawn' || report?.parts.length === 0) return Number.POSITIVE_INFINITY;
  return report ? 4 * MAX_BACKLOG_BYTES : MAX_BACKLOG_BYTES;
}

/** A note about skipped records, with the timestamp of the given record. */
function skippedNote({ seq, at, node, clock }: TraceRecord, count: number, why: string): string {
  const text = `${count} records were skipped because ${why}`;
  return encodeTrace({ seq, at, node, clock, type: 'note', code: 'TRACE_SKIPPED', text });
}

/** Returns a record's line, or a note if the line is too large for a frame. */
function fitted(record: TraceRecord, line: string): string {
  if (line.length <= MAX_FRAME) return line;
  const { seq, at, node, clock, type } = record;
  const text = `a ${type} record is too large to be shown: it has ${line.length} characters, the maximum is ${MAX_FRAME}`;
  return encodeTrace({ seq, at, node, clock, type: 'note', code: 'RECORD_TOO_LARGE', text });
}

/** Packs lines into as few frames as possible. */
function* framesOf(lines: readonly string[]): Generator<string> {
  let start = 0;
  let length = 0;
  for (const [at, line] of lines.entries()) {
    if (at > start && length + line.length >= MAX_FRAME) {
      yield lines.slice(start, at).join('\n');
      [start, length] = [at, 0];
    }
    length += line.length + 1;
  }
  if (start < lines.length) yield lines.slice(start).join('\n');
}
