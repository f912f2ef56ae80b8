import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { InboxPage } from '../../contract/inbox.ts';
import type { InboxRow } from '../../contract/store.ts';
import { newestStayingVersion } from '../../hosts/members.ts';
import { APP, messageOfInboxRow, unreadableMessageOf } from '../../row/app-messages.ts';
import { MAX_REQUEST_AGE_MS, type OutboxMessage } from '../../row/state.ts';
import { entitiesClosedError, entityLabel, outdatedError } from '../../shared/errors.ts';
import { rowIdOf, shardOfRow } from '../../values/ids.ts';
import type { EntityHost } from '../context.ts';
import { isFinalRejection, NOT_TAKEN, operationOfMessage } from '../outputs/delivery.ts';
import { storeKept } from '../outputs/keep.ts';

/** A message that still waits after this many milliseconds is logged. */
const OVERDUE_MS = 5_000;

/** Gives the app's messages to their receivers, and keeps the rejected ones. */
export class InboxDelivery {
  readonly #host: EntityHost;
  readonly #reads: (id: string) => boolean;
  #keptAt = 0;

  constructor(host: EntityHost, reads: (id: string) => boolean) {
    this.#host = host;
    this.#reads = reads;
  }

  /** Delivers messages one at a time, until one must wait. Returns those that have taken effect or were rejected. */
  async deliver({ id, rows, epoch }: InboxPage, isRepeat: boolean): Promise<readonly InboxRow[]> {
    const { wallTime } = this.#host.context;
    // During a long pause of this process, another host may deliver a message, and its receipt may expire.
    const until = wallTime() + MAX_REQUEST_AGE_MS;
    const settled: InboxRow[] = [];
    for (const row of rows) {
      if (!this.#reads(id) || wallTime() > until) break;
      try {
        await this.#settle(row, epoch, isRepeat);
        settled.push(row);
      } catch (error) {
        const isOverdue = wallTime() - row.at > OVERDUE_MS && !isSynodError(error, 'SYSTEM_STOPPED');
        if (isOverdue) this.#warn(id, 'is still waiting', error);
        break;
      }
    }
    return settled;
  }

  /** Rejects if the message must wait. */
  async #settle(row: InboxRow, epoch: string | undefined, isRepeat: boolean): Promise<void> {
    const { name, peers } = this.#host.context;
    const { id } = row;
    let message: OutboxMessage;
    try {
      message = messageOfInboxRow(name, row);
    } catch (error) {
      this.#warn(id, 'cannot be read', error);
      return this.#keep(unreadableMessageOf(name, row), 'EVENT_REFUSED', epoch);
    }
    const peer = peers.get(name);
    if (!peer) throw entitiesClosedError();
    this.#checkHosts(message);
    try {
      const operation = operationOfMessage(message, epoch);
      await peer.request(id, { ...operation, sender: [APP, id], sentAt: row.at, backlog: 0, isRepeat });
    } catch (error) {
      if (!isFinalRejection(error)) throw error;
      if (!NOT_TAKEN.includes(error.code)) this.#warn(id, 'was rejected', error);
      if (!message.isOptional) await this.#keep(message, error.code, epoch);
    }
  }

  /** Throws if a message must wait for a deployment. A request would occupy its slot until it times out. */
  #checkHosts({ version = 0 }: OutboxMessage): void {
    const { context } = this.#host;
    if (version > Math.max(context.version, newestStayingVersion(context.ownership())))
      throw new Error(`no host runs version ${version} of the machine.`);
  }

  #shardOf({ id }: OutboxMessage) {
    const { shards, ownership } = this.#host.context;
    const shard = shardOfRow(rowIdOf(id), shards);
    const { token = 0 } = ownership().shards[shard] ?? {};
    return { shard, token };
  }

  async #keep(message: OutboxMessage, code: string, epoch: string | undefined): Promise<void> {
    const host = this.#host;
    const { shard, token } = this.#shardOf(message);
    // Kept messages are sorted by this time, so it must grow.
    this.#keptAt = Math.max(Math.floor(host.context.wallTime()), this.#keptAt + 1);
    const kept = { from: APP, message, code, at: this.#keptAt };
    const id = await storeKept({ host, epoch, location: { id: message.id, shard, token } }, kept);
    if (!(await host.context.table.load(id))) throw outdatedError();
  }

  #warn(id: string, what: string, error: unknown): void {
    const { name, warn } = this.#host.context;
    warn('ENTITY_UNDELIVERED', `A message from SQL to ${entityLabel(name, id)} ${what}: ${describeError(error)}`);
  }
}
