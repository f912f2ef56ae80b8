import { processWide } from '@synod/protocol/internal';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { entitiesClosedError } from '../../errors.ts';
import { isEntityId } from '../../ids.ts';
import { MAX_STREAM_IDS } from '../wire.ts';
import { callerIdentity } from './keys.ts';
import { HttpRefusal, invalidField, PRIVATE_HEADERS } from './problems.ts';
import { readJsonBody } from './request.ts';
import type { EntityService } from './service.ts';
import { ViewStream } from './stream.ts';
import { SharedWatches } from './watch.ts';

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

async function streamIdsOf(request: Request): Promise<string[]> {
  const { ids } = Object(await readJsonBody(request, MAX_IDS_BYTES));
  if (Array.isArray(ids) && ids.length > 0 && ids.length <= MAX_STREAM_IDS && ids.every(isEntityId))
    return [...new Set(ids)];
  throw invalidField('ids', `List 1 to ${MAX_STREAM_IDS} ids of 1 to 1,024 bytes each.`);
}

/** The open streams of a handler, their limits, and the watches that they share. */
export class StreamSubscriptions {
  readonly watches: SharedWatches;
  readonly #service: EntityService;
  readonly #streams = new Set<ViewStream>();
  readonly #countsByCaller = new Map<string, number>();
  #count = 0;
  #isClosed = false;

  constructor(service: EntityService) {
    this.#service = service;
    this.watches = new SharedWatches(service);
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

  async open(request: Request): Promise<Response> {
    const { signal } = request;
    const siblings = streamsOf(this.#service);
    const identity = callerIdentity(await this.#service.authenticate(request));
    const ids = await streamIdsOf(request);
    for (let waitedMs = 0; waitedMs < REPLACE_MS; waitedMs += RECHECK_MS) {
      const held = this.#countsByCaller.get(identity) ?? 0;
      const fitsAsReplacement = !this.#refusalOf(identity, ids.length - held);
      if (!this.#refusalOf(identity, ids.length) || !fitsAsReplacement) break;
      await new Promise<void>((resolve) => this.#service.instance.clock.setTimer(resolve, RECHECK_MS));
    }
    const refusal = this.#refusalOf(identity, ids.length);
    if (refusal) throw refusal;
    this.#add(identity, ids.length);
    const watches = new Map(ids.map((id) => [id, this.watches.watchOf(id)]));
    const abort = () => stream.end();
    const stream: ViewStream = new ViewStream(this.#service, request, watches, () => {
      signal.removeEventListener('abort', abort);
      this.#streams.delete(stream);
      siblings.delete(stream);
      this.#add(identity, -ids.length);
      for (const [id, watch] of watches) this.watches.stopIfUnused(id, watch);
    });
    this.#streams.add(stream);
    siblings.add(stream);
    const isReloaded = siblings !== streamsOf(this.#service);
    if (signal.aborted || isReloaded) abort();
    else signal.addEventListener('abort', abort);
    return new Response(stream.body, { headers: { ...STREAM_HEADERS } });
  }

  #refusalOf(identity: string, wanted: number): Error | undefined {
    const { maxSubscriptions = 50_000 } = this.#service.options;
    const share = Math.ceil(maxSubscriptions / 10);
    if (this.#isClosed) return entitiesClosedError();
    if ((this.#countsByCaller.get(identity) ?? 0) + wanted > share)
      return new HttpRefusal(429, 'ENTITY_BUSY', `One caller may have ${share} subscriptions; close some pages.`);
    if (this.#count + wanted > maxSubscriptions)
      return new HttpRefusal(503, 'ENTITY_BUSY', 'The server has reached maxSubscriptions; try again later.');
    return undefined;
  }

  #add(identity: string, change: number): void {
    const count = (this.#countsByCaller.get(identity) ?? 0) + change;
    if (count > 0) this.#countsByCaller.set(identity, count);
    else this.#countsByCaller.delete(identity);
    this.#count += change;
  }
}
