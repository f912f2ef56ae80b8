import type { Address, Message, NodeView, SimulationConfiguration } from '@synod/protocol';
import { nodeOf, SynodError } from '@synod/protocol';
import { toReceivedEvent, toTimedEvent, viewOf } from '@synod/protocol/internal/define';
import { type DurableChange, Stepper } from '@synod/protocol/internal/host';
import type { DropReason } from '@synod/protocol/internal/trace';
import { auditMessage, type ExternalRequest, type ProtocolWarning, type Roles } from '@synod/protocol/internal/verify';
import { isError } from '@synod/statechart/internal';
import type { Recorder } from '@synod/trace';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { SimActor } from './actor.ts';
import type { DiskOptions } from './disk.ts';
import type { OldMessagePool, SentMessage } from './echoes.ts';
import type { CoverageCallback, SimHost } from './host.ts';
import { type NetworkOptions, SimNetwork } from './network.ts';
import { SimNode } from './node.ts';
import { type SimObserver, stepObserver } from './observer.ts';
import { EventQueue, ScheduledEvent, simulationStuckError } from './queue.ts';
import { type Micros, micros, millis } from './time.ts';

/** A run with more events than this at one instant counts as stuck. */
const MAX_EVENTS_AT_ONCE = 1_000_000;

export interface SimClusterOptions {
  readonly seed: number;
  readonly network?: NetworkOptions | undefined;
  readonly disk?: DiskOptions | undefined;
  readonly recorder?: Recorder | undefined;
  readonly guards?: boolean;
  /** Returns the callback that records a role's transition coverage. */
  readonly covered?: ((role: string) => CoverageCallback) | undefined;
  /** Called before each event. If it returns false, the event stays in the queue. */
  readonly mayContinue?: ((cluster: SimCluster) => boolean) | undefined;
}

/** A cluster in simulated time: its nodes, actors, network and event queue. */
export class SimCluster implements SimHost {
  readonly seed: number;
  readonly queue = new EventQueue();
  readonly recorder: Recorder | undefined;
  readonly guards: boolean;
  readonly network: SimNetwork;
  readonly nodes: readonly SimNode[];
  readonly actors: readonly SimActor[];
  readonly observe: SimHost['observe'];
  /** Old messages to deliver again. Set only if the schedule has a `duplicate` fault with `echoes`. */
  echoes: OldMessagePool | undefined;
  now: Micros = 0;
  /** The number of events so far, and how many of them were steps of machines. */
  events = 0;
  steps = 0;
  /** Set to end the run. */
  over = false;
  readonly #byAddress: ReadonlyMap<Address, SimActor>;
  readonly #nodesByName: ReadonlyMap<string, SimNode>;
  readonly #requests: NonNullable<SimulationConfiguration['requests']>;
  readonly #observer: SimObserver;
  readonly #mayContinue: SimClusterOptions['mayContinue'];
  #started = false;

  constructor(configuration: SimulationConfiguration, roles: Roles, observer: SimObserver, options: SimClusterOptions) {
    const { members, requests = [] } = configuration;
    this.seed = options.seed;
    this.recorder = options.recorder;
    this.guards = options.guards ?? false;
    this.#observer = observer;
    this.#mayContinue = options.mayContinue;
    this.#requests = requests;
    this.observe = observer.stepped && stepObserver(this, observer.stepped);
    const names = [...new Set(members.map(({ address }) => nodeOf(address)))];
    const stable = new Set(members.filter((member) => member.stable).map(({ address }) => nodeOf(address)));
    this.nodes = names.map((name, index) => new SimNode(index, name, stable.has(name), this, options.disk));
    this.#nodesByName = new Map(this.nodes.map((node) => [node.name, node]));
    this.network = new SimNetwork(options.seed, names, options.network);
    this.actors = members.map((member, index) => {
      const protocol = roles[member.role];
      if (!protocol) {
        throw new SynodError(
          'SIMULATION_INVALID',
          `Member ${member.address} has the unknown role "${member.role}"; the specification defines ${Object.keys(roles).join(', ')}.`,
        );
      }
      const node = this.node(nodeOf(member.address)) as SimNode;
      const environment = { host: this, node, covered: options.covered?.(member.role) };
      const actor = new SimActor(index, member, new Stepper(protocol), environment);
      node.actors.push(actor);
      return actor;
    });
    this.#byAddress = new Map(this.actors.map((actor) => [actor.address, actor]));
    for (const [index, { to, atMs }] of requests.entries()) {
      if (!this.#byAddress.has(to)) {
        throw new SynodError(
          'SIMULATION_INVALID',
          `Request ${index} is addressed to ${to}, which is not a member; the members are ${[...this.#byAddress.keys()].join(', ')}.`,
        );
      }
      this.queue.push(new ScheduledEvent('request', micros(atMs), index));
    }
  }

  node(name: string): SimNode | undefined {
    return this.#nodesByName.get(name);
  }

  actor(address: Address): SimActor | undefined {
    return this.#byAddress.get(address);
  }

  /** The event that a member receives if it gets a request now. */
  eventOf({ to, event, from }: ExternalRequest): EventObject {
    const timed = toTimedEvent(event, (this.#byAddress.get(to) as SimActor).node.clock.read(this.now));
    return from ? toReceivedEvent(timed, from, timed.at) : timed;
  }

  /** Nodes that faults may affect. */
  get movable(): readonly SimNode[] {
    return this.nodes.filter(({ stable }) => !stable);
  }

  /** Starts every member. */
  start(): void {
    for (const actor of this.actors) actor.start();
    this.#started = true;
  }

  /** Instead of `start`: continues from the state of another cluster, without its faults and its messages in flight. */
  copyFrom(other: SimCluster): void {
    this.now = other.now;
    for (const node of this.nodes) node.copyFrom(other.nodes[node.index] as SimNode);
    this.#started = true;
  }

  view(index: number): NodeView {
    const actor = this.actors[index] as SimActor;
    return viewOf(actor, actor.snapshot, (this.nodes[actor.node.index] as SimNode).up);
  }

  /** Processes the queued events up to and including the time `until`, or until the run ends. */
  run(until: Micros): void {
    let atOnce = 0;
    while (!this.over) {
      const next = this.queue.peek();
      if (!next || next.at > until) {
        this.now = until;
        return;
      }
      if (this.#mayContinue?.(this) === false) continue;
      this.queue.pop();
      if (next.at === this.now) {
        if (++atOnce > MAX_EVENTS_AT_ONCE) throw simulationStuckError(this.now, next, MAX_EVENTS_AT_ONCE);
      } else atOnce = 0;
      this.now = next.at;
      this.dispatch(next);
      this.#observer.settled?.();
    }
  }

  /** Processes one event. */
  dispatch(scheduled: ScheduledEvent): void {
    if (scheduled.kind === 'cancelled') return;
    this.events++;
    switch (scheduled.kind) {
      case 'deliver':
        return this.#deliver(scheduled);
      case 'timer': {
        const actor = this.actors[scheduled.target] as SimActor;
        if (this.#awake(actor, scheduled)) {
          this.steps++;
          actor.fire(scheduled);
        }
        return;
      }
      case 'synced': {
        const node = this.nodes[scheduled.target] as SimNode;
        if (node.paused) node.backlog.push(scheduled);
        else node.synced(scheduled);
        return;
      }
      case 'diskNews': {
        const node = this.nodes[scheduled.target] as SimNode;
        if (node.paused) node.backlog.push(scheduled);
        else node.reportDisk();
        return;
      }
      case 'request':
        return this.#request(scheduled);
      default:
        return this.#observer.fault(scheduled);
    }
  }

  /** Drops a message in flight. */
  lose({ envelope }: ScheduledEvent): void {
    this.events++;
    this.#drop(envelope, 'fault');
  }

  /** Resumes a paused node, and processes its backlog. */
  resume(node: SimNode, timers?: 'stop' | 'run'): void {
    for (const scheduled of node.resume(timers)) if (!this.over) this.dispatch(scheduled);
  }

  note(node: string, code: string, text: string): void {
    this.recorder?.record(millis(this.now), node, { type: 'note', code, text });
  }

  changed(index: number, before: AnyMachineSnapshot | undefined): void {
    if (this.#started) this.#observer.changed(index, this.view(index), before !== undefined);
  }

  synced(node: number, changes: readonly DurableChange[]): void {
    this.#observer.occurred?.('write', changes.at(-1)?.field ?? '', node);
  }

  send(index: number, to: Address, message: Message): void {
    const sender = this.actors[index] as SimActor;
    const from = sender.node.index;
    const receiver = this.#byAddress.get(to);
    if (sender.node.blocked && receiver?.node !== sender.node) {
      this.nodes[from]?.deferredSends.push({ sender: index, to, message });
      return;
    }
    const envelope = this.recorder?.send(millis(this.now), sender.address, to, message);
    this.network.sent[from] = (this.network.sent[from] as number) + 1;
    const warning = auditMessage(sender, to, receiver, message);
    if (warning) this.warned(index, warning);
    if (!receiver) return this.#drop(envelope, 'dead-letter');
    const target = receiver.node.index;
    const sent = {
      target: receiver.index,
      source: from,
      from: sender.address,
      message,
      envelope,
      sentAfter: this.steps,
    };
    if (target === from) return this.#post(this.now + 1, sent);
    const echo = this.echoes?.record(sent, this.now);
    if (echo) this.#post(this.now + 1, echo);
    const link = this.network.send(from, target, this.now, message);
    if (!link) return this.#drop(envelope, 'fault');
    if (link.copy >= 0) this.#post(link.copy, sent);
    this.#post(link.arrival, sent);
  }

  emitted(index: number, event: EventObject): void {
    this.#observer.emitted((this.actors[index] as SimActor).address, event);
  }

  warned(index: number, warning: ProtocolWarning): void {
    this.#observer.warned((this.actors[index] as SimActor).address, warning);
  }

  failed(index: number, error: unknown): void {
    const { address } = this.actors[index] as SimActor;
    const reason = isError(error) ? error.message : String(error);
    this.recorder?.record(millis(this.now), nodeOf(address), { type: 'crash', actor: address, reason });
    this.#observer.failed(address, error);
  }

  #post(at: Micros, { target, source, from, message, envelope, sentAfter }: SentMessage): void {
    const scheduled = new ScheduledEvent('deliver', at, target);
    scheduled.source = source;
    scheduled.sentAfter = sentAfter;
    scheduled.sentAt = this.now;
    scheduled.from = from;
    scheduled.message = message;
    scheduled.envelope = envelope;
    this.queue.push(scheduled);
  }

  #deliver(scheduled: ScheduledEvent): void {
    const { target, source, message, from, envelope } = scheduled;
    const actor = this.actors[target] as SimActor;
    const node = this.nodes[actor.node.index] as SimNode;
    if (source !== node.index && this.network.isCut(source, node.index)) return this.#drop(envelope, 'fault');
    if (!node.up) return this.#drop(envelope, 'unreachable');
    if (node.paused || (node.blocked && source !== node.index)) {
      node.backlog.push(scheduled);
      return;
    }
    if (actor.ended) return this.#drop(envelope, 'stopped');
    const taken = message as Message;
    // As in the runtime, a message within one node needs no schema.
    if (source !== node.index && !Object.hasOwn(actor.protocol.messages, taken.type))
      return this.#drop(envelope, 'invalid-message');
    if (envelope) this.recorder?.deliver(millis(this.now), envelope);
    this.steps++;
    actor.take(toReceivedEvent(taken, from as Address, node.clock.read(this.now)), scheduled);
    this.#observer.occurred?.('message', taken.type, node.index);
  }

  #request(scheduled: ScheduledEvent): void {
    const request = this.#requests[scheduled.target] as NonNullable<SimulationConfiguration['requests']>[number];
    const actor = this.#byAddress.get(request.to) as SimActor;
    if (!this.#awake(actor, scheduled)) return;
    this.steps++;
    actor.take(this.eventOf(request));
  }

  /** Whether an actor can handle an event now. A paused node queues the event; a crashed node loses it. */
  #awake(actor: SimActor, scheduled: ScheduledEvent): boolean {
    const node = this.nodes[actor.node.index] as SimNode;
    if (node.paused && node.up) node.backlog.push(scheduled);
    return node.up && !node.paused;
  }

  #drop(envelope: ScheduledEvent['envelope'], reason: DropReason): void {
    if (envelope) this.recorder?.drop(millis(this.now), envelope, reason);
  }
}
