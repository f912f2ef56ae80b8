import { isSynodError, type SynodError } from '@synod/protocol';
import { ENTITY_OUTBOX } from '@synod/protocol/internal/define';
import type { ActorOutput } from '@synod/protocol/internal/host';
import { describeError } from '@synod/statechart/internal';
import type { EntityMessage } from '../../api/send-to-entity.ts';
import { requestFingerprintOf } from '../../requests/fingerprints.ts';
import type { EntityOperation, OperationOf } from '../../requests/requests.ts';
import { APP } from '../../row/app-messages.ts';
import { type OutboxMessage, versionOf } from '../../row/state.ts';
import { entityLabel, entityTooLargeError } from '../../shared/errors.ts';
import { Slots } from '../../shared/slots.ts';
import { checkEntitiesName, checkEntityId, idOfRow } from '../../values/ids.ts';
import { MAX_VALUE_BYTES, packArgument, unpackArgument } from '../../values/values.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import type { EntityHost, EntityPeer } from '../context.ts';
import { UNKNOWN_VERSION } from '../receiver-versions.ts';
import { knownEpochsOf, receivingEpochOf } from './epochs.ts';
import { keepMessage, markedCodeOf } from './keep.ts';
import { pause } from './pause.ts';

/** These rejections are logged only if the message is kept. */
export const NOT_TAKEN = ['EVENT_NOT_TAKEN', 'ENTITY_MESSAGE_IN_DOUBT'];

/** Whether a receiver has rejected a message for good. It stores the code, so that a late copy is rejected too. */
export const isFinalRejection = (error: unknown): error is SynodError =>
  isSynodError(error) &&
  ['ENTITY_NOT_FOUND', 'ENTITY_EXISTS', 'ENTITY_DONE', 'EVENT_REFUSED', 'KEY_REUSED', ...NOT_TAKEN].includes(
    error.code,
  );

/** The first and the longest pause between two tries, in milliseconds. */
const RETRY_MS = 100;
const MAX_RETRY_MS = 5_000;

/** The most messages of one entity that are on their way at once. */
const MAX_IN_FLIGHT = 256;

/**
 * The messages of a step to other entities.
 * @throws SynodError `ENTITY_INVALID`, `NOT_SERIALISABLE`, `ENTITY_TOO_LARGE`.
 */
export const outboxMessagesOf = (
  outputs: readonly ActorOutput[],
  host: EntityHost,
  revision: number,
): OutboxMessage[] =>
  outputs.flatMap((output) => {
    if (output.kind !== 'send' || output.to !== ENTITY_OUTBOX) return [];
    const { name, id, isOptional, ...content } = output.message as EntityMessage;
    checkEntitiesName(name);
    checkEntityId(id);
    const event = packArgument(name, 'event', content.event);
    const input = 'input' in content ? packArgument(name, 'input', content.input) : undefined;
    const bytes = event.length + (input?.length ?? 0);
    if (bytes > MAX_VALUE_BYTES) throw entityTooLargeError('The message with its input', bytes, MAX_VALUE_BYTES);
    const version = host.context.receivers.of(name);
    return {
      key: `m${host.nextId()}`,
      name,
      id,
      event,
      revision,
      version,
      ...(input && { input }),
      ...(isOptional && { isOptional }),
    };
  });

/** The request that delivers a message in an epoch of its receiver's store. */
export function operationOfMessage(message: OutboxMessage, epoch: string | undefined): OperationOf<'send' | 'create'> {
  const { name, id, revision, from, isOptional, type = 'send', ...content } = message;
  const { alias, event, input, version = 0 } = message;
  const argument = type === 'create' ? input : event;
  const fingerprint = alias !== undefined && requestFingerprintOf(type, argument && unpackArgument(argument), version);
  return { type, ...content, mustBeTaken: !isOptional, ...(epoch && { epoch }), ...(fingerprint && { fingerprint }) };
}

const describeUnopened = (name: string): string =>
  `this instance has no entities "${name}"; correct the name, or call entities() for them on every instance.`;

/** Whether a try has failed because the receiver lacks the message's version, or a migration for it. */
async function needsRelease({ version = 0 }: OutboxMessage, peer: EntityPeer, error: unknown): Promise<boolean> {
  if (isSynodError(error, 'MIGRATION_INVALID')) return true;
  const mayBeAhead = version > 1 && isSynodError(error, 'ENTITY_TIMEOUT');
  return mayBeAhead && version > (await peer.runningVersion().catch(() => version));
}

/** Tells the sender's machine of a rejected message. Resolves with false if that must be tried again. */
export type NotifySender = (message: OutboxMessage, code: string, isRepeat: boolean) => Promise<boolean>;

interface Sender {
  readonly row: CachedRow;
  readonly isClosed: boolean;
  flush(): void;
  commit(): Promise<void>;
}

/** Delivers one entity's stored messages: one at a time to each receiver, and to different receivers in parallel. */
export class OutboxDelivery {
  readonly #sender: Sender;
  readonly #notify: NotifySender;
  /** The messages by receiver. */
  readonly #queues = new Map<string, Set<OutboxMessage>>();
  /** The receivers whose last try has failed. */
  readonly #failing = new Set<string>();
  /** The messages that must be kept, with the codes of their rejections. */
  readonly #unclaimed = new WeakMap<OutboxMessage, string>();
  readonly #slots = new Slots(MAX_IN_FLIGHT);
  /** The function that ends each pause. */
  readonly #pauses = new Set<() => void>();
  #keptAt = 0;

  constructor(sender: Sender, notify: NotifySender) {
    this.#sender = sender;
    this.#notify = notify;
  }

  /** Whether the last try to each receiver has failed. The entity may then leave memory. */
  get isStalled(): boolean {
    return this.#failing.size > 0 && this.#failing.size === this.#queues.size;
  }

  /** Adds a message whose step is stored and cannot be undone. `isLoaded`: an earlier owner may have tried it. */
  add(message: OutboxMessage, isLoaded: boolean): void {
    const code = isLoaded && markedCodeOf(this.#sender.row, message);
    if (code) this.#unclaimed.set(message, code);
    // A message that is being kept does not hold up the later ones.
    const receiver = this.#unclaimed.has(message) ? message.key : `${message.name}/${message.id}`;
    const queue = this.#queues.get(receiver) ?? new Set();
    this.#queues.set(receiver, queue.add(message));
    if (queue.size === 1) void this.#deliverAll(receiver, queue, isLoaded);
  }

  endPauses(): void {
    for (const end of this.#pauses) end();
  }

  /**
   * Delivers the messages for one receiver in their order.
   *
   * A message leaves the outbox only after its fate is stored, and nothing waits for the write that removes it. If that
   * write is lost, the next activation sends the message again with the same key. The receiver then finds its receipt,
   * which `expireRow` keeps for as long as the sender's stored row has the message.
   */
  async #deliverAll(receiver: string, queue: Set<OutboxMessage>, isLoaded: boolean): Promise<void> {
    for (const message of queue) {
      for (let pauseMs = RETRY_MS; !(await this.#deliver(message, pauseMs, isLoaded)); pauseMs *= 2) {
        if (this.#sender.isClosed) return;
        this.#failing.add(receiver);
        await pause(this.#sender.row.host.context.clock, Math.min(pauseMs, MAX_RETRY_MS), this.#pauses);
      }
      this.#failing.delete(receiver);
      queue.delete(message);
      if (this.#unclaimed.has(message) && receiver !== message.key) this.add(message, false);
      else this.#sender.row.removeMessage(message);
      this.#sender.flush();
    }
    this.#queues.delete(receiver);
  }

  /** Returns whether the message has taken effect, was rejected for good, or has been kept. */
  async #deliver(message: OutboxMessage, pauseMs: number, isLoaded: boolean): Promise<boolean> {
    const { row } = this.#sender;
    const { peers, warn, startUp, instance, name: own } = row.host.context;
    const { name, id, from = idOfRow(row.id) } = message;
    const code = this.#unclaimed.get(message);
    if (message.version === UNKNOWN_VERSION) await startUp.ended(instance);
    await this.#slots.acquire();
    const peer = peers.get(name);
    try {
      if (this.#sender.isClosed) return false;
      if (code) return await keepMessage(this.#sender, { from, message, code, at: this.#nextKeptAt() });
      // A kind that was open at the step is only restarting.
      if (!peer && message.version === UNKNOWN_VERSION) this.#markWaiting(name, true);
      if (!peer) throw new Error(describeUnopened(name));
      if (message.version === UNKNOWN_VERSION) this.#findVersion(message);
      const backlog = row.outbox?.weight ?? 0;
      const isRepeat = isLoaded || pauseMs > RETRY_MS;
      const sender: EntityOperation['sender'] = [own, from];
      // A failover may lose the step that has sent this message, while this copy of the row lives on. The receiver
      // refuses a message from another epoch, so it never takes one whose step the store has lost.
      const epoch = row.epoch && (await receivingEpochOf(row, peer));
      await peer.request(id, { ...operationOfMessage(message, epoch), sender, backlog, isRepeat });
      this.#markWaiting(name, false);
      return true;
    } catch (error) {
      if (peer && isSynodError(error, 'ENTITY_STORE_REWOUND')) knownEpochsOf(peer).clear();
      const isFinal = isFinalRejection(error);
      const text = `A message from ${from === APP ? 'SQL' : entityLabel(own, from)} to ${entityLabel(name, id)} ${isFinal ? 'was rejected' : 'is still waiting'}`;
      if (isFinal ? !NOT_TAKEN.includes(error.code) : pauseMs > MAX_RETRY_MS || isSynodError(error, 'ENTITY_TIMEOUT'))
        warn('ENTITY_UNDELIVERED', `${text}: ${describeError(error)}`);
      if (peer && !code) this.#markWaiting(name, await needsRelease(message, peer, error));
      return isFinal && this.#report(message, error.code, isLoaded);
    } finally {
      this.#slots.release();
    }
  }

  /** Makes the sender count as retrying while only a change of the app lets its message reach the kind `name`. */
  #markWaiting(name: string, isWaiting: boolean): void {
    const { row, isClosed } = this.#sender;
    const marked = row.state.failuresToSend;
    if (isClosed || (isWaiting ? marked : marked?.name !== name)) return;
    row.note({ failuresToSend: isWaiting ? { name, since: Math.floor(row.now) } : undefined });
    this.#sender.flush();
  }

  /**
   * The receiver's version is unknown if its kind opens after the step.
   * Only the instance that took the step can still find it.
   */
  #findVersion(message: OutboxMessage): void {
    const { row } = this.#sender;
    const { state, host } = row;
    if (versionOf(state.actor) > host.context.version) throw new Error('a newer version has sent it.');
    if (!message.key.startsWith(`m${host.context.instance}.`)) return;
    const found = { version: host.context.receivers.of(message.name) };
    if (found.version === UNKNOWN_VERSION) throw new Error('the entities of its receiver are being replaced.');
    Object.assign(message, found);
    row.note({});
    this.#sender.flush();
  }

  /** Kept messages are sorted by this time, so it must grow. */
  #nextKeptAt(): number {
    this.#keptAt = Math.max(Math.floor(this.#sender.row.now), this.#keptAt + 1);
    return this.#keptAt;
  }

  async #report(message: OutboxMessage, code: string, isLoaded: boolean): Promise<boolean> {
    const isReported = await this.#notify(message, code, isLoaded);
    if (isReported && !message.isOptional && this.#sender.row.outbox?.has(message))
      this.#unclaimed.set(message, markedCodeOf(this.#sender.row, message) ?? code);
    return isReported;
  }
}
