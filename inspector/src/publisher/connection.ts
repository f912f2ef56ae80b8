import { encodeTrace, type TraceRecord } from '@synod/protocol';
import type { TraceHeader } from '@synod/protocol/internal/trace';
import { readWatchFrame } from '../record/back-channel.ts';
import { DELTAS_FRAME } from '../record/deltas.ts';
import { ContainedSocket } from './contained-socket.ts';
import { LineStream, MAX_WAITING_CHARACTERS, type PublisherSocket } from './stream.ts';

/** The connection that `publishTrace` opens to an inspector. */
export interface Publisher {
  /** Flushes pending records and disconnects. */
  stop(): Promise<void>;
}

/** A trace source that first reports the running actors to each subscriber, as a system's `trace$` does. */
export interface TraceSource {
  subscribe(next: (record: TraceRecord) => void): { unsubscribe(): void };
}

export interface ConnectionOptions {
  /** Opens a connection to the inspector. */
  readonly connect: () => PublisherSocket;
  readonly header: TraceHeader;
  readonly trace$: TraceSource;
  /** The number of records buffered until the first connection opens, to capture the start of a run. Default: 0. */
  readonly early?: number;
  /** Whether to publish only while the inspector is being watched, restarting the trace each time. Default: false. */
  readonly waits?: boolean;
  /** Handles each frame from the inspector that is not a watch frame. */
  readonly heard?: (text: string, reply: (text: string) => void) => void;
  /** Encodes a record as a line. Default: within the limits for viewers. */
  readonly encode?: (record: TraceRecord) => string;
  /** Called after each failed attempt to connect but the first few. `reason` is empty unless the inspector gave one. */
  readonly failed?: (reason: string) => void;
}

const MIN_RETRY_MS = 100;
const MAX_RETRY_MS = 5_000;
/** A connection that lasts this long resets the backoff. */
const SETTLED_MS = 1_000;
/** Failures are reported once the backoff has reached this, so that a quick restart of the inspector goes unnoticed. */
const REPORTED_RETRY_MS = 800;
const CLOSE_MS = 500;

/**
 * Publishes a trace to an inspector, reconnecting as needed. It subscribes to the trace only while connected, except
 * to buffer the `early` records. With `waits`, someone must also be watching. A slow inspector never blocks the
 * system: records are skipped, and a note says how many.
 */
export function publish(options: ConnectionOptions): Publisher {
  const { connect, header, early = 0, waits = false, heard, failed } = options;
  let stopped = false;
  let retryMs = MIN_RETRY_MS;
  let retry: ReturnType<typeof setTimeout> | undefined;
  let socket: PublisherSocket | undefined;
  let feed = early > 0 ? new Feed(options, 0, early) : undefined;

  const again = (reason = ''): void => {
    if (stopped) return;
    if (retryMs >= REPORTED_RETRY_MS) failed?.(reason);
    retry = setTimeout(open, retryMs);
    // In browsers, a timer is a number and needs no `unref`.
    if (typeof retry === 'object') retry.unref?.();
    retryMs = Math.min(MAX_RETRY_MS, retryMs * 2);
  };
  const open = (): void => {
    const opening = attempt(connect);
    if (!opening) return again();
    socket = opening;
    let openedAt = Number.POSITIVE_INFINITY;
    const begin = (): void => {
      if (!feed || feed.lost > 0) feed = new Feed(options, feed?.lost);
      feed.open(opening, header);
    };
    opening.onopen = () => {
      openedAt = performance.now();
      if (waits) opening.send(encodeTrace(header));
      else begin();
    };
    opening.onmessage = ({ data }) => {
      if (String(data) === DELTAS_FRAME) return feed?.useDeltas();
      const isWatched = waits ? readWatchFrame(String(data)) : undefined;
      if (isWatched === undefined) heard?.(String(data), (text) => opening.send(text));
      else if (isWatched && !feed) begin();
      else if (!isWatched) {
        feed?.end();
        feed = undefined;
      }
    };
    opening.onclose = (event) => {
      socket = undefined;
      if (feed?.isOpen) {
        feed.end();
        feed = undefined;
      }
      // Keep backing off if the connection was closed right away.
      if (performance.now() - openedAt >= SETTLED_MS) retryMs = MIN_RETRY_MS;
      again(event?.reason);
    };
  };
  open();

  return {
    async stop() {
      stopped = true;
      clearTimeout(retry);
      feed?.end();
      if (socket) await closed(socket);
    },
  };
}

/** Browsers may throw immediately, for example for `ws:` on an HTTPS page. */
function attempt(connect: () => PublisherSocket): PublisherSocket | undefined {
  try {
    return new ContainedSocket(connect());
  } catch {
    return undefined;
  }
}

/** A trace subscription and its output stream. */
class Feed {
  readonly #stream: LineStream;
  readonly #subscription: { unsubscribe(): void } | undefined;
  readonly #early: number;
  /** The number of buffered records that were discarded. */
  lost = 0;
  isOpen = false;

  constructor({ trace$, encode }: ConnectionOptions, skipped = 0, early = Number.POSITIVE_INFINITY) {
    this.#stream = new LineStream(skipped, encode);
    this.#early = early;
    this.#subscription = trace$.subscribe((record) => {
      const { waiting, waitingCharacters } = this.#stream;
      const isFull = waiting >= this.#early || (Number.isFinite(early) && waitingCharacters > MAX_WAITING_CHARACTERS);
      if (!this.isOpen && isFull) this.#giveUp();
      else if (this.lost === 0) this.#stream.add(record);
    });
    // The buffer may have overflowed synchronously, during `subscribe`.
    if (this.lost > 0) this.#subscription.unsubscribe();
  }

  open(socket: PublisherSocket, header: TraceHeader): void {
    this.isOpen = true;
    this.#stream.open(socket, header);
  }

  useDeltas(): void {
    this.#stream.useDeltas();
  }

  end(): void {
    this.#stream.flush();
    this.#subscription?.unsubscribe();
  }

  /** Discards the full buffer. A later connection starts from the current state. */
  #giveUp(): void {
    this.lost = this.#stream.waiting;
    this.end();
  }
}

function closed(socket: PublisherSocket): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      socket.terminate?.();
      resolve();
    }, CLOSE_MS);
    const before = socket.onclose;
    socket.onclose = () => {
      clearTimeout(timer);
      before?.();
      resolve();
    };
    // This also aborts a socket that is still connecting.
    socket.close();
  });
}
