import type { Address, Envelope, Message, Protocol, TraceRecord } from '@synod/protocol';
import { address, assert, isSynodError } from '@synod/protocol';
import { isActorName, isSingletonAddress } from '@synod/protocol/internal/define';
import type { SnapshotRecipe } from '@synod/protocol/internal/host';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import { checkOptions, describeError } from '@synod/statechart/internal';
import type { Observable } from 'rxjs';
import type { AnyStateMachine, EventObject } from 'xstate';
import { type Actor, actorHandle } from './actor.ts';
import { isAskName, PendingAsks } from './asks.ts';
import type { Cell } from './cell.ts';
import { CellRegistry, type ParkedActor } from './cells/cells.ts';
import { createCell } from './cells/create-cell.ts';
import { StoredActors, type StoredMachine } from './cells/stored-actors.ts';
import { systemClock, VIRTUAL } from './clock.ts';
import type { ClusterHandle } from './cluster/cluster.ts';
import { memberRecords } from './cluster/member-records.ts';
import { NodeCluster } from './cluster/node-cluster.ts';
import type { ClusterOptions } from './cluster/options.ts';
import { createHost, type SystemInternals } from './create-host.ts';
import { DiskNotifier } from './disk-notifier.ts';
import { HandOver } from './hand-over.ts';
import type { CellHost } from './host.ts';
import type { Instruments } from './instruments.ts';
import { Reporter } from './log.ts';
import type { DurabilityWaiter } from './mailbox.ts';
import { randomSeed } from './random.ts';
import { handleRefusal } from './refusals.ts';
import { type RemoteNode, remoteNode } from './remote.ts';
import { RemoteSnapshots } from './remote-snapshots.ts';
import { MessageRouter } from './router.ts';
import { SingletonPost } from './singleton-post.ts';
import { snapshotUnavailableError } from './snapshot/errors.ts';
import type { ResumedSnapshot } from './snapshot/resumed.ts';
import type { SnapshotOptions, SnapshotService } from './snapshot/service.ts';
import { startSnapshots } from './snapshot/start.ts';
import type { SystemSnapshot } from './snapshot/system-snapshot.ts';
import { isMemoryStorage } from './storage/memory.ts';
import type { Storage, StorageCondition } from './storage/storage.ts';
import type { AskOptions, SpawnOptions, System, SystemOptions, WatchOptions } from './system.ts';
import { nameInvalidError, nameTakenError, storageMissingError, systemStoppedError } from './system-errors.ts';
import { checkAskOptions, checkNoOptions, checkSpawnOptions } from './system-options.ts';
import { servicesOf } from './system-services.ts';
import { createSecretRedactor } from './trace-secrets.ts';
import { Tracer } from './tracer.ts';
import type { Transport } from './transport/transport.ts';
import { ActorWatches, SYSTEM_ACTOR, type Terminated } from './watches.ts';

const settle = (works: Iterable<() => unknown>) => Promise.allSettled([...works].map(async (work) => work()));

/** The system of one node. */
export class NodeSystem implements System {
  readonly node: string;
  readonly trace$: Observable<TraceRecord>;
  readonly closed: Promise<unknown>;
  readonly disk$: Observable<StorageCondition>;
  readonly instruments: Instruments = {};
  readonly post: MessageRouter;
  readonly storage: StoredActors;
  readonly internals: SystemInternals;
  readonly #transport: Transport | undefined;
  readonly #tracer: Tracer;
  readonly #asks: PendingAsks;
  readonly #reporter: Reporter;
  readonly #diskNotifier: DiskNotifier;
  readonly #watches: ActorWatches;
  readonly #remote: RemoteSnapshots;
  readonly #cells = new CellRegistry((name) => this.post.resume(name));
  /** The host of persisted machines, which reach the storage through `StoredActors`. */
  readonly #persistHost: CellHost;
  readonly #host: CellHost;
  readonly #embedder: Address;
  readonly #incarnationId: string;
  readonly #singletons = new SingletonPost((code, text) => this.#reporter.warn(code, text));
  readonly #fromHandle = (to: Address, message: Message, receipt?: DurabilityWaiter) =>
    this.post.submit(this.#embedder, to, message, receipt);
  #cluster: NodeCluster | undefined;
  /** The actor that runs the membership protocol. */
  #member: Address | undefined;
  #settleClosed: (error?: unknown) => void = () => {};
  #stopping: Promise<void> | undefined;
  #snapshots: SnapshotService | undefined;
  readonly #shutdownHooks: (() => unknown)[] = [];
  #working: Promise<unknown> | undefined;

  constructor(options: SystemOptions, storage: Storage, incarnation: number, resumed?: ResumedSnapshot) {
    const { node, transport, clock = systemClock, traceClock = clock, seed = randomSeed() } = options;
    assert(Number.isSafeInteger(seed) && seed >= 0, 'a seed is a whole number from 0');
    this.node = node;
    this.storage = new StoredActors(storage, this.#cells, () => this.#host);
    this.#transport = transport;
    this.#embedder = address(SYSTEM_ACTOR, node);
    const hide = createSecretRedactor(node, this.#cells);
    this.#tracer = new Tracer(node, traceClock, incarnation, () => this.#present(), hide);
    this.trace$ = this.#tracer.trace$;
    this.closed = new Promise((resolve) => {
      this.#settleClosed = resolve;
    });
    this.#incarnationId = `${incarnation}.${seed.toString(36)}`;
    this.#asks = new PendingAsks(node, clock, this.#incarnationId);
    const tracer = this.#tracer;
    const cells = this.#cells;
    const asks = this.#asks;
    const control = (envelope: Envelope) =>
      this.#watches.receive(envelope.from, envelope.message) ||
      handleRefusal(asks, node, envelope.from, envelope.message) ||
      this.#remote.receive(envelope.from, envelope.message) ||
      this.#snapshots?.receive(envelope.from, envelope.message) ||
      this.#cluster?.receive(envelope) === true;
    const reporter = new Reporter(node, clock, options.log);
    this.#reporter = reporter;
    const instruments = this.instruments;
    const rules = options.rules;
    const parts = { node, tracer, instruments, transport, cells, asks, reporter, control, resumed, rules };
    this.post = new MessageRouter({ ...parts, clock, incarnationId: this.#incarnationId });
    const send = this.post.send.bind(this.post);
    this.#diskNotifier = new DiskNotifier(storage, cells, (to, event) => send(this.#embedder, to, event));
    this.disk$ = this.#diskNotifier.condition$;
    this.#remote = new RemoteSnapshots({
      node,
      clock,
      incarnationId: this.#incarnationId,
      cells,
      send: this.post.sendLossy.bind(this.post),
    });
    const interruptions = this.post.sessions?.interruptions;
    const cluster = () => this.#cluster;
    this.#watches = new ActorWatches({ node, clock, send, cells, transport, interruptions, cluster });
    const lifecycle = {
      isStopping: () => this.#stopping !== undefined,
      started: (actor: string) => this.#started(actor),
      parked: (actor: string) => this.#parked(actor),
      terminated: (actor: string, reason: string) => this.#terminated(actor, reason),
      close: (error: unknown) => void this.#close(error),
    };
    const own = { clock, storage, seed, incarnation, takesSnapshots: options.snapshots !== undefined, post: this.post };
    const singletons = this.#singletons;
    const services = servicesOf(this, lifecycle.isStopping);
    const handOver = new HandOver(clock, options.handOverMs, cells, this.closed);
    this.#host = createHost({ ...parts, ...own, ...lifecycle, services, singletons, actions: handOver.actions });
    this.#persistHost = { ...this.#host, storage: this.storage as unknown as Storage };
    const { loaders } = this.post;
    const isStopping = () => (this.#working ?? this.#stopping) !== undefined;
    const lacksStorage = !options.storage && !(VIRTUAL in clock);
    const { reuse } = options;
    const sendLossy = (to: Address, message: Message) => this.post.sendLossy(this.#embedder, to, message);
    this.internals = {
      host: this.#host,
      cells,
      transport,
      loaders,
      singletons,
      handOver,
      reuse,
      isStopping,
      incarnation,
      lacksStorage,
      isInMemory: isMemoryStorage(storage),
      sendLossy,
      beforeActors: new Set(),
      afterActors: new Set(),
    };
  }

  async spawn<TMachine extends AnyStateMachine>(
    name: string,
    logic: TMachine | Protocol<TMachine>,
    options?: object,
  ): Promise<Actor<TMachine>> {
    checkSpawnOptions(options);
    return actorHandle<TMachine>(await this.#start(name, logic, options ?? {}), this.#fromHandle);
  }

  get cluster(): ClusterHandle | undefined {
    return this.#cluster;
  }

  /** Starts the actor that takes part in snapshots. */
  async record(recipe: SnapshotRecipe): Promise<void> {
    const own = { node: this.node, incarnationId: this.#incarnationId, cells: this.#cells, send: this.send.bind(this) };
    this.#snapshots = await startSnapshots(this.#host, this.post, { ...own, recipe, cluster: () => this.#cluster });
  }

  async snapshot(options?: SnapshotOptions): Promise<SystemSnapshot> {
    if (this.#snapshots && !this.#stopping) return this.#snapshots.take(options);
    throw this.#stopping ? systemStoppedError() : snapshotUnavailableError();
  }

  /** Starts to join the cluster. The system keeps trying until it stops. */
  enter(options: ClusterOptions): Promise<void> {
    this.#member = address(options.membership.member.name, this.node);
    this.#cluster = new NodeCluster(options, {
      node: this.node,
      incarnationId: this.#incarnationId,
      clock: this.#host.clock,
      transport: this.#transport,
      spawn: async ({ name, protocol }, input, emitted, restarted) => {
        const cell = await this.#start(name, protocol, { input: { ...input } }, emitted);
        cell.service = { owner: this.#embedder, restarted };
      },
      stop: (actor) => void this.stop(actor),
      send: (to, message) => this.#host.send(this.#embedder, to, message),
      sendLossy: this.internals.sendLossy,
      post: this.post,
      isAlive: (actor) => this.#cells.has(actor),
      isParked: (actor) => this.#cells.get(actor)?.isParked === true,
      nodeEnded: (node, reason) => {
        this.post.sessions?.nodeEnded(node, reason, (life) => this.#cluster?.hasEnded(node, life) !== false);
        this.#watches.nodeEnded(node, reason);
      },
      note: this.post.events.note,
      warn: (code, text) => this.#reporter.warn(code, text),
      fail: (error) => {
        this.#tracer.record({ type: 'crash', reason: describeError(error) });
        this.#reporter.crashed(this.node, error, 'escalate');
        void this.#close(error);
      },
    });
    // The inspector's publisher leaves these actors out. Neither package imports the other.
    const { member, gossip } = options.membership;
    Reflect.set(this.trace$, Symbol.for('synod.membershipActors'), [member.name, gossip.name]);
    this.#tracer.pruner.isMember = this.#cluster.has.bind(this.#cluster);
    return this.#cluster.start();
  }

  send(to: Address, message: Message, options?: unknown): void {
    checkNoOptions('send', options);
    this.post.checkSend(to, message);
    if (isSingletonAddress(to)) this.#singletons.submit(to, message);
    else this.post.submit(this.#embedder, to, message);
  }

  async ask<TReply extends Message>(to: Address, message: Message, options: AskOptions = {}): Promise<TReply> {
    checkAskOptions(options);
    if (this.#stopping) throw systemStoppedError();
    if (isSingletonAddress(to)) return (await this.#singletons.ask(to, message, options)) as TReply;
    return (await this.#asks.ask(to, options, (from) => this.post.submit(from, to, message))) as TReply;
  }

  room(to: Address): Promise<void> {
    return isSingletonAddress(to) ? this.#singletons.room(to) : this.post.room(to);
  }

  at(node: string): RemoteNode {
    return remoteNode(this, this.#remote, node);
  }

  watch(actor: Address, options: WatchOptions = {}): Observable<Terminated> {
    checkOptions('watch', options, 'notify');
    const { notify } = options;
    const watched$ = isSingletonAddress(actor)
      ? this.#singletons.watch(actor, (instance) => this.#watches.interruptionOf(instance))
      : this.#watches.watch(actor);
    if (notify) watched$.subscribe((terminated) => this.post.send(this.#embedder, notify, terminated));
    return watched$;
  }

  async stop(name: string): Promise<void> {
    await this.#cells.get(name)?.stop();
  }

  async erase(name: string): Promise<void> {
    await Promise.all([this.storage.erase(name), this.stop(name)]);
  }

  async stored(options: { readonly prefix?: string } = {}): Promise<StoredMachine[]> {
    checkOptions('stored', options, 'prefix');
    return this.storage.list(options.prefix ?? '');
  }

  get parked(): readonly ParkedActor[] {
    return this.#cells.parked;
  }

  async resume(name: string, options?: unknown): Promise<void> {
    checkNoOptions('resume', options);
    if (!this.#stopping) await this.#cells.resume(name, this.#host.storage);
  }

  get forbidden(): number {
    return this.post.forbidden;
  }

  note(text: string, code?: string): void {
    this.post.events.note(text, code);
  }

  failed(what: string, error: unknown): void {
    this.note(`${what} failed: ${describeError(error)}`, isSynodError(error) ? error.code : undefined);
    this.#reporter.crashed(what, error, 'stop');
  }

  fault(event: FaultEvent): void {
    this.#tracer.record(event);
  }

  beforeShutdown(work: () => unknown): void {
    this.#shutdownHooks.push(work);
  }

  shutdown(): Promise<void> {
    const { handOver, beforeActors } = this.internals;
    const hooks = this.#shutdownHooks;
    if (!this.#working && hooks.length === 0 && (this.#stopping || handOver.isIdle)) return this.#close(undefined);
    this.#working ??= settle([...hooks, () => handOver.finishActors()]).then(() => settle(beforeActors));
    return this.#working.then(() => this.#close(undefined));
  }

  async kill(): Promise<void> {
    this.#stopping ??= Promise.resolve();
    for (const cell of this.#cells.values()) cell.kill();
    this.#tracer.record({ type: 'crash', reason: 'killed' });
    this.#release();
    await this.#transport?.stop();
    this.#settleClosed();
  }

  #close(error: unknown): Promise<void> {
    this.#stopping ??= (async () => {
      const isOrderly = error === undefined;
      // An action may have called `shutdown`, and its step must end first.
      if (isOrderly) await Promise.resolve();
      const cluster = isOrderly ? this.#cluster : undefined;
      this.post.stopTaking();
      this.#remote.leave();
      if (cluster) this.#watches.leave();
      await this.#cells.stopAll({ keepsServices: cluster !== undefined });
      this.#asks.close();
      if (isOrderly) await this.#finishActions();
      if (isOrderly) for (const work of this.internals.afterActors) await work();
      if (cluster) {
        // Only a member has a way to the pages of other members, so the messages come before the departure.
        await this.post.sessions?.finish(this.#host.later);
        await cluster.depart();
        await this.#cells.stopAll();
      }
      await this.post.sessions?.finish(this.#host.later);
      this.post.sessions?.stop();
      await this.#transport?.stop();
      this.#release();
      await this.#host.storage.close();
      this.#settleClosed(error);
    })();
    return this.#stopping;
  }

  /** The last steps of the actors may have begun async actions, and nothing repeats those. */
  async #finishActions(): Promise<void> {
    const { actions } = this.#host;
    await actions.finish();
    actions.reportUnfinished((text) => this.#reporter.warn('ACTION_UNFINISHED', text));
  }

  async #start(
    name: string,
    logic: AnyStateMachine | Protocol,
    options: SpawnOptions,
    emitted?: (event: EventObject) => void,
  ): Promise<Cell> {
    if (this.#stopping) throw systemStoppedError();
    if (!isActorName(name) || isAskName(name) || name === SYSTEM_ACTOR) throw nameInvalidError('an actor', name);
    if (this.#cells.has(name)) throw nameTakenError(name, this.node);
    if (options.persist && this.internals.lacksStorage) throw storageMissingError(`the persisted actor "${name}"`);
    const host = options.persist ? this.#persistHost : this.#host;
    const isDurable = options.persist && !this.internals.isInMemory;
    return this.#cells.start(name, createCell(host, address(name, this.node), logic, options, isDurable), emitted);
  }

  #release(): void {
    this.#cells.clear();
    this.post.sessions?.stop();
    const parts = [this.#diskNotifier, this.#cluster, this.#snapshots, this.#asks, this.#watches, this.#remote];
    for (const part of parts) part?.close();
    this.storage.close();
    this.#tracer.complete();
  }

  #started(actor: string): void {
    this.#diskNotifier.notify(actor);
    this.#cluster?.registry.relist(actor);
  }

  #parked(actor: string): void {
    this.#cluster?.registry.relist(actor);
    this.#watches.terminated(actor, 'parked');
  }

  #terminated(actor: string, reason: string): void {
    this.#cells.delete(actor);
    this.post.gaps.forget(actor);
    this.#cluster?.ended(actor);
    this.#watches.terminated(actor, reason);
  }

  *#present() {
    for (const cell of this.#cells.values()) yield* cell.present();
    if (this.#cluster && this.#member) yield* memberRecords(this.#member, this.#cluster);
  }
}
