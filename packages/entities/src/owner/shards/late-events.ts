import { isSynodError, SynodError } from '@synod/protocol';
import type { ActorLoader, StrayMessage } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import type { Successor } from '@synod/statechart/internal/host';
import type { EventObject, Snapshot } from 'xstate';
import type { EntityOperation } from '../../requests/requests.ts';
import { identityOf, type LateRoute, lateOperation } from '../../row/late-event.ts';
import { entityStatusOf, MAX_REQUEST_AGE_MS } from '../../row/state.ts';
import { entitiesClosedError, entityLabel } from '../../shared/errors.ts';
import { entityActorName, idOfActorName, idOfRow, rowIdOf } from '../../values/ids.ts';
import type { EntityHost, RowLocation, RowView } from '../context.ts';
import type { ActiveEntities } from './active-entities.ts';

/** The errors after which an event is sent again, and the pause before that in milliseconds. */
const TRANSIENT = ['ENTITY_BUSY', 'ENTITY_TIMEOUT', 'ENTITY_STORE_UNAVAILABLE', 'ACTOR_CRASHED'];
const RETRY_MS = 250;

/** The errors that say that the receiver has ended. Its events are then ignored, as under `createActor`. */
const ENDED = ['ENTITY_NOT_FOUND', 'ENTITY_DONE'];

/** The most entities with a hashed address that a message can load. */
const MAX_HASHED = 10_000;

/** The receiver of late events. Once it has ended, the waiting events are dropped. */
interface Receiver {
  readonly rowId: string;
  hasEnded: boolean;
}

/** An entity whose machine has left memory. */
interface Unloaded extends Receiver {
  readonly location: RowLocation;
  readonly identity: string;
  /** The clock time at which it left. */
  readonly leftAt: number;
}

/** Delivers the events for a kept `self`, a child or the address of an entity that has left memory. */
export class LateEvents {
  readonly #host: EntityHost;
  readonly #active: ActiveEntities;
  /** The latest open delivery to each row. Each waits for the one before, so that they keep their order. */
  readonly #deliveries = new Map<string, Promise<void>>();
  /** The ids behind the hashed addresses of the entities that have left, oldest first. */
  readonly #hashed = new Map<string, string>();
  /** The number of waiting messages for addresses. Other nodes may send them, so it is limited. */
  #strays = 0;
  #isClosing = false;

  constructor(host: EntityHost, active: ActiveEntities) {
    this.#host = host;
    this.#active = active;
  }

  successorOf({ state, location }: RowView, isInterrupted: boolean): Successor | undefined {
    if (!state.actor) return undefined;
    const leftAt = this.#host.context.clock.now();
    const entity: Unloaded = { rowId: location.id, location, identity: identityOf(state), leftAt, hasEnded: false };
    this.#noteAddress(idOfRow(location.id));
    // The sender may be an aborted promise, or a step that was not stored. Their repetition sends its own events.
    if (isInterrupted) {
      const why = 'its sender belongs to work that a move, a shutdown or a failed write has interrupted.';
      return { send: (_, event) => this.#logLoss(entity, event, why), snapshotOf: () => undefined };
    }
    return {
      send: (path, event) =>
        this.#send(entity, { identity: entity.identity, path }, event, (error) => {
          if (!entity.hasEnded)
            this.#logLoss(entity, event, isSynodError(error) ? error.message : describeError(error));
        }),
      snapshotOf: (path, last) => this.#snapshotOf(entity, path, last),
    };
  }

  /** Takes a message for the address of an entity whose machine is not in memory. */
  readonly load: ActorLoader = (actor, stray) => {
    const id = idOfActorName(this.#host.context.name, actor) ?? this.#hashed.get(actor);
    // XState's own events are refused from other nodes only by a running actor.
    if (id === undefined || stray.message.type.startsWith('xstate.')) return false;
    this.#sendToAddress(rowIdOf(id), stray);
    return true;
  };

  /** Queues a message for a running machine behind the late events that still wait. Returns false if none does. */
  holdsBack(rowId: string, stray: StrayMessage): boolean {
    const isBehind = this.#deliveries.has(rowId);
    if (isBehind) this.#sendToAddress(rowId, stray);
    return isBehind;
  }

  /** Waits for the events that have been sent so far. From now on, none is tried twice. */
  async finish(): Promise<void> {
    this.#isClosing = true;
    await Promise.all(this.#deliveries.values());
  }

  #noteAddress(id: string): void {
    const { name } = this.#host.context;
    const actor = entityActorName(name, id);
    if (actor[name.length] === '/') return;
    this.#hashed.delete(actor);
    if (this.#hashed.set(actor, id).size > MAX_HASHED) this.#hashed.delete(this.#hashed.keys().next().value as string);
  }

  #sendToAddress(rowId: string, { from, message, refuse }: StrayMessage): void {
    const { name, maxPending } = this.#host.context;
    const label = entityLabel(name, idOfRow(rowId));
    if (this.#strays >= maxPending)
      return refuse(new SynodError('MAILBOX_FULL', `Too many messages wait for ${label} and other unloaded entities.`));
    const receiver = { rowId, hasEnded: false };
    this.#strays++;
    this.#send(receiver, { from }, message, (error) => {
      const isOwnError = isSynodError(error) && !receiver.hasEnded;
      refuse(
        isOwnError ? error : new SynodError('ACTOR_UNKNOWN', `The entity ${label} does not run.`, { cause: error }),
      );
    });
    void this.#deliveries.get(rowId)?.then(() => this.#strays--);
  }

  #send(receiver: Receiver, route: LateRoute, event: EventObject, failed: (error: unknown) => void): void {
    if (receiver.hasEnded) return;
    const { rowId } = receiver;
    // The key lets the owner recognise a repetition after a lost answer.
    const operation = lateOperation(this.#host.context.name, route, event, `k${this.#host.nextId()}`);
    const deliver = () => this.#deliver(receiver, operation).catch(failed);
    const delivery = (this.#deliveries.get(rowId)?.then(deliver) ?? deliver()).then(() => {
      if (this.#deliveries.get(rowId) === delivery) this.#deliveries.delete(rowId);
    });
    this.#deliveries.set(rowId, delivery);
  }

  async #deliver(receiver: Receiver, operation: EntityOperation): Promise<void> {
    const { name, peers, clock, keyTtlMs } = this.#host.context;
    const deadline = clock.now() + MAX_REQUEST_AGE_MS;
    const keyExpiry = clock.now() + keyTtlMs;
    while (!receiver.hasEnded) {
      try {
        // After a hot reload, the kind has another instance.
        const peer = peers.get(name);
        if (!peer) throw entitiesClosedError();
        await peer.request(idOfRow(receiver.rowId), operation);
        return;
      } catch (error) {
        if (!isSynodError(error)) throw error;
        receiver.hasEnded = ENDED.includes(error.code);
        const mayRepeat = clock.now() < deadline && (error.definite || clock.now() < keyExpiry);
        if (this.#isClosing || !mayRepeat || !TRANSIENT.includes(error.code)) throw error;
      }
      await new Promise<void>((resolve) => clock.setTimer(resolve, RETRY_MS));
    }
  }

  /**
   * While the entity is in this instance's memory, an old reference shows its current snapshot. Otherwise it shows
   * the last one for `idleMs`, because any change within that time would have kept the entity in memory.
   */
  #snapshotOf(entity: Unloaded, path: readonly string[], last: Snapshot<unknown>): Snapshot<unknown> | undefined {
    const { id, shard } = entity.location;
    const { clock, idleMs } = this.#host.context;
    if (entity.hasEnded || !this.#host.serves(shard)) return undefined;
    const loaded = this.#active.byRowId.get(id);
    const state = loaded?.row.state;
    // A row that is still being loaded has the revision 0.
    if (state?.revision && (identityOf(state) !== entity.identity || entityStatusOf(state) !== 'active'))
      return undefined;
    if (loaded?.machine.cell) return loaded.machine.cell.snapshotAt(path);
    return clock.now() < entity.leftAt + idleMs ? last : undefined;
  }

  #logLoss({ location }: Unloaded, { type }: EventObject, why: string): void {
    const { name, warn } = this.#host.context;
    const label = entityLabel(name, idOfRow(location.id));
    warn(
      'ENTITY_EVENT_LOST',
      `The event ${JSON.stringify(type)} was sent to ${label} after that had left memory, and was not delivered: ${why}`,
    );
  }
}
