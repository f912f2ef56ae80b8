import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { isSynodError, type SynodError } from '@synod/protocol';
import {
  type OutgoingPayload,
  packValue,
  type RelayEvents,
  type RelayPayload,
  RelayProvider,
  readRelayPayload,
  type TransportSettings,
  unpackValue,
} from '@synod/runtime/internal/wire';
import { type Claim, Mailbox, type MailboxSettings } from './mailbox.ts';

/** A claim is renewed after this part of its duration. */
const RENEW_AFTER = 0.3;

/** The pause in milliseconds before a node tries again to get its name. */
const RETRY_MS = 200;

/** The pause in milliseconds between two reads, in case a notification is lost. */
const LISTENING_MS = 500;

/** Without notifications, the pause is this part of the time since the last payload, within these milliseconds. */
const POLLING = { part: 0.25, minMs: 1, maxMs: 50 };

/**
 * Sockets between the nodes that share a database. One loop runs all queries of a node, so its payloads keep their
 * order, and those that are posted during a query share the next one.
 */
export class PostgresSocketProvider extends RelayProvider {
  readonly #database: MailboxSettings;
  readonly #outbox = new Map<string, RelayPayload[]>();
  #isHere = false;
  #isClosed = false;
  #hasWork = false;
  #isFailing = false;
  #claimedAt = 0;
  #activeAt = 0;
  #running: Promise<void> | undefined;
  #endPause: (() => void) | undefined;

  constructor(database: MailboxSettings, settings: TransportSettings, events: RelayEvents) {
    super('PostgreSQL', settings, events);
    this.#database = database;
  }

  protected async join(): Promise<void> {
    const lineage = this.events.standing()?.lineage;
    const mailbox = new Mailbox(this.#database, this.node, this.life, lineage, () => this.#wake());
    const joining = mailbox.prepare().then(async () => {
      const exposure = await mailbox.exposure();
      if (exposure) this.events.note(exposure, 'POSTGRES_TRANSPORT_EXPOSED');
      const holder = await this.#claim(mailbox);
      if (holder) throw this.refusalBy(holder.lineage ?? undefined);
    });
    this.#running = joining
      .then(
        () => this.#run(mailbox),
        () => {},
      )
      .finally(() => mailbox.close());
    await joining;
  }

  protected post(to: string, post: OutgoingPayload): void {
    if (!this.#isHere) return;
    const posts = this.#outbox.get(to) ?? [];
    this.#outbox.set(to, posts);
    posts.push({ ...post, life: this.life });
    this.#wake();
  }

  protected partBytes(): number {
    return Infinity;
  }

  async destroy(): Promise<void> {
    this.#isClosed = true;
    this.#wake();
    await Promise.race([this.#running, sleep(this.#database.timeoutMs, undefined, { ref: false })]);
  }

  async #run(mailbox: Mailbox): Promise<void> {
    while (!this.#isClosed) {
      try {
        if (!this.#isHere || performance.now() - this.#claimedAt >= RENEW_AFTER * this.#database.timeoutMs) {
          if (await this.#claim(mailbox)) return this.events.taken(this.takenError());
        }
        mailbox.listener.keepOpen();
        await this.#exchange(mailbox);
        await this.#pause(mailbox.listener.isListening ? LISTENING_MS : this.#pollingMs());
      } catch (error) {
        const { message, code } = error as SynodError;
        if (!this.#isFailing) this.events.note(message, code);
        this.#isFailing = true;
        this.#leave('the PostgreSQL server is away');
        await sleep(RETRY_MS);
      }
    }
    if (!this.#isHere) return;
    // If this fails, the peers miss their heartbeats, and the claim expires.
    await this.#exchange(mailbox)
      .then(() => mailbox.claim(0))
      .catch(() => {});
  }

  /** Gets or renews the name. If another process has it, waits until that claim expires, or returns who renews it. */
  async #claim(mailbox: Mailbox): Promise<Claim | undefined> {
    let claim = await mailbox.claim();
    for (let earlier = claim; claim.life !== this.life; earlier = claim) {
      this.#leave('another process has the name of this node');
      await sleep(RETRY_MS);
      if (this.#isClosed) return undefined;
      claim = await mailbox.claim();
      if (claim.life === earlier.life && claim.expiresAt > earlier.expiresAt) return claim;
    }
    this.#claimedAt = performance.now();
    if (claim.isRenewal && this.#isHere) return undefined;
    this.#leave('the claim of this node has expired');
    if (this.#isFailing) this.events.note('Connected to PostgreSQL again.', 'POSTGRES_RECONNECTED');
    this.#isFailing = false;
    this.#isHere = true;
    for (const node of claim.nodes) if (node !== this.node) this.post(node, { kind: 'here' });
    this.arrived();
    return undefined;
  }

  #leave(why: string): void {
    this.#isHere = false;
    this.#outbox.clear();
    this.lose(why);
  }

  async #exchange(mailbox: Mailbox): Promise<void> {
    const sent = [...this.#outbox].map(([node, posts]) => [node, packValue(posts)] as const);
    this.#outbox.clear();
    this.#hasWork = false;
    const received = await mailbox.exchange(sent);
    if (!received) {
      this.#leave('the claim of this node has expired');
      return this.#wake();
    }
    if (sent.length + received.length > 0) this.#activeAt = performance.now();
    for (const [from, bytes] of received) this.#receive(from, bytes);
  }

  #receive(from: string, bytes: Uint8Array): void {
    try {
      for (const post of [unpackValue(bytes)].flat()) this.fromPeer(from, readRelayPayload(post, 'PostgreSQL'));
    } catch (error) {
      if (!isSynodError(error)) throw error;
      this.events.unreadable(error, from);
    }
  }

  #pollingMs(): number {
    const quietMs = performance.now() - this.#activeAt;
    return Math.min(POLLING.maxMs, Math.max(POLLING.minMs, POLLING.part * quietMs));
  }

  /** Waits until there is work, and then for the rest of what this turn of the event loop posts. */
  async #pause(ms: number): Promise<void> {
    if (!this.#hasWork && !this.#isClosed) {
      let timer: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve) => {
        this.#endPause = resolve;
        timer = setTimeout(resolve, Math.min(ms, RENEW_AFTER * this.#database.timeoutMs));
      });
      clearTimeout(timer);
    }
    await setImmediate();
  }

  #wake(): void {
    this.#hasWork = true;
    this.#endPause?.();
  }
}
