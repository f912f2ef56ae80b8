import { createKvClient, type KvChange, type KvPosition } from '@synod/kv/client';
import { isSynodError } from '@synod/protocol';
import { lastValueFrom, map, type Subscription, takeUntil, timer, toArray } from 'rxjs';
import { sleep } from '../nemesis.ts';
import { ignoreStoreError, type TrackedClient } from './client.ts';
import { matchesFilter, type TrackedSnapshot, type WatchRecord } from './records.ts';

const POLL_MS = 250;
/** How long each node is watched directly after `KV_COMPACTED`. */
const PROBE_MS = 3_000;
/** The chance that a short watch unsubscribes after a change, and subscribes again from its position. */
const RESUME_CHANCE = 0.02;

export interface WatcherOptions extends Pick<WatchRecord, 'filter' | 'from'> {
  /** A short watch is replaced after some seconds. The others last until the run ends. */
  readonly isShort?: boolean;
}

/** Runs one watch after the other, and records them. */
export class Watcher {
  readonly #client: TrackedClient;
  readonly #options: WatcherOptions;
  #watch: WatchRecord | undefined;
  #subscription: Subscription | undefined;
  #position: KvPosition | undefined;

  constructor(client: TrackedClient, options: WatcherOptions) {
    this.#client = client;
    this.#options = options;
  }

  async run(stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      const start = await this.#readStart();
      if (start && !stop.aborted) await this.#follow(start, stop);
      await sleep(POLL_MS, stop);
    }
  }

  /** Whether the current watch has delivered a value of the client `writer` for each key that matches its filter. */
  hasSeen(writer: string, keys: readonly string[]): boolean {
    const hasKey = (wanted: string) =>
      this.#watch?.changes.findLast(([key, value]) => key === wanted && value?.startsWith(`${writer}.`));
    return keys.filter((key) => matchesFilter(this.#options.filter, key)).every(hasKey);
  }

  markSilent(): void {
    if (this.#watch?.outcome === 'closed') this.#watch.outcome = 'silent';
  }

  /** Undefined if the read fails, or the key does not exist yet. */
  async #readStart(): Promise<{ read?: TrackedSnapshot; position?: KvPosition } | undefined> {
    const { filter, from } = this.#options;
    if (from === 'now') return {};
    if ('prefix' in filter) return this.#client.readPage({ ...filter, limit: 10_000 });
    const { kv, name: client, context } = this.#client;
    const invokedAt = context.now();
    const entry = await kv.get(filter.key).catch(ignoreStoreError);
    if (!entry) return undefined;
    const read: TrackedSnapshot = {
      ...{ type: 'snapshot', by: 'get', client, invokedAt, returnedAt: context.now(), prefix: filter.key },
      ...{ next: filter.key, entries: [[filter.key, entry.value, entry.revision]] },
    };
    return { read, position: from === 'position' ? String(entry.position) : entry.revision };
  }

  async #follow({ read, position }: { read?: TrackedSnapshot; position?: KvPosition }, stop: AbortSignal) {
    const { name: client, context, draw, endpoints } = this.#client;
    const { now, records, signal } = context;
    const { filter, from, isShort } = this.#options;
    const watch: WatchRecord = {
      ...{ type: 'watch', client, filter, from, ...(read && { read }) },
      ...{ invokedAt: now(), endedAt: now(), outcome: 'closed', changes: [] },
    };
    records.push(watch);
    [this.#watch, this.#position] = [watch, position];
    const known = endpoints();
    // Replace the watch once two of its endpoints were removed, because a client never learns new ones. It must
    // survive one removal.
    const isOutdated = () => known.filter((url) => !endpoints().includes(url)).length > 1;
    const end = isShort ? now() + draw.between(1_000, 15_000) : Infinity;
    this.#subscribe(watch);
    while (!stop.aborted && watch.outcome !== 'error' && (now() < end || signal.aborted) && !isOutdated())
      await sleep(POLL_MS, stop);
    this.#subscription?.unsubscribe();
    if (watch.outcome !== 'error') watch.endedAt = now();
    if (watch.error === 'KV_COMPACTED' && this.#position !== undefined) watch.probes = await this.#probe(known);
  }

  #subscribe(watch: WatchRecord): void {
    const { kv, draw, context } = this.#client;
    const fail = (error: string) => Object.assign(watch, { outcome: 'error', error, endedAt: context.now() });
    this.#subscription = kv.watch(watch.filter, this.#position).subscribe({
      next: (change) => {
        watch.changes.push(this.#delivery(change));
        this.#position = change.position ?? change.revision;
        if (!this.#options.isShort || draw.between(0, 1) >= RESUME_CHANCE) return;
        this.#subscription?.unsubscribe();
        watch.resumedAt = context.now();
        this.#subscribe(watch);
      },
      error: (error) => fail(isSynodError(error) ? error.code : String(error)),
      complete: () => fail('no error'),
    });
  }

  /** Asks each of the watch's endpoints alone to continue from the last position. */
  async #probe(known: readonly string[]): Promise<NonNullable<WatchRecord['probes']>> {
    const { endpoints, context } = this.#client;
    const names = new Map(Object.entries(context.apis()).map(([node, url]) => [url, node]));
    const probes = endpoints().map(async (url, at) => {
      if (!known.includes(url)) return [];
      const changes$ = createKvClient({ endpoints: [url] })
        .watch(this.#options.filter, this.#position)
        .pipe(
          map((change) => this.#delivery(change)),
          takeUntil(timer(PROBE_MS)),
          toArray(),
        );
      const changes = await lastValueFrom(changes$).catch(ignoreStoreError);
      return changes ? [{ node: names.get(url) ?? `the node behind proxy ${at + 1}`, changes }] : [];
    });
    return (await Promise.all(probes)).flat();
  }

  #delivery({ key, value, revision }: KvChange): WatchRecord['changes'][number] {
    return [key, value, revision, this.#client.context.now()];
  }
}
