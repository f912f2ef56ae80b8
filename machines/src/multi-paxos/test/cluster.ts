import { type NodeView, nodeOf, type Protocol } from '@synod/protocol';
import { AssertionError } from '@synod/statechart/internal';
import { type ScriptedEnvelope as LetterOf, ScriptedCluster } from '../../../test/support/scripted-cluster.ts';
import type { ReplicaContext } from '../context.ts';
import {
  at,
  type Incoming,
  members,
  type Outcome,
  protocol,
  Replica,
  type ReplicaOptions,
  type ReplicaTypes,
  request,
  type TimerName,
  viewOf,
} from './support.ts';

export type PaxosEnvelope = LetterOf<ReplicaTypes>;

export interface ClusterOptions extends Omit<ReplicaOptions, 'self' | 'log' | 'promised' | 'chosenThrough'> {
  /** The initial durable state of each node. */
  readonly durable?: Readonly<Record<string, Pick<ReplicaOptions, 'log' | 'promised' | 'chosenThrough'>>>;
  readonly watch?: (replica: Replica, outcome: Outcome) => void;
}

/** Checks the protocol's step properties after each step. */
export class PaxosTestCluster extends ScriptedCluster<ReplicaTypes> {
  readonly nodes: readonly string[];
  /** By slot, what was applied anywhere, in any incarnation. */
  readonly applied = new Map<number, string>();
  readonly #replicas = new Map<string, Replica>();
  readonly #options: ClusterOptions;
  readonly #protocol: Protocol;
  #lives = 0;

  constructor(options: ClusterOptions = {}) {
    super(at);
    this.#options = options;
    this.#protocol = options.of ?? (protocol as Protocol);
    this.nodes = members(options.size ?? 3).map(nodeOf);
    for (const node of this.nodes) this.#start(node, options.durable?.[node]);
  }

  /** The replica of `node`; of a node that is down, as it was when it crashed. */
  replica(node: string): Replica {
    return this.#replicas.get(node) as Replica;
  }

  /** The leader with the highest ballot. */
  get leader(): string | undefined {
    const rank = (node: string) => this.replica(node).context.promised?.round ?? 0;
    return this.nodes
      .filter((node) => this.isUp(node) && this.replica(node).state === 'leading')
      .sort((one, other) => rank(other) - rank(one))[0];
  }

  timeout = (node: string): void => this.fire(node, 'leaderTimeout');
  heartbeat = (node: string): void => this.fire(node, 'heartbeatInterval');

  fire(node: string, timer: TimerName): void {
    if (this.isUp(node) && timer in this.replica(node).timers) this.#take(node, (each) => each.fire(timer));
  }

  propose = (node: string, command: string, sequenceNum = 1): void => this.ask(node, request(command, sequenceNum));

  /** Restarts a replica from its durable state. */
  restart(node: string): void {
    const { promised, log, chosenThrough } = this.replica(node).context;
    const keeps = (field: string) => this.#protocol.durable.includes(field);
    this.down.delete(node);
    this.#start(node, {
      ...(keeps('promised') && promised && { promised }),
      ...(keeps('log') && { log: [...log] }),
      ...(keeps('chosenThrough') && { chosenThrough }),
    });
  }

  views(): NodeView<ReplicaContext>[] {
    return this.nodes.map((node) => viewOf(this.replica(node), this.isUp(node)));
  }

  /** Throws an AssertionError for the first property that does not hold of the whole cluster. */
  check(): void {
    const views = this.views();
    for (const property of this.#protocol.properties) {
      if (property.kind === 'always' && !property.holds(views)) throw new AssertionError(property.name);
    }
  }

  #start(node: string, durable: Pick<ReplicaOptions, 'log' | 'promised' | 'chosenThrough'> = {}) {
    const { durable: _, watch: __, seed = 1, ...settings } = this.#options;
    const replica = new Replica({ ...settings, ...durable, self: at(node), seed: seed * 1_000 + this.#lives++ });
    this.#replicas.set(node, replica);
    this.#did(node, replica.started);
  }

  protected receive(node: string, letter: PaxosEnvelope): void {
    this.#take(node, (replica) => replica.deliver(letter.from, letter.message as Incoming));
  }

  #take(node: string, what: (replica: Replica) => Outcome): void {
    const replica = this.replica(node);
    const before = viewOf(replica);
    const outcome = what(replica);
    for (const property of this.#protocol.properties) {
      if (property.kind === 'step' && !property.holds(before, viewOf(replica))) throw new AssertionError(property.name);
    }
    this.#did(node, outcome);
  }

  #did(node: string, outcome: Outcome): void {
    this.#options.watch?.(this.replica(node), outcome);
    this.post(node, outcome);
    for (const { index, entry } of outcome.emits.flatMap((event) => (event.type === 'applied' ? event.entries : []))) {
      const text = JSON.stringify(entry);
      if ((this.applied.get(index) ?? text) !== text)
        throw new AssertionError('Agreement, in all lives of all replicas');
      this.applied.set(index, text);
    }
  }
}
