import { type NodeView, nodeOf } from '@synod/protocol';
import { durableState } from '@synod/protocol/internal/host';
import { AssertionError } from '@synod/statechart/internal';
import { type ScriptedEnvelope as LetterOf, ScriptedCluster } from '../../../test/support/scripted-cluster.ts';
import type { RaftContext, RaftDurableState } from '../context.ts';
import type { Entry } from '../messages.ts';
import { raft } from '../protocol.ts';
import { raftProperties } from '../verify/properties.ts';
import { type IncomingMessage, request } from './builders.ts';
import {
  at,
  journal,
  members,
  type Outcome,
  type RaftTypes,
  Server,
  type ServerOptions,
  type TimerName,
} from './support.ts';

const durable = raft(journal).durable ?? [];

export type RaftEnvelope = LetterOf<RaftTypes>;

/** One step of one server, as passed to observers. */
export interface ServerStep {
  readonly node: string;
  readonly server: Server;
  readonly cause: RaftEnvelope | TimerName;
  readonly outcome: Outcome;
}

export interface ClusterOptions extends Omit<ServerOptions, 'self' | 'log' | 'currentTerm' | 'votedFor'> {
  /** The initial durable state of each node. */
  readonly durable?: Readonly<Record<string, Pick<ServerOptions, 'log' | 'currentTerm' | 'votedFor' | 'recovered'>>>;
  /** Servers that are up and wait to be added. */
  readonly joining?: readonly string[];
  readonly watch?: (happening: ServerStep) => void;
}

export class RaftTestCluster extends ScriptedCluster<RaftTypes> {
  readonly nodes: readonly string[];
  readonly #servers = new Map<string, Server>();
  readonly #options: ClusterOptions;
  #lives = 0;

  constructor(options: ClusterOptions = {}) {
    super(at);
    this.#options = { size: 3, ...options };
    const founders = members(this.#options.size ?? 3).map(nodeOf);
    const { joining = [] } = options;
    this.nodes = [...founders, ...joining];
    for (const node of founders) this.#start(node, options.durable?.[node]);
    for (const node of joining) this.#start(node, undefined, true);
  }

  /** The server of `node`; of a node that is down, as it was when it crashed. */
  server(node: string): Server {
    return this.#servers.get(node) as Server;
  }

  get leader(): Server | undefined {
    const leaders = this.nodes.filter((node) => this.isUp(node) && this.server(node).role === 'leader');
    return leaders.map((node) => this.server(node)).sort((a, b) => b.context.currentTerm - a.context.currentTerm)[0];
  }

  timeout = (node: string): void => this.fire(node, 'electionTimeout');
  heartbeat = (node: string): void => this.fire(node, 'heartbeatInterval');

  fire(node: string, timer: TimerName): void {
    if (this.isUp(node)) this.#did(node, timer, this.server(node).fire(timer));
  }

  propose = (node: string, command: string, sequenceNum = 1): void => this.ask(node, request(command, sequenceNum));

  /** Restarts a server from its durable state. */
  restart(node: string): void {
    this.#start(node, { recovered: this.diskOf(node) });
    this.down.delete(node);
  }

  /** Starts a server with an empty disk, or with the copy of an earlier one. */
  replaceDisk(node: string, copy?: Partial<RaftDurableState>): void {
    this.#start(node, copy && { recovered: copy }, copy === undefined);
    this.down.delete(node);
  }

  /** The durable state of a node. */
  diskOf = (node: string): Partial<RaftDurableState> => durableState(durable, { ...this.server(node).context });

  views(): NodeView<RaftContext>[] {
    return this.nodes.map((node) => {
      const { context, snapshot } = this.server(node);
      return { node, actor: at(node), role: 'server', up: this.isUp(node), value: snapshot.value, context };
    });
  }

  #start(
    node: string,
    durable: ClusterOptions['durable'] extends infer D | undefined ? D[keyof D] | undefined : never,
    join = false,
  ) {
    const { size, durable: _, watch: __, joining: ___, seed = 1, ...settings } = this.#options;
    const life = { ...settings, ...durable, join, self: at(node), size: size ?? 3, seed: seed * 1_000 + this.#lives++ };
    this.#servers.set(node, new Server(life));
  }

  protected receive(node: string, letter: RaftEnvelope): void {
    this.#did(node, letter, this.server(node).deliver(letter.from, letter.message as IncomingMessage));
  }

  #did(node: string, cause: ServerStep['cause'], outcome: Outcome): void {
    this.post(node, outcome);
    this.#options.watch?.({ node, server: this.server(node), cause, outcome });
  }
}

/**
 * Checks properties that span several states: the leader of each term, the entry applied at each index, and the step
 * properties. `check` adds the invariants.
 */
export class HistoryChecker {
  readonly #leaders = new Map<number, string>();
  readonly #applied = new Map<number, string>();

  readonly watch = ({ node, server, outcome: { before, after, emits } }: ServerStep): void => {
    const expectThat = (holds: boolean, what: string) => {
      if (!holds) throw new AssertionError(`${node}: ${what}`);
    };
    expectThat(after.currentTerm >= before.currentTerm, 'currentTerm never decreases');
    expectThat(after.commitIndex >= before.commitIndex, 'commitIndex never decreases');
    expectThat(after.lastApplied === after.commitIndex, 'what is committed is applied');
    expectThat(
      before.currentTerm !== after.currentTerm || before.votedFor === null || before.votedFor === after.votedFor,
      '§5.2: at most one vote in a term',
    );
    if (server.role === 'leader') {
      const term = after.currentTerm;
      expectThat((this.#leaders.get(term) ?? node) === node, 'Election Safety');
      this.#leaders.set(term, node);
      const kept = before.log.length <= after.log.length;
      const { start } = after.log;
      expectThat(
        kept && sameEntries(before.log.slice(start), after.log.slice(start, before.log.length)),
        'Leader Append-Only',
      );
    }
    for (const { index, entry } of emits.flatMap((event) => (event.type === 'applied' ? event.entries : []))) {
      const text = JSON.stringify(entry);
      expectThat((this.#applied.get(index) ?? text) === text, 'State Machine Safety, in all lives of all servers');
      this.#applied.set(index, text);
    }
  };

  /** Highest index that was ever applied anywhere. */
  get applied(): number {
    return Math.max(0, ...this.#applied.keys());
  }

  check(cluster: RaftTestCluster): void {
    const views = cluster.views();
    for (const property of raftProperties) {
      if (property.kind !== 'step' && !property.holds(views))
        throw new AssertionError(`${property.name} does not hold`);
    }
  }
}

const sameEntries = (a: readonly Entry[], b: readonly Entry[]): boolean =>
  a.length === b.length && a.every((entry, index) => entry === b[index]);
