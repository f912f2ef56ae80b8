import type { OutboxMessage, PageReference } from './state.ts';

/** A message weighs its bytes, and at least this much, so that one limit covers both their size and their number. */
const MIN_WEIGHT = 1_024;

/** The weight of the messages in the entity's own row, and in one page. */
const INLINE_WEIGHT = 128 * MIN_WEIGHT;
const PAGE_WEIGHT = 512 * MIN_WEIGHT;

/** An upper bound of the stored size of a message. */
export const bytesOfMessage = ({ key, name, id, event, input }: OutboxMessage): number =>
  32 + key.length + name.length + Buffer.byteLength(id) + event.length + (input?.length ?? 0);

export const weightOfMessage = (message: OutboxMessage): number => Math.max(MIN_WEIGHT, bytesOfMessage(message));

interface Page extends PageReference {
  unsent: number;
}

/**
 * The unsent messages of one entity, in order. A few are stored in its row. More go to pages, which are rows of their
 * own and never change, so that neither the row nor the cost of a write grows with each message.
 */
export class Outbox {
  weight = 0;
  inlineBytes = 0;
  /** The newest messages. */
  readonly inline = new Set<OutboxMessage>();
  /** The ids of pages that can be deleted after the next write of the row. */
  readonly unusedPages: string[] = [];
  readonly #paged = new Map<OutboxMessage, { readonly page: Page; readonly at: number }>();
  readonly #pages = new Set<Page>();
  #inlineWeight = 0;

  get size(): number {
    return this.inline.size + this.#paged.size;
  }

  get messages(): OutboxMessage[] {
    return [...this.#paged.keys(), ...this.inline];
  }

  *[Symbol.iterator](): Iterator<OutboxMessage> {
    yield* this.#paged.keys();
    yield* this.inline;
  }

  /** Copies, because the bits change in place. */
  get pages(): PageReference[] {
    return Array.from(this.#pages, ({ id, sent }) => ({ id, sent: new Uint8Array(sent) }));
  }

  /** An upper bound of the stored size of `pages`. */
  get referenceBytes(): number {
    return this.#pages.size * 128;
  }

  get wantsPages(): boolean {
    return this.#inlineWeight > INLINE_WEIGHT;
  }

  has(message: OutboxMessage): boolean {
    return this.inline.has(message) || this.#paged.has(message);
  }

  add(message: OutboxMessage): void {
    this.inline.add(message);
    this.#countInline(message, 1);
  }

  remove(message: OutboxMessage): void {
    if (this.inline.delete(message)) return this.#countInline(message, -1);
    const { page, at = 0 } = this.#paged.get(message) ?? {};
    if (!page) return;
    this.#paged.delete(message);
    this.weight -= weightOfMessage(message);
    page.sent[at >> 3] = (page.sent[at >> 3] as number) | (1 << (at & 7));
    if (--page.unsent === 0 && this.#pages.delete(page)) this.unusedPages.push(page.id);
  }

  addPage({ id, sent }: PageReference, messages: readonly OutboxMessage[]): void {
    const page = { id, sent, unsent: 0 };
    this.#pages.add(page);
    for (const [at, message] of messages.entries()) {
      if ((sent[at >> 3] as number) & (1 << (at & 7))) continue;
      this.#paged.set(message, { page, at });
      this.weight += weightOfMessage(message);
      page.unsent++;
    }
  }

  /** Moves the inline messages to new pages. These must be stored before the row that names them. */
  moveToPages(nextId: () => string): { readonly id: string; readonly messages: OutboxMessage[] }[] {
    const pages: { id: string; messages: OutboxMessage[] }[] = [];
    let weight = Infinity;
    for (const message of this.inline) {
      weight += weightOfMessage(message);
      if (weight > PAGE_WEIGHT) {
        pages.push({ id: nextId(), messages: [] });
        weight = weightOfMessage(message);
      }
      pages.at(-1)?.messages.push(message);
      this.remove(message);
    }
    for (const { id, messages } of pages)
      this.addPage({ id, sent: new Uint8Array(Math.ceil(messages.length / 8)) }, messages);
    return pages;
  }

  /** Moves the messages back into the row once few are left, so that one waiting message does not keep a page. */
  compact(freeBytes: number): void {
    if (this.#pages.size === 0 || this.weight > Math.min(freeBytes, INLINE_WEIGHT / 8)) return;
    for (const message of this.messages) {
      this.remove(message);
      this.add(message);
    }
  }

  #countInline(message: OutboxMessage, sign: 1 | -1): void {
    const weight = sign * weightOfMessage(message);
    this.weight += weight;
    this.#inlineWeight += weight;
    this.inlineBytes += sign * bytesOfMessage(message);
  }
}
