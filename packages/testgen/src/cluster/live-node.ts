import {
  type Address,
  actorOf,
  assert,
  type Member,
  type NodeView,
  nodeOf,
  type Protocol,
  type TraceRecord,
} from '@synod/protocol';
import { durableState, Stepper, viewOf } from '@synod/protocol/internal';
import { type Actor, createMemoryStorage, createSystem, createWebSocketTransport, type System } from '@synod/runtime';
import type { MemoryStorage } from '@synod/runtime/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { memberInput } from './cluster.ts';
import { recoveredSnapshot } from './dry-run-actor.ts';
import { memberFailedError } from './failure.ts';
import { awaitWithDeadline, type ScriptingProxy, TEST_CLUSTER_NAME, TEST_CONNECTION_OPTIONS } from './proxy.ts';
import { ScriptedClock } from './scripted-clock.ts';

type Of<T extends TraceRecord['type']> = Extract<TraceRecord, { readonly type: T }>;

/** The messages and events that a node produced since the last `take`. */
export interface TestNodeOutput {
  readonly sends: readonly Of<'send'>[];
  readonly emits: readonly EventObject[];
}

/** A pending wait for the trace record that completes a step. */
interface Awaited {
  readonly isOver: (record: TraceRecord) => boolean;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** A running test node: an actor system with one actor, its storage, its clock, and a transport connected to the proxy. */
export class RunningTestNode {
  readonly member: Member;
  readonly name: string;
  up = false;
  /** Whether the node's machine has stopped. */
  hasEnded = false;
  readonly #protocol: Protocol;
  readonly #proxy: ScriptingProxy;
  readonly #deadlineMs: number;
  readonly #storage: MemoryStorage = createMemoryStorage();
  #clock = new ScriptedClock();
  #system: System | undefined;
  #actor: Actor | undefined;
  #sends: Of<'send'>[] = [];
  #emits: EventObject[] = [];
  #awaited: Awaited | undefined;
  #failure: string | undefined;

  constructor(member: Member, protocol: Protocol, proxy: ScriptingProxy, deadlineMs: number) {
    this.member = member;
    this.name = nodeOf(member.address);
    this.#protocol = protocol;
    this.#proxy = proxy;
    this.#deadlineMs = deadlineMs;
  }

  get address(): Address {
    return this.member.address;
  }

  get armed(): readonly string[] {
    return this.#clock.armed;
  }

  get snapshot(): AnyMachineSnapshot {
    assert(this.#actor, 'the node has started');
    return this.#actor.getSnapshot() as AnyMachineSnapshot;
  }

  get view(): NodeView {
    const { member, snapshot } = this;
    if (this.up) return viewOf(member, snapshot, true);
    const recovered = durableState(this.#protocol.durable, snapshot.context);
    return viewOf(member, recoveredSnapshot(new Stepper(this.#protocol), member, recovered), false);
  }

  async start(): Promise<void> {
    const { name } = this;
    const transport = createWebSocketTransport({
      cluster: TEST_CLUSTER_NAME,
      peers: (peer) => this.#proxy.urlFor(name, peer),
      ...TEST_CONNECTION_OPTIONS,
    });
    this.#clock = new ScriptedClock();
    this.hasEnded = false;
    this.#system = await createSystem({
      node: name,
      transport,
      storage: this.#storage,
      clock: this.#clock,
      seed: 1,
      log: false,
    });
    this.#proxy.reach(name, transport.url);
    this.#system.trace$.subscribe((record) => this.#note(record));
    this.up = true;
    this.#actor = await this.#system.spawn(actorOf(this.address), this.#protocol, {
      input: memberInput(this.member),
      supervision: { onFailure: 'stop' },
    });
    await this.#settle();
  }

  /** Kills the node. Only its durable state survives. */
  async crash(): Promise<void> {
    this.up = false;
    await this.#system?.kill();
    this.#storage.crash();
  }

  async stop(): Promise<void> {
    await this.#system?.kill();
  }

  /** Calls `act`, then waits until the actor has finished its step and released its messages. */
  async step(what: string, act: () => void, isOver: (record: TraceRecord) => boolean): Promise<void> {
    const over = new Promise<void>((resolve, reject) => {
      this.#awaited = { isOver, resolve, reject };
    });
    act();
    await awaitWithDeadline(this.#deadlineMs, over, `${what} came to nothing`);
    await this.#settle();
  }

  fire(id: string): void {
    this.#clock.fire(id);
  }

  /** Sends an event to the actor as the local app. */
  ask(event: EventObject): void {
    assert(this.#actor, 'the node has started');
    this.#actor.send(event);
  }

  /** Returns and clears the output collected since the last call. */
  take(): TestNodeOutput {
    const seen = { sends: this.#sends, emits: this.#emits };
    this.#sends = [];
    this.#emits = [];
    return seen;
  }

  /** Waits for pending writes, because a step releases its messages only once it is durable. */
  async #settle(): Promise<void> {
    do await new Promise<void>((resume) => setImmediate(resume));
    while (this.up && this.#storage.pending > 0);
    if (this.#failure !== undefined) throw memberFailedError(this.#failure);
  }

  #note(record: TraceRecord): void {
    const mine = 'actor' in record && record.actor === this.address;
    if (record.type === 'timer.set' && mine) this.#clock.name(record.id);
    if (record.type === 'send' && record.from === this.address) this.#sends.push(record);
    if (record.type === 'emit' && mine) this.#emits.push(record.event);
    if (record.type === 'stop' && mine) this.hasEnded = true;
    if (record.type === 'crash' && mine) this.#fail(`${this.address} failed: ${record.reason}`);
    if (record.type === 'drop' && record.to === this.address && record.reason !== 'stopped')
      this.#fail(
        `${this.address} did not take ${record.message ?? 'a message'} (${record.reason}): ${record.detail ?? ''}`,
      );
    if (this.#awaited?.isOver(record)) {
      this.#awaited.resolve();
      this.#awaited = undefined;
    }
  }

  #fail(text: string): void {
    this.#failure ??= text;
    this.#awaited?.reject(memberFailedError(text));
    this.#awaited = undefined;
  }
}
