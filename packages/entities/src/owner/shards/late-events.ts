import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { Successor } from '@synod/statechart/internal/host';
import type { EventObject, Snapshot } from 'xstate';
import type { EntityOperation } from '../../requests/requests.ts';
import { identityOf, lateOperation } from '../../row/late-event.ts';
import { entityStatusOf, MAX_REQUEST_AGE_MS } from '../../row/state.ts';
import { entitiesClosedError, entityLabel } from '../../shared/errors.ts';
import { idOfRow } from '../../values/ids.ts';
import type { EntityHost, RowLocation, RowView } from '../context.ts';
import type { ActiveEntities } from './active-entities.ts';

/** The errors after which an event is sent again, and the pause before that in milliseconds. */
const TRANSIENT = ['ENTITY_BUSY', 'ENTITY_TIMEOUT', 'ENTITY_STORE_UNAVAILABLE', 'ACTOR_CRASHED'];
const RETRY_MS = 250;

/** The errors that say that the receiver has ended. Its events are then ignored, as under `createActor`. */
const ENDED = ['ENTITY_NOT_FOUND', 'ENTITY_DONE'];

/** An entity whose machine has left memory. */
interface Unloaded {
  readonly location: RowLocation;
  readonly identity: string;
  /** The clock time at which it left. */
  readonly leftAt: number;
  hasEnded: boolean;
}

/** Delivers the events that the app sends to a kept `self`, or to a child, after their entity has left memory. */
export class LateEvents {
  readonly #host: EntityHost;
  readonly #active: ActiveEntities;
  /** The latest open delivery to each row. Each waits for the one before, so that they keep their order. */
  readonly #deliveries = new Map<string, Promise<void>>();
  #isClosing = false;

  constructor(host: EntityHost, active: ActiveEntities) {
    this.#host = host;
    this.#active = active;
  }

  successorOf({ state, location }: RowView, isInterrupted: boolean): Successor | undefined {
    if (!state.actor) return undefined;
    const leftAt = this.#host.context.clock.now();
    const entity: Unloaded = { location, identity: identityOf(state), leftAt, hasEnded: false };
    // The sender may be an aborted promise, or a step that was not stored. Their repetition sends its own events.
    if (isInterrupted) {
      const why = 'its sender belongs to work that a move, a shutdown or a failed write has interrupted.';
      return { send: (_, event) => this.#logLoss(entity, event, why), snapshotOf: () => undefined };
    }
    return {
      send: (path, event) => this.#send(entity, path, event),
      snapshotOf: (path, last) => this.#snapshotOf(entity, path, last),
    };
  }

  /** Waits for the events that have been sent so far. From now on, none is tried twice. */
  async finish(): Promise<void> {
    this.#isClosing = true;
    await Promise.all(this.#deliveries.values());
  }

  #send(entity: Unloaded, path: readonly string[], event: EventObject): void {
    if (entity.hasEnded) return;
    const { id } = entity.location;
    const { identity } = entity;
    // The key lets the owner recognise a repetition after a lost answer.
    const operation = lateOperation(this.#host.context.name, { identity, path }, event, `k${this.#host.nextId()}`);
    const deliver = () => this.#deliver(entity, operation, event);
    const delivery = (this.#deliveries.get(id)?.then(deliver) ?? deliver()).then(() => {
      if (this.#deliveries.get(id) === delivery) this.#deliveries.delete(id);
    });
    this.#deliveries.set(id, delivery);
  }

  async #deliver(entity: Unloaded, operation: EntityOperation, event: EventObject): Promise<void> {
    const { name, peers, clock, keyTtlMs } = this.#host.context;
    const deadline = clock.now() + MAX_REQUEST_AGE_MS;
    const keyExpiry = clock.now() + keyTtlMs;
    while (!entity.hasEnded) {
      try {
        // After a hot reload, the kind has another instance.
        const peer = peers.get(name);
        if (!peer) throw entitiesClosedError();
        await peer.request(idOfRow(entity.location.id), operation);
        return;
      } catch (error) {
        if (!isSynodError(error)) return this.#logLoss(entity, event, describeError(error));
        entity.hasEnded = ENDED.includes(error.code);
        if (entity.hasEnded) return;
        const mayRepeat = clock.now() < deadline && (error.definite || clock.now() < keyExpiry);
        if (this.#isClosing || !mayRepeat || !TRANSIENT.includes(error.code))
          return this.#logLoss(entity, event, error.message);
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
