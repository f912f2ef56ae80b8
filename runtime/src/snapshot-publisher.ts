import type { Address } from '@synod/protocol';
import { withoutSecrets } from '@synod/protocol/internal/secrets';
import { describeError } from '@synod/statechart/internal';
import { merge, type Subscription } from 'rxjs';
import type { AnyMachineSnapshot } from 'xstate';
import type { Cell } from './cell.ts';
import type { Clock } from './clock.ts';
import type { ObservedMessage } from './remote-control.ts';
import { SendableParts } from './sendable-parts.ts';
import { WATCH_RENEWAL_MS } from './watches.ts';

/** A reader that has not renewed its subscription for this long is dropped. */
const GONE_MS = 3 * WATCH_RENEWAL_MS;

/** Maximum number of paths in `omitted`. */
const MAX_OMITTED = 20;

interface Reader {
  /** The time of the reader's last request. */
  at: number;
  /** The version that the reader has, or that is in flight to it. */
  sent: string;
  /** Whether the reader has requested the next snapshot. */
  isWaiting: boolean;
}

interface Published {
  readonly readers: Map<Address, Reader>;
  readonly secrets: readonly string[] | undefined;
  subscription?: Subscription;
  version: string;
}

interface PublisherHost {
  readonly clock: Clock;
  readonly incarnationId: string;
  readonly cells: ReadonlyMap<string, Cell>;
  send(to: Address, message: ObservedMessage): void;
}

/** Copies what can be sent of a snapshot, hiding the fields named in `secrets`. */
function sendableSnapshot(snapshot: AnyMachineSnapshot, secrets?: readonly string[]) {
  const { status, value, output, error } = snapshot;
  // The text of an error may quote one of the secrets.
  const parts = new SendableParts(!!secrets?.length);
  return {
    status,
    value: value as unknown,
    context: parts.of(withoutSecrets(snapshot.context, secrets), 'context'),
    ...(output !== undefined && { output: parts.of(withoutSecrets(output, secrets), 'output') }),
    ...(error !== undefined && { error: describeError(error) }),
    omitted: parts.omitted.slice(0, MAX_OMITTED),
  };
}

/** A parked actor keeps its last snapshot, which would look healthy. */
function currentSnapshotOf({ snapshots: { latest }, isParked, failure }: Cell): AnyMachineSnapshot | undefined {
  return latest && isParked ? ({ ...latest, status: 'error', error: failure?.error } as AnyMachineSnapshot) : latest;
}

/**
 * Sends the snapshots of local actors to other nodes. A reader requests the next snapshot after receiving the previous
 * one, so nothing is buffered for it.
 */
export class SnapshotPublisher {
  readonly #host: PublisherHost;
  readonly #published = new Map<string, Published>();
  #versions = 0;
  #isClosed = false;

  constructor(host: PublisherHost) {
    this.#host = host;
  }

  observe(actor: string, from: Address, seen: string): void {
    if (this.#isClosed) return;
    const { cells, clock } = this.#host;
    const cell = cells.get(actor);
    if (!cell) return this.#send(from, actor, { status: 'unknown' });
    const published = this.#published.get(actor) ?? {
      readers: new Map<Address, Reader>(),
      secrets: cell.secrets,
      version: '',
    };
    const reader = { at: clock.now(), sent: seen, isWaiting: true };
    published.readers.delete(from);
    published.readers.set(from, reader);
    // An idle actor publishes nothing, so readers also expire here. They are in the order of their last requests.
    for (const [other, { at }] of published.readers) {
      if (at >= reader.at - GONE_MS) break;
      published.readers.delete(other);
    }
    if (!published.subscription) this.#follow(actor, cell, published);
    else if (published.version !== seen) this.#publish(actor, published, currentSnapshotOf(cell));
  }

  unobserve(actor: string, from: Address): void {
    const published = this.#published.get(actor);
    if (!published?.readers.delete(from) || published.readers.size > 0) return;
    published.subscription?.unsubscribe();
    this.#published.delete(actor);
  }

  /** Stops answering. Readers keep retrying until this node is back. */
  close(): void {
    this.#isClosed = true;
    for (const { subscription } of this.#published.values()) subscription?.unsubscribe();
    this.#published.clear();
  }

  #follow(actor: string, cell: Cell, published: Published): void {
    this.#published.set(actor, published);
    published.subscription = merge(cell.snapshots.parked$, cell.snapshots.all$).subscribe({
      next: () => {
        published.version = `${this.#host.incarnationId}/${++this.#versions}`;
        this.#publish(actor, published, currentSnapshotOf(cell));
      },
      complete: () => {
        this.#published.delete(actor);
        for (const [to, { sent }] of published.readers) {
          const last = sent === published.version ? {} : this.#latest(published, cell.snapshots.latest);
          this.#send(to, actor, { status: 'ended', ...last });
        }
      },
    });
  }

  /** Sends the current snapshot to each waiting reader that lacks it. */
  #publish(actor: string, published: Published, snapshot: AnyMachineSnapshot | undefined): void {
    let answer: Partial<ObservedMessage> | undefined;
    for (const [to, reader] of published.readers) {
      if (reader.at < this.#host.clock.now() - GONE_MS) this.unobserve(actor, to);
      else if (reader.isWaiting && reader.sent !== published.version) {
        answer ??= this.#latest(published, snapshot);
        reader.isWaiting = false;
        reader.sent = published.version;
        this.#send(to, actor, { status: 'running', ...answer });
      }
    }
  }

  #latest({ version, secrets }: Published, snapshot: AnyMachineSnapshot | undefined): Partial<ObservedMessage> {
    return snapshot ? { version, snapshot: sendableSnapshot(snapshot, secrets) } : {};
  }

  #send(to: Address, actor: string, answer: Pick<ObservedMessage, 'status'> & Partial<ObservedMessage>): void {
    this.#host.send(to, { type: 'Observed', actor, life: this.#host.incarnationId, ...answer });
  }
}
