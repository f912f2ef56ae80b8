import {
  type Address,
  actorOf,
  assert,
  type Member,
  type NodeView,
  nodeOf,
  type Protocol,
  SynodError,
  type TraceRecord,
} from '@synod/protocol';
import { viewOf } from '@synod/protocol/internal/define';
import { durableState, Stepper } from '@synod/protocol/internal/host';
import { type Actor, createMemoryStorage, createSystem, type System } from '@synod/runtime';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { startOf } from './dry-run-actor.ts';
import { awaitWithDeadline, createTestTransport, type ScriptingProxy } from './proxy.ts';
import { ScriptedClock } from './scripted-clock.ts';

/** A running test node: an actor system with one actor, its storage, its clock, and a transport to the proxy. */
export class RunningTestNode {
  readonly member: Member;
  readonly name: string;
  readonly address: Address;
  /** The messages and events that no step has compared yet. */
  readonly sends: Extract<TraceRecord, { readonly type: 'send' }>[] = [];
  readonly emits: EventObject[] = [];
  clock = new ScriptedClock();
  up = false;
  /** Whether the node's machine has stopped. */
  hasEnded = false;
  readonly #protocol: Protocol;
  readonly #proxy: ScriptingProxy;
  readonly #storage = createMemoryStorage();
  #system: System | undefined;
  #actor: Actor | undefined;
  /** Ends the wait of the current step. */
  #endStep = () => {};
  #failure: string | undefined;

  constructor(member: Member, protocol: Protocol, proxy: ScriptingProxy) {
    this.member = member;
    this.address = member.address;
    this.name = nodeOf(member.address);
    this.#protocol = protocol;
    this.#proxy = proxy;
  }

  get actor(): Actor {
    assert(this.#actor, 'the node has started');
    return this.#actor;
  }

  get snapshot(): AnyMachineSnapshot {
    return this.actor.getSnapshot() as AnyMachineSnapshot;
  }

  get view(): NodeView {
    const { member, snapshot } = this;
    if (this.up) return viewOf(member, snapshot, true);
    const recovered = durableState(this.#protocol.durable, snapshot.context);
    return viewOf(member, startOf(new Stepper(this.#protocol), member, recovered).snapshot, false);
  }

  async start(): Promise<void> {
    const { name } = this;
    const transport = createTestTransport((peer) => this.#proxy.urlFor(name, peer));
    this.clock = new ScriptedClock();
    this.hasEnded = false;
    this.#system = await createSystem({
      node: name,
      transport,
      storage: this.#storage,
      clock: this.clock,
      seed: 1,
      log: false,
    });
    this.#proxy.reach(name, transport.url);
    this.#system.trace$.subscribe((record) => this.#note(record));
    this.up = true;
    // The test decides about the loss and the order of each message, so they bypass the sessions.
    const protocol: Protocol = { ...this.#protocol, channels: 'lossy' };
    this.#actor = await this.#system.spawn(actorOf(this.address), protocol, {
      // The seed is the checker's, so random choices match the model.
      input: { seed: 1, ...this.member.input },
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

  /** Calls `act`, then waits until the actor has finished its step and released its messages. */
  async step(what: string, act: () => void): Promise<void> {
    const over = new Promise<void>((resolve) => {
      this.#endStep = resolve;
    });
    act();
    await awaitWithDeadline(this.#proxy.deadlineMs, over, `${what} came to nothing`);
    await this.#settle();
  }

  /** Waits for pending writes, because a step releases its messages only once it is durable. */
  async #settle(): Promise<void> {
    do await new Promise<void>((resume) => setImmediate(resume));
    while (this.up && this.#storage.pending > 0);
    if (this.#failure !== undefined) throw new SynodError('CLUSTER_MEMBER_FAILED', this.#failure);
  }

  #note(record: TraceRecord): void {
    const mine = 'actor' in record && record.actor === this.address;
    if (record.type === 'timer.set' && mine) this.clock.nextId = record.id;
    if (record.type === 'send' && record.from === this.address) this.sends.push(record);
    if (record.type === 'emit' && mine) this.emits.push(record.event);
    if (record.type === 'stop' && mine) this.hasEnded = true;
    if (record.type === 'crash' && mine) this.#failure ??= `${this.address} failed: ${record.reason}`;
    if (record.type === 'drop' && record.to === this.address && record.reason !== 'stopped')
      this.#failure ??= `${this.address} did not take ${record.message ?? 'a message'} (${record.reason}): ${record.detail ?? ''}`;
    if (this.#failure !== undefined || (record.type === 'transition' && mine)) this.#endStep();
  }
}
