import { type Address, actorOf, address, type Message, nodeOf, type SynodError } from '@synod/protocol';
import { Observable, Subject } from 'rxjs';
import * as v from 'valibot';
import type { Cell } from './cell.ts';
import type { Clock, Timer } from './clock.ts';
import type { RemoteSnapshot } from './remote.ts';
import { type ObservedMessage, type SnapshotControl, snapshotControlSchema } from './remote-control.ts';
import { SnapshotPublisher } from './snapshot-publisher.ts';
import { actorUnknownError } from './system-errors.ts';
import { SYSTEM_ACTOR, WATCH_RENEWAL_MS } from './watches.ts';

/** A subscription to a remote actor's snapshots. */
interface Read {
  readonly snapshots$: Subject<RemoteSnapshot>;
  latest?: RemoteSnapshot;
  /** The last version that arrived. */
  seen: string;
  /** The incarnation of the node that sent that version. */
  incarnationId: string | undefined;
  renewal: Timer | undefined;
}

interface RemoteHost {
  readonly node: string;
  readonly clock: Clock;
  /** Identifies this incarnation of the node. */
  readonly incarnationId: string;
  readonly cells: ReadonlyMap<string, Cell>;
  send(from: Address, to: Address, message: Message): void;
}

/** Subscribes to the snapshots of remote actors, and publishes those of local actors. */
export class RemoteSnapshots {
  readonly #host: RemoteHost;
  readonly #self: Address;
  readonly #publisher: SnapshotPublisher;
  readonly #reads = new Map<Address, Read>();

  constructor(host: RemoteHost) {
    this.#host = host;
    this.#self = address(SYSTEM_ACTOR, host.node);
    this.#publisher = new SnapshotPublisher({ ...host, send: (to, message) => this.#send(to, message) });
  }

  /** Emits an actor's current snapshot, then each new one. Local subscribers share one remote subscription. */
  of(actor: Address): Observable<RemoteSnapshot> {
    return new Observable((subscriber) => {
      const known = this.#reads.get(actor);
      const read: Read = known ?? {
        snapshots$: new Subject(),
        seen: '',
        incarnationId: undefined,
        renewal: undefined,
      };
      this.#reads.set(actor, read);
      read.snapshots$.subscribe(subscriber);
      if (read.latest) subscriber.next(read.latest);
      if (!known) this.#ask(actor, read);
      return () => read.snapshots$.observed || this.#end(actor, read);
    });
  }

  /** Handles a control message from another node, or from this one. Returns false for other messages. */
  receive(from: Address, message: Message): boolean {
    if (actorOf(from) !== SYSTEM_ACTOR) return false;
    const parsed = v.safeParse(snapshotControlSchema, message);
    if (!parsed.success) return false;
    const { output } = parsed;
    if (output.type === 'Observe') this.#publisher.observe(output.actor, from, output.seen);
    else if (output.type === 'Unobserve') this.#publisher.unobserve(output.actor, from);
    else this.#observed(address(output.actor, nodeOf(from)), output);
    return true;
  }

  /**
   * Stops publishing before a shutdown. Readers are not told that the actors ended, because they may resume after a
   * restart.
   */
  leave(): void {
    this.#publisher.close();
  }

  close(): void {
    this.#publisher.close();
    for (const [actor, read] of [...this.#reads]) this.#end(actor, read);
  }

  /** Forgets a read before its subscribers are told, so that one which subscribes again starts a new read. */
  #end(actor: Address, read: Read, error?: SynodError): void {
    if (this.#reads.get(actor) !== read) return;
    read.renewal?.cancel();
    this.#reads.delete(actor);
    this.#send(address(SYSTEM_ACTOR, nodeOf(actor)), { type: 'Unobserve', actor: actorOf(actor) });
    if (error) read.snapshots$.error(error);
    else read.snapshots$.complete();
  }

  /** Requests the next snapshot, and repeats the request periodically, because the node may be unreachable. */
  #ask(actor: Address, read: Read): void {
    read.renewal?.cancel();
    read.renewal = this.#host.clock.setTimer(() => this.#ask(actor, read), WATCH_RENEWAL_MS);
    const message = { type: 'Observe', actor: actorOf(actor), seen: read.seen } as const;
    this.#send(address(SYSTEM_ACTOR, nodeOf(actor)), message);
  }

  #observed(actor: Address, { status, life, version, snapshot }: ObservedMessage): void {
    const read = this.#reads.get(actor);
    if (!read) return;
    if (status === 'unknown') {
      if (read.incarnationId === undefined) this.#end(actor, read, actorUnknownError(actor));
      // The actor ended, but the notification was lost. If the node has restarted, the actor may not have started yet.
      else if (read.incarnationId === life) this.#end(actor, read);
      return;
    }
    read.incarnationId = life;
    if (snapshot && version !== undefined && version !== read.seen) {
      read.seen = version;
      read.latest = snapshot as unknown as RemoteSnapshot;
      read.snapshots$.next(read.latest);
    }
    if (status === 'ended') this.#end(actor, read);
    else if (read.snapshots$.observed) this.#ask(actor, read);
  }

  #send(to: Address, message: SnapshotControl): void {
    if (to === this.#self) queueMicrotask(() => this.receive(to, message));
    else this.#host.send(this.#self, to, message);
  }
}
