import type { Address, Message, Protocol, TraceRecord } from '@synod/protocol';
import type { SnapshotRecipe } from '@synod/protocol/internal/host';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import type { Observable } from 'rxjs';
import type { AnyStateMachine } from 'xstate';
import type { Actor } from './actor.ts';
import type { AskOptions } from './asks.ts';
import type { ParkedActor } from './cells/cells.ts';
import type { StoredMachine } from './cells/stored-actors.ts';
import type { CellOptions } from './cells/types.ts';
import type { Clock } from './clock.ts';
import type { ClusterHandle } from './cluster/cluster.ts';
import type { ClusterOptions } from './cluster/options.ts';
import type { Instruments } from './instruments.ts';
import type { Log } from './log.ts';
import type { RemoteNode } from './remote.ts';
import type { PeerRules } from './rules.ts';
import type { SnapshotOptions } from './snapshot/service.ts';
import type { SystemSnapshot } from './snapshot/system-snapshot.ts';
import type { Storage, StorageCondition } from './storage/storage.ts';
import type { Transport } from './transport/transport.ts';
import type {
  AnyMessage,
  MessageAt,
  SpawnArguments,
  Spawnable,
  UntypedInput,
  UntypedLogic,
  UntypedMessage,
} from './typing.ts';
import type { Terminated } from './watches.ts';

/** The options of `createSystem`. */
export interface SystemOptions {
  /** The node's name. It must be unique in the cluster. */
  readonly node: string;
  /**
   * A name under which the process keeps this system, for code that a dev server or bundler loads several times.
   * While the system runs, a call with the same name returns it and ignores the other options.
   * `entities` then replaces the code of an open kind. Nothing else is replaced: a removed kind runs on, and an actor
   * needs `system.stop` before a second `spawn`. Bundles that share a system need the same release and the same thread.
   */
  readonly reuse?: string | undefined;
  /** Connects to other nodes. Without a transport, actors can only reach actors on the same node. */
  readonly transport?: Transport;
  /** Which other node may reach which actors of this one. Required with the transport's `tokens`. Default: all. */
  readonly rules?: PeerRules;
  /**
   * Stores what must survive a restart. Without it, `persist`, entities, replicated state and transactions refuse to
   * start on a real clock, unless they use PostgreSQL. The durable fields of a spawned protocol then stay in memory.
   */
  readonly storage?: Storage;
  /** Default: the process's monotonic clock. */
  readonly clock?: Clock;
  /** The clock for timestamps in the trace, for systems whose `clock` is skewed on purpose. Default: `clock`. */
  readonly traceClock?: Clock;
  /**
   * How long a shutdown waits for a running promise or async action of an actor or an entity, in milliseconds.
   * It waits as long again for those that have begun meanwhile. Default 5,000.
   */
  readonly handOverMs?: number | undefined;
  /** Seed for the actors' random generators and for the jitter of restarts. Default: random. */
  readonly seed?: number;
  /**
   * Receives failures that are not reported to any caller: crashes of actors, refused messages, and messages to unknown
   * actors. With `false`, they appear only in the trace. Default: the console.
   */
  readonly log?: Log | false;
  /**
   * Takes snapshots of all nodes together, for example with `chandyLamport()` of `@synod/machines/chandy-lamport`.
   * Needed on each of them.
   */
  readonly snapshots?: SnapshotRecipe;
  /**
   * A snapshot to start from. Actors spawned under the same names on the same nodes resume their state, then receive
   * the messages that were in flight. Ignored unless the storage is new.
   */
  readonly from?: SystemSnapshot;
}

/** A system whose node is a member of a cluster. */
export interface ClusterSystemOptions extends SystemOptions, ClusterOptions {}

/** The machine's `input`, persistence, version, mailbox limits, and supervision. */
export type SpawnOptions = CellOptions;

export type { AskOptions };

export interface WatchOptions {
  /** An actor of this node that also receives `Terminated` as a message. */
  readonly notify?: Address;
}

/** Runs the actors of one node and connects them to actors on other nodes. */
export interface System {
  readonly node: string;
  /**
   * The trace from now on. A new subscriber first receives a `spawn` record with the current state of each actor,
   * and the status of each member.
   */
  readonly trace$: Observable<TraceRecord>;
  /**
   * Resolves when the system has stopped; with the error if a failure was escalated or the node is on the losing side
   * of a partition.
   */
  readonly closed: Promise<unknown>;
  /** Emits the storage's current condition, then each change. A storage without `condition$` counts as ready. */
  readonly disk$: Observable<StorageCondition>;
  /**
   * The node's storage. Use it for the app's own records, or to erase the data of an actor that has stopped
   * permanently.
   */
  readonly storage: Pick<Storage, 'recover' | 'write' | 'erase'>;
  /** Hooks for metrics and OpenTelemetry. */
  readonly instruments: Instruments;
  /** Undefined for a system without membership. */
  readonly cluster: ClusterHandle | undefined;
  /** Starts an actor whose machine or input type is only known at run time. */
  spawn<TMachine extends AnyStateMachine, const TOptions extends SpawnOptions>(
    name: string,
    logic: TMachine | Protocol<TMachine>,
    options: UntypedInput<TOptions>,
  ): Promise<Actor<TMachine>>;
  spawn<TMachine extends AnyStateMachine>(
    name: string,
    logic: (TMachine | Protocol<TMachine>) & UntypedLogic,
    options?: SpawnOptions,
  ): Promise<Actor<TMachine>>;
  /**
   * Starts or restores an actor. With `persist`, it resolves when the actor is stored.
   * A protocol's input also has the fields of `HostInput`.
   * @throws SynodError `NAME_INVALID`, `NAME_TAKEN`, `SNAPSHOT_MISMATCH`, `MIGRATION_INVALID`, `ACTOR_HALTED`,
   * `SYSTEM_STOPPED`, `MESSAGE_INVALID` if the input does not fit its schema, or an error of storage or machine.
   */
  // This overload is last, because the compiler reports errors against the last overload.
  spawn<TMachine extends AnyStateMachine, TName extends string = never>(
    name: string,
    logic: Spawnable<TMachine, TName>,
    ...options: SpawnArguments<TMachine, TName>
  ): Promise<Actor<TMachine>>;
  /** Sends a message whose type is only known at run time. */
  send<const TMessage extends Message>(to: Address, message: UntypedMessage<TMessage>): void;
  /**
   * Sends a message from the app. An undeliverable message is logged.
   * TypeScript checks the message against the machine of an `AddressOf`, or in `send<Reserve>(…)` against that type.
   * @throws SynodError `MAILBOX_FULL` if the app's messages fill the mailbox of an actor of this node;
   * `NOT_SERIALISABLE` or `FRAME_TOO_LARGE` if a message for another node cannot be encoded, or is too large.
   */
  send<TMessage extends Message = AnyMessage, TTo extends Address = Address>(
    to: TTo,
    message: MessageAt<TTo, TMessage>,
  ): void;
  /** Resolves when there is room for one more message to an actor of any node. Await it before each send of a burst. */
  room(to: Address): Promise<void>;
  /** Asks with a message whose type is only known at run time. */
  ask<TReply extends Message = Message, const TMessage extends Message = AnyMessage>(
    to: Address,
    message: UntypedMessage<TMessage>,
    options?: AskOptions,
  ): Promise<TReply>;
  /**
   * Sends a message and waits for the first reply. It fails at once if an app's machine does not take the message.
   * TypeScript checks the message against the machine of an `AddressOf`, unless the call has type arguments. So write
   * `const reply: Reserved = await system.ask(stock, …)` rather than `ask<Reserved>(stock, …)`.
   * @throws SynodError `ASK_TIMEOUT` (unless it is `definite`, the receiver may process the message), `ACTOR_UNKNOWN`,
   * `EVENT_NOT_TAKEN`, `EVENT_REFUSED`, `MAILBOX_FULL`, `MESSAGE_UNDELIVERED`, `ACTOR_CRASHED`, `ACTOR_PARKED`,
   * `SYSTEM_STOPPED`.
   */
  ask<TReply extends Message = Message, TMessage extends Message = AnyMessage, TTo extends Address = Address>(
    to: TTo,
    message: MessageAt<TTo, TMessage>,
    options?: AskOptions,
  ): Promise<TReply>;
  /** Another node, or this one, by its name: `system.at('b').actor('order').snapshots$`. */
  at(node: string): RemoteNode;
  /**
   * Emits once when `actor`, on any node, has ended, is parked or does not exist. It also emits when messages to or
   * from the actor's node may have been lost, and with membership when that node died or left. The actor may still run.
   */
  watch(actor: Address, options?: WatchOptions): Observable<Terminated>;
  /**
   * Takes a consistent snapshot of all nodes without pausing them: the state of each actor, and the messages between
   * them. It omits stored actors that are not running, events for the app that wait for the disk, and state outside
   * actors.
   * @throws SynodError `SNAPSHOT_TIMEOUT`, `SNAPSHOT_REFUSED`, `SNAPSHOT_INCONSISTENT`, `SNAPSHOT_INVALID`,
   * `SNAPSHOT_UNAVAILABLE` without the option
   * `snapshots`, `NOT_SERIALISABLE`, `SYSTEM_STOPPED`.
   */
  snapshot(options?: SnapshotOptions): Promise<SystemSnapshot>;
  /** Stops an actor after its waiting messages. Resolves at once when there is no actor with this name. */
  stop(name: string): Promise<void>;
  /** Stops an actor, if it runs or is parked, and deletes what it has stored. */
  erase(name: string): Promise<void>;
  /** The machines that were stored with `persist`, running or not, in the order of their names. */
  stored(options?: { readonly prefix?: string }): Promise<StoredMachine[]>;
  /** The actors that are parked. */
  readonly parked: readonly ParkedActor[];
  /**
   * Restarts a parked actor from its stored state, or lets a halted one be spawned again. Does nothing for other names.
   */
  resume(name: string): Promise<void>;
  /** How many messages of other nodes the option `rules` has refused. */
  readonly forbidden: number;
  /** Adds a note to the trace. */
  note(text: string, code?: string): void;
  /**
   * Reports a failure that has no caller to `log` and the trace. `what` names the task, such as `The nightly report`.
   */
  failed(what: string, error: unknown): void;
  /** Records in the trace that an injected fault of this node, its clock or its network begins or ends. */
  fault(event: FaultEvent): void;
  /**
   * Registers `work` to run at the start of `shutdown`, while actors and connections still work. The shutdown waits for
   * it to settle.
   */
  beforeShutdown(work: () => unknown): void;
  /**
   * Gives running promises and async actions `handOverMs` to end. Then it stops all actors gracefully, delivers their
   * messages, leaves the cluster, and closes transport and storage. Idempotent.
   */
  shutdown(): Promise<void>;
  /**
   * Simulates a crash of the node: stops everything at once and loses changes that are not yet durable.
   * Leaves the storage open.
   */
  kill(): Promise<void>;
}

/** A system whose node is a member of a cluster. */
export interface ClusterSystem extends System {
  readonly cluster: ClusterHandle;
}
