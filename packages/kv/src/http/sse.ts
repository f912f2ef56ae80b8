import type { Observable } from 'rxjs';
import type { KvChange } from '../changes.ts';
import { positionOf } from '../position.ts';
import { problemOf } from './problem.ts';

/**
 * Maximum number of bytes buffered for a slow reader.
 * Beyond it, the stream ends, and the client reconnects with its Last-Event-ID.
 */
const MAX_WAITING = 8_388_608;

export interface SseOptions {
  /**
   * The watch's current position. A client reconnects with it, so that a watch of quiet keys does not fall behind the
   * changes that nodes keep.
   */
  readonly position: () => string;
  /** The revision of the watched key at that position, if known. */
  readonly keyRevision?: () => number | undefined;
  /** Interval between comments that keep the connection alive, in milliseconds. */
  readonly heartbeatMs: number;
  /** Ends the stream. */
  readonly signal: AbortSignal;
  readonly onEnd: () => void;
}

const marker = (event: string, position: string, keyRevision?: number): string => {
  const data = /^\d+$/.test(position) ? { revision: Number(position), keyRevision } : { position };
  return `event: ${event}\nid: ${position}\ndata: ${JSON.stringify(data)}\n\n`;
};

/**
 * Converts changes to Server-Sent Events with their position as id, preceded by one `ready` event.
 * If `changes$` fails at once, this function throws that error. A later one is the last event, `problem`.
 */
export function eventStream(changes$: Observable<KvChange>, options: SseOptions): ReadableStream<Uint8Array> {
  const { position, keyRevision, heartbeatMs, signal, onEnd } = options;
  let sentPosition = position();
  let sentKeyRevision: number | undefined;
  const encoder = new TextEncoder();
  let failure: { error: unknown } | undefined;
  let end = () => {};
  const stream = new ReadableStream<Uint8Array>(
    {
      start(controller) {
        const write = (text: string) => {
          controller.enqueue(encoder.encode(text));
          if (controller.desiredSize !== null && controller.desiredSize < -MAX_WAITING) close();
        };
        const progress = () => {
          const revision = keyRevision?.() ?? sentKeyRevision;
          if (sentPosition === position() && revision === sentKeyRevision) return '';
          [sentPosition, sentKeyRevision] = [position(), revision];
          return marker('progress', sentPosition, keyRevision?.());
        };
        const heartbeat = setInterval(() => write(`${progress()}:\n\n`), heartbeatMs);
        let open = true;
        end = () => {
          if (!open) return;
          open = false;
          clearInterval(heartbeat);
          signal.removeEventListener('abort', close);
          subscription?.unsubscribe();
          onEnd();
        };
        const close = () => {
          if (!open) return;
          end();
          const last = progress();
          if (last) controller.enqueue(encoder.encode(last));
          controller.close();
        };
        let subscription: { unsubscribe(): void } | undefined;
        signal.addEventListener('abort', close);
        write(marker('ready', sentPosition));
        subscription = changes$.subscribe({
          next: (change) => {
            sentPosition = positionOf(change);
            if (open) write(`id: ${sentPosition}\ndata: ${JSON.stringify(change)}\n\n`);
          },
          error: (error: unknown) => {
            failure = { error };
            if (open) write(`${progress()}event: problem\ndata: ${JSON.stringify(problemOf(error))}\n\n`);
            close();
          },
          complete: close,
        });
        if (!open) return subscription.unsubscribe();
        if (keyRevision?.() !== undefined) write(progress());
      },
      cancel: () => end(),
    },
    { highWaterMark: 65_536, size: (chunk) => chunk?.byteLength ?? 0 },
  );
  if (failure) throw failure.error;
  return stream;
}
