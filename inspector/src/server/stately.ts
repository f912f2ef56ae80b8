import { createHash } from 'node:crypto';
import { isName } from '@synod/protocol/internal/define';
import { describeError } from '@synod/statechart/internal';
import type { RawData, WebSocket } from 'ws';
import { readStatelyFrame } from '../record/stately/frames.ts';
import { StatelyTranslator } from '../record/stately/translator.ts';
import type { TraceHub } from './hub.ts';

/** An app that publishes with `@statelyai/inspect`. */
interface App {
  readonly node: string;
  readonly translator: StatelyTranslator;
  /** Counts of the app's recent frames, by hash. */
  readonly seen: RecentCounts;
  socket: WebSocket | undefined;
}

/** The number of frames remembered to detect resends. The library keeps 200 by default. */
const MAX_SEEN = 10_000;
/** The number of disconnected apps remembered for reconnection. */
const MAX_GONE = 64;
/** A sender is disconnected after this many invalid frames. */
const MAX_INVALID = 100;
const CLOSE_INVALID = 4400;

/** Receives `@statelyai/inspect` streams. Each connection becomes a new node, unless it is a reconnect. */
export class StatelyApps {
  readonly #hub: TraceHub;
  #apps: App[] = [];
  #count = 0;

  constructor(hub: TraceHub) {
    this.#hub = hub;
  }

  /** `name` is the app's requested name, from its URL. */
  accept(socket: WebSocket, name: string | null): void {
    let app: App | undefined;
    let backlog = new Map<string, number>();
    let invalid = 0;
    socket.on('message', (data: RawData, isBinary: boolean) => {
      const text = isBinary ? '' : data.toString();
      const hash = createHash('sha1').update(text).digest('base64');
      if (!app) {
        app = this.#open(socket, name, hash);
        backlog = app.seen.counts();
      }
      // After reconnecting, the library resends earlier frames.
      const again = backlog.get(hash) ?? 0;
      if (again > 0) return void backlog.set(hash, again - 1);
      app.seen.add(hash);
      try {
        app.translator.take(readStatelyFrame(text));
      } catch (error) {
        app.translator.drop(describeError(error));
        if (++invalid >= MAX_INVALID)
          socket.close(CLOSE_INVALID, `FRAME_INVALID: ${MAX_INVALID} frames did not match @statelyai/inspect.`);
      }
    });
    socket.on('error', (error) => {
      // The app may be unknown so far, if its first frame was too large.
      app ??= this.#open(socket, name);
      app.translator.note('CONNECTION_FAILED', `connection closed: ${reasonOf(error)}`);
    });
    socket.on('close', () => {
      if (app?.socket !== socket) return;
      app.socket = undefined;
      app.translator.stop();
      this.#hub.node(app.node, false, ABOUT);
    });
  }

  /** Finds or creates the app. `hash` is that of its first frame, if the frame could be read. */
  #open(socket: WebSocket, name: string | null, hash?: string): App {
    const requested = name !== null && isName(name) ? name : undefined;
    const isIts = (seen: RecentCounts): boolean => (hash === undefined ? seen.isEmpty : seen.has(hash));
    const back = this.#apps.find(
      ({ socket: connected, node, seen }) =>
        !connected && isIts(seen) && (requested === undefined || node === requested),
    );
    const app = back ?? this.#begin(requested);
    app.socket = socket;
    this.#hub.node(app.node, true, ABOUT);
    if (back) back.translator.present();
    return app;
  }

  #begin(requested: string | undefined): App {
    const node = this.#freeName(requested);
    const gone = this.#apps.filter((each) => !each.socket && each.node !== node).slice(-MAX_GONE);
    const app: App = {
      node,
      translator: new StatelyTranslator(node, (record) => this.#hub.records([record], [JSON.stringify(record)])),
      seen: new RecentCounts(MAX_SEEN),
      socket: undefined,
    };
    this.#apps = [...gone, ...this.#apps.filter(({ socket }) => socket), app];
    return app;
  }

  /** Returns an unused node name. Unnamed apps are numbered. */
  #freeName(requested: string | undefined): string {
    const isFree = (node: string) => this.#hub.world[node]?.up !== true;
    if (requested !== undefined && isFree(requested)) return requested;
    for (let count = 2; requested !== undefined; count++)
      if (isFree(`${requested}-${count}`)) return `${requested}-${count}`;
    do this.#count++;
    while (this.#hub.world[`app${this.#count}`] !== undefined);
    return `app${this.#count}`;
  }
}

const ABOUT = { from: '@statelyai/inspect' } as const;

/** Describes a connection error, with advice if the cause is known. */
const reasonOf = (error: Error & { readonly code?: string }): string =>
  error.code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH'
    ? 'a frame had more than 16 MB; leave out large values with sanitizeContext and sanitizeEvent'
    : describeError(error);

/** Counts occurrences among the most recent items. */
class RecentCounts {
  readonly #limit: number;
  readonly #counts = new Map<string, number>();
  #order: string[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  has(item: string): boolean {
    return this.#counts.has(item);
  }

  counts(): Map<string, number> {
    return new Map(this.#counts);
  }

  add(item: string): void {
    this.#counts.set(item, (this.#counts.get(item) ?? 0) + 1);
    this.#order.push(item);
    // Trim in large batches, for amortized constant time.
    if (this.#order.length < this.#limit * 2) return;
    for (const old of this.#order.slice(0, -this.#limit)) {
      const count = (this.#counts.get(old) ?? 1) - 1;
      if (count === 0) this.#counts.delete(old);
      else this.#counts.set(old, count);
    }
    this.#order = this.#order.slice(-this.#limit);
  }
}
