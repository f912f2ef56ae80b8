import { isSynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import { newestStayingVersion } from '../../hosts/members.ts';
import { fingerprint } from '../../values/ids.ts';
import { HEARTBEAT_MS, PING_MS, type StreamMessage } from '../wire.ts';
import { DeltaEncoder } from './delta-encoder.ts';
import type { ListWatch } from './list-watch.ts';
import { visibleProgress } from './progress-rules.ts';
import type { EntityService } from './service.ts';
import type { Incoming, StreamFormat } from './types.ts';
import type { SharedWatch } from './watch.ts';

/** The age at which a stream ends. This frees the subscriptions of a reader that is stuck or gone. */
const LIFETIME_MS = 300_000;

/** A stream that has met a migrated entity goes on for this long, so that its other views can load. */
const LEAVE_MS = 1_000;

/** A chunk takes no further message once it has this many characters. */
const CHUNK_LENGTH = 65_536;

/** The most reads of one stream at a time. */
const PARALLEL_READS = 32;

const encoder = new TextEncoder();

const eventText = (message: object): string => `data: ${JSON.stringify(message)}\n\n`;
const commentText = (facts: object): string => `:${JSON.stringify(facts)}\n\n`;

/**
 * The Server-Sent Events of one request.
 * It notes which ids have changed, and computes their views when the reader has room.
 */
export class ViewStream {
  readonly body: ReadableStream<Uint8Array>;
  readonly #service: EntityService;
  readonly #watches: ReadonlyMap<string, SharedWatch>;
  readonly #lists: ReadonlyMap<string, ListWatch>;
  readonly #onEnd: () => void;
  readonly #format: StreamFormat;
  readonly #deltas: DeltaEncoder | undefined;
  readonly #openedAt: number;
  /** For each id that this stream has read, the fingerprint of its last whole message. */
  readonly #sent = new Map<string, string>();
  /** The ids whose change is not sent yet, each with the stream's age at that change. The oldest comes first. */
  readonly #changed = new Map<string, number>();
  readonly #visible = new Set<string>();
  /** Undefined after the end. */
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  #timer: Timer | undefined;
  #leaveTimer: Timer | undefined;
  #isPingDue = false;
  #isReading = false;
  #wake = () => {};

  constructor(
    service: EntityService,
    request: Incoming & StreamFormat & { readonly user: string },
    watches: ReadonlyMap<string, SharedWatch>,
    lists: ReadonlyMap<string, ListWatch>,
    onEnd: () => void,
  ) {
    this.#service = service;
    this.#watches = watches;
    this.#lists = lists;
    this.#onEnd = onEnd;
    this.#format = request;
    this.#deltas = request.deltas && new DeltaEncoder(request.deltas);
    this.#openedAt = service.instance.clock.now();
    this.body = new ReadableStream({
      start: (controller) => {
        this.#controller = controller;
      },
      pull: () => this.#wake(),
      cancel: () => this.#release(),
    });
    for (const watch of watches.values()) {
      watch.listeners.add(this.#onChange);
      if (this.#deltas) watch.progressListeners.add(this.#onChange);
    }
    // Some servers send the headers only with the first bytes.
    this.#write(commentText({ ms: 0, kind: request.kind, user: request.user }));
    for (const list of lists.values())
      list.start(request, { wake: () => this.#wake(), end: (error) => this.end(error) });
    this.#tick(0);
    this.#pump(request).catch((error: unknown) => this.end(error));
  }

  end(error?: unknown): void {
    if (error) this.#write(eventText({ error: this.#service.report(error) }));
    this.#controller?.close();
    this.#release();
  }

  #release(): void {
    if (!this.#controller) return;
    this.#controller = undefined;
    this.#timer?.cancel();
    this.#leaveTimer?.cancel();
    for (const watch of this.#watches.values()) {
      watch.listeners.delete(this.#onChange);
      watch.progressListeners.delete(this.#onChange);
    }
    for (const list of this.#lists.values()) list.stop();
    this.#onEnd();
    this.#wake();
  }

  readonly #onChange = (id: string): void => {
    if (!this.#sent.has(id)) return;
    if (!this.#changed.has(id)) this.#changed.set(id, this.#ageMs);
    this.#wake();
  };

  get #ageMs(): number {
    return Math.round(this.#service.instance.clock.now() - this.#openedAt);
  }

  /** The age up to which all changes have been sent. */
  get #completeMs(): number {
    return this.#changed.values().next().value ?? this.#ageMs;
  }

  #write(text: string): void {
    if (text) this.#controller?.enqueue(encoder.encode(text));
  }

  #tick(ageMs: number): void {
    if (ageMs >= LIFETIME_MS || (ageMs > 0 && this.#needsNewerInstance(ageMs))) return this.end();
    this.#timer = this.#service.instance.clock.setTimer(() => this.#tick(ageMs + PING_MS), PING_MS);
    this.#isPingDue = ageMs > 0;
    if (ageMs % HEARTBEAT_MS === 0) {
      if (!this.#isReading) void this.#readAll();
      // The caller's rights may have changed.
      for (const id of this.#sent.keys()) this.#onChange(id);
    }
    this.#wake();
  }

  /**
   * Whether the stream should end, so that the page's next request may reach a newer instance.
   * A page replaces a stream that has outlived a heartbeat without a gap in its other views.
   */
  #needsNewerInstance(ageMs: number): boolean {
    const { ownership, version } = this.#service.instance;
    const hasNewerHost = newestStayingVersion(ownership()) > version;
    const isOld = ageMs > HEARTBEAT_MS;
    if ([...this.#watches.values()].some(({ snapshot }) => snapshot?.isTooNew)) return hasNewerHost || isOld;
    return hasNewerHost && isOld && [...this.#lists.values()].some(({ hasFailed }) => hasFailed);
  }

  #leaveSoon(): void {
    if (!this.#controller) return;
    this.#leaveTimer ??= this.#service.instance.clock.setTimer(() => {
      this.#leaveTimer = undefined;
      if (this.#needsNewerInstance(0)) this.end();
    }, LEAVE_MS);
  }

  /** Reads each entity once, and again if it is not followed. */
  async #readAll(): Promise<void> {
    const { clock } = this.#service.instance;
    const unread = this.#watches.entries();
    const read = async () => {
      for (const [id, watch] of unread) {
        const isFresh = this.#sent.has(id) && (watch.isFollowing || clock.now() < watch.readAt + HEARTBEAT_MS / 2);
        if (isFresh || !this.#controller) continue;
        watch.readAt = clock.now();
        await watch.refresh();
        if (this.#sent.has(id)) continue;
        this.#sent.set(id, '');
        this.#onChange(id);
      }
    };
    this.#isReading = true;
    await Promise.all(Array.from({ length: Math.min(PARALLEL_READS, this.#watches.size) }, read));
    this.#isReading = false;
  }

  /** One loop serves the whole stream, so that `caller` always runs in the async context of its own request. */
  async #pump(request: Incoming): Promise<void> {
    const { instance } = this.#service;
    while (this.#controller) {
      if (
        (this.#controller.desiredSize ?? 0) > 0 &&
        (this.#isPingDue || this.#changed.size > 0 || this.#hasListMessage)
      ) {
        // After a hot reload, the client reconnects to the new code.
        if (instance !== this.#service.instance) return this.end();
        this.#flush(this.#changed.size > 0 ? await this.#service.authenticateInTime(request) : undefined);
      } else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }

  get #hasListMessage(): boolean {
    return [...this.#lists.values()].some(({ hasMessage }) => hasMessage);
  }

  /** Lists go first, because the client takes any other line as a sign that they are current. */
  #flushLists(): void {
    for (const [id, list] of this.#lists) {
      const message = list.takeMessage();
      if (message) this.#write(eventText({ ms: this.#completeMs, kind: this.#format.kind, id, ...message }));
    }
  }

  #flush(caller: unknown): void {
    this.#flushLists();
    const hadAccess = this.#visible.size > 0 && this.#lists.size === 0;
    const { kind } = this.#format;
    let chunk = '';
    for (const id of this.#changed.keys()) {
      if (chunk.length >= CHUNK_LENGTH) break;
      this.#changed.delete(id);
      const news = this.#newsOf(id, caller);
      if (news) chunk += eventText({ ms: this.#completeMs, kind, ...news });
    }
    if (this.#isPingDue) chunk += commentText({ ms: this.#completeMs, kind });
    this.#isPingDue = false;
    this.#write(chunk);
    if (hadAccess && this.#visible.size === 0) this.end();
  }

  /** Returns undefined if the reader knows all that it may see. */
  #newsOf(id: string, caller: unknown): object | undefined {
    const message = this.#messageOf(id, caller);
    const json = JSON.stringify({ ...message, id: undefined });
    const { snapshot, progress } = this.#watches.get(id) as SharedWatch;
    if (this.#deltas && snapshot && !('error' in message)) {
      const logs = visibleProgress(this.#service, progress, snapshot, caller, id);
      if (this.#deltas.takes(id, json, logs)) {
        this.#sent.set(id, '');
        return this.#deltas.encode(id, json, logs);
      }
    }
    this.#deltas?.forget(id);
    const last = this.#sent.get(id);
    const print = fingerprint(json);
    this.#sent.set(id, print);
    return print === last ? undefined : message;
  }

  #messageOf(id: string, caller: unknown): StreamMessage {
    const { snapshot, failure } = this.#watches.get(id) as SharedWatch;
    if (isSynodError(failure, 'SYSTEM_STOPPED')) throw failure;
    if (snapshot?.isTooNew) this.#leaveSoon();
    try {
      if (failure) throw failure;
      const shown = this.#service.show(id, snapshot, caller);
      if (shown) this.#visible.add(id);
      else this.#visible.delete(id);
      return { id, ...(shown ?? { error: this.#service.notFound }) };
    } catch (error) {
      return { id, error: this.#service.report(error) };
    }
  }
}
