import { internalsOf } from '@synod/runtime/internal/hosting';
import { processWide } from '@synod/statechart/internal';
import { maxServedOf } from '../../requests/requests.ts';
import { entitiesClosedError } from '../../shared/errors.ts';
import { callerIdentity, userTagOf } from './keys.ts';
import { ListFeed } from './list-feed.ts';
import { ListWatch } from './list-watch.ts';
import { HttpRefusal, PRIVATE_HEADERS } from './problems.ts';
import { readJsonBody } from './request.ts';
import type { EntityService } from './service.ts';
import { ViewStream } from './stream.ts';
import type { Incoming, StreamOptions } from './types.ts';
import { SharedWatches } from './watch.ts';

const DEFAULT_SUBSCRIPTIONS = 50_000;

const MAX_IDS_BYTES = 1_048_576;

/** A client's new stream can arrive before the end of its old one. It waits this long for the room. */
const REPLACE_MS = 500;
const RECHECK_MS = 50;

/** The headers of a stream keep nginx and compressing middleware from holding events back. */
const STREAM_HEADERS = {
  ...PRIVATE_HEADERS,
  'content-type': 'text/event-stream',
  'cache-control': 'no-store, no-transform',
  'x-accel-buffering': 'no',
};

/** The open streams of all handlers of an instance. With `reuse`, each new handler begins a new set. */
const reloadableStreams = processWide('entityStreams', () => new WeakMap<object, Set<ViewStream>>());

function streamsOf({ instance }: EntityService): Set<ViewStream> {
  const streams = reloadableStreams.get(instance) ?? new Set();
  reloadableStreams.set(instance, streams);
  return streams;
}

export const responseOfStream = (body: ReadableStream): Response =>
  new Response(body, { headers: { ...STREAM_HEADERS } });

export const readStreamBody = async (
  request: Request,
): Promise<{ ids?: unknown; kinds?: object; lists?: unknown; deltas?: unknown }> =>
  Object(await readJsonBody(request, MAX_IDS_BYTES));

/** The open streams of a handler, their limits, and the watches that they share. */
export class StreamSubscriptions {
  readonly watches: SharedWatches;
  readonly lists: ListFeed;
  readonly #service: EntityService;
  readonly #streams = new Set<ViewStream>();
  readonly #countsByCaller = new Map<string, number>();
  #count = 0;
  #isClosed = false;

  constructor(service: EntityService) {
    this.#service = service;
    this.watches = new SharedWatches(service);
    this.lists = new ListFeed(service);
    // A new handler may replace another one or run beside it. Only a new request finds out which one serves a route.
    if (internalsOf(service.instance.system).reuse) {
      for (const stream of streamsOf(service)) stream.end();
      reloadableStreams.delete(service.instance);
    }
    const close = () => {
      this.#isClosed = true;
      for (const stream of this.#streams) stream.end(entitiesClosedError());
    };
    service.instance.system.beforeShutdown(close);
    void service.instance.system.closed.then(close);
  }

  async open(incoming: Incoming, readOptions: () => Promise<StreamOptions>): Promise<ReadableStream> {
    const { signal } = incoming.request;
    const siblings = streamsOf(this.#service);
    const caller = await this.#service.authenticateInTime(incoming);
    const identity = callerIdentity(caller);
    const wanted = await readOptions();
    const { ids, lists: requests, ...format } = wanted;
    for (let waitedMs = 0; waitedMs < REPLACE_MS; waitedMs += RECHECK_MS) {
      const fitsAsReplacement = !this.#refusalOf(identity, wanted, this.#countsByCaller.get(identity));
      if (!this.#refusalOf(identity, wanted) || !fitsAsReplacement) break;
      await new Promise<void>((resolve) => this.#service.instance.clock.setTimer(resolve, RECHECK_MS));
    }
    const refusal = this.#refusalOf(identity, wanted);
    if (refusal) throw refusal;
    const allowance = {
      identity,
      room: () => this.#roomOf(identity),
      add: (change: number) => this.#add(identity, change),
    };
    allowance.add(ids.length + requests.size);
    const lists = new Map(
      [...requests].map(([id, request]) => [id, new ListWatch(this.#service, this.lists, request, allowance)]),
    );
    const watches = new Map(ids.map((id) => [id, this.watches.watchOf(id)]));
    const abort = () => stream.end();
    const request = { ...incoming, ...format, user: userTagOf(caller) };
    const stream: ViewStream = new ViewStream(this.#service, request, watches, lists, () => {
      signal.removeEventListener('abort', abort);
      this.#streams.delete(stream);
      siblings.delete(stream);
      allowance.add(-ids.length - requests.size);
      for (const [id, watch] of watches) this.watches.stopIfUnused(id, watch);
    });
    this.#streams.add(stream);
    siblings.add(stream);
    const isReloaded = siblings !== streamsOf(this.#service);
    if (signal.aborted || isReloaded) abort();
    else signal.addEventListener('abort', abort);
    return stream.body;
  }

  /** How many more subscriptions `#refusalOf` would allow a caller. */
  #roomOf(identity: string): number {
    const { maxSubscriptions: max = DEFAULT_SUBSCRIPTIONS } = this.#service.options;
    const held = this.#countsByCaller.get(identity) ?? 0;
    const belowHalf = Math.min(Math.ceil(max / 10) - held, Math.floor(max / 2) - this.#count);
    return Math.max(0, belowHalf, Math.min(Math.ceil(max / 100) - held, Math.floor(max) - this.#count));
  }

  /** `freed` counts the subscriptions that the caller is about to end. */
  #refusalOf(identity: string, { ids, lists }: StreamOptions, freed = 0): Error | undefined {
    if (this.#isClosed) return entitiesClosedError();
    const { maxSubscriptions = DEFAULT_SUBSCRIPTIONS } = this.#service.options;
    const held = this.#countsByCaller.get(identity) ?? 0;
    const change = ids.length + lists.size - freed;
    const own = held + change;
    const all = this.#count + change;
    // A few callers with their full share must leave room for many ordinary ones.
    const share = Math.ceil(maxSubscriptions / (all > maxSubscriptions / 2 ? 100 : 10));
    const maxEntities = maxServedOf(this.#service.instance);
    const added = ids.filter((id) => !this.watches.has(id)).length;
    const entities = added > 0 ? this.watches.size + added - freed : 0;
    if (own > share || (entities > maxEntities / 2 && own > Math.ceil(maxEntities / 100)))
      return new HttpRefusal(429, 'ENTITY_BUSY', 'You follow too many entities at once; close some pages.');
    if (all <= maxSubscriptions && entities <= maxEntities) return undefined;
    const limit = all > maxSubscriptions ? 'maxSubscriptions' : 'half of maxActive';
    this.#service.instance.warn('ENTITY_BUSY', `serveEntities refuses streams, because it has reached ${limit}.`);
    return new HttpRefusal(503, 'ENTITY_BUSY', `The server has reached ${limit}; try again later.`);
  }

  #add(identity: string, change: number): void {
    const count = (this.#countsByCaller.get(identity) ?? 0) + change;
    if (count > 0) this.#countsByCaller.set(identity, count);
    else this.#countsByCaller.delete(identity);
    this.#count += change;
  }
}
