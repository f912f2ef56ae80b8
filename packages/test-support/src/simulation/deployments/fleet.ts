import type { RandomStream } from '@synod/protocol/internal/values';
import { type Replicated, replicate, type StateMachine } from '@synod/replicated';
import type { LogEntry } from '@synod/runtime';
import { type Incarnation, type SimulatedWorld, STOPS } from '../world.ts';
import { JournalHistory } from './history.ts';
import type { Plan } from './plan.ts';

/** Appends `id` to the journal. Each release of the app adds a kind of command. */
interface Command {
  readonly id: string;
  readonly kind: number;
}

export type Journal = Replicated<readonly string[], Command, null>;

/** The configuration that an operator gives to a node. */
export interface Setup {
  readonly release: number;
  /** All nodes of the option `peers`, this one included. */
  readonly nodes: readonly string[];
  readonly join: boolean;
}

interface Running {
  readonly incarnation: Incarnation;
  readonly journal: Journal;
}

function stateMachineOf(release: number, hasVersions: boolean): StateMachine<readonly string[], Command, null> {
  return {
    initial: [],
    ...(hasVersions && { version: release, since: ({ kind }: Command) => kind }),
    apply(journal, { id, kind }) {
      if (id.endsWith('7')) throw new Error('the app refuses this command');
      if (kind <= release) return [[...journal, id], null];
      if (hasVersions) return [journal, null];
      throw new Error(`unknown command ${kind}`);
    },
  };
}

/** The processes of the journal, each with a client that writes and reads. */
export class Fleet {
  readonly world: SimulatedWorld;
  readonly plan: Plan;
  readonly running = new Map<string, Running>();
  readonly setups = new Map<string, Setup>();
  /** The codes that the nodes have logged. */
  readonly logged = new Set<string>();
  /** The nodes whose clients are not judged, because these nodes cannot know that the journal exists. */
  readonly unaware = new Set<string>();
  readonly #history: JournalHistory;
  readonly #random: RandomStream;
  #commands = 0;

  constructor(world: SimulatedWorld, plan: Plan) {
    this.world = world;
    this.plan = plan;
    this.#history = new JournalHistory(world);
    this.#random = world.random('fleet');
  }

  /** Starts a node, perhaps at a new address. It keeps the parts of its last setup that `changes` does not have. */
  async start(node: string, changes: Partial<Setup> = {}, moves = this.#random.chance(0.3)): Promise<void> {
    const { world, plan } = this;
    const setup = { ...this.setups.get(node), ...changes } as Setup;
    this.setups.set(node, setup);
    if (moves) world.network.move(node);
    world.note(`${node} starts with ${JSON.stringify(setup)}`);
    const log = ({ level, code, text }: LogEntry) => {
      this.logged.add(code);
      if (level === 'error') world.fail('no unexpected error', `${node} logs ${code}: ${text}`);
    };
    const incarnation = await world.start(node, { log, wire: { peers: (peer) => world.network.addressOf(peer) } });
    const { system, process } = incarnation;
    const journal = await replicate({
      ...{ system, clock: process.clock, raft: plan.raft, join: setup.join },
      peers: setup.nodes.filter((peer) => peer !== node),
      stateMachine: stateMachineOf(setup.release, plan.hasVersions),
    });
    const running = { incarnation, journal };
    this.running.set(node, running);
    world.background(async () => {
      for (;;) {
        await process.sleep(this.#random.between(0, 1_500));
        if (this.running.get(node) !== running) return;
        await (this.#random.chance(0.5) ? this.write(node) : this.read(node));
      }
    });
  }

  async stop(node: string): Promise<void> {
    const running = this.running.get(node);
    this.running.delete(node);
    if (running) await this.world.stop(running.incarnation, this.#random.pick(STOPS), 5_000);
  }

  async restart(node: string, changes?: Partial<Setup>, moves?: boolean): Promise<void> {
    await this.stop(node);
    await this.start(node, changes, moves);
  }

  journal(node: string): Journal {
    return (this.running.get(node) as Running).journal;
  }

  /** Executes a command that the node's release knows. Returns the code of its error, if any. */
  async write(node: string, kind?: number): Promise<string | undefined> {
    const { release } = this.setups.get(node) as Setup;
    const command = { id: `${node}:${++this.#commands}`, kind: kind ?? this.#random.pick([1, release]) };
    const isJudged = !this.unaware.has(node);
    const error = await this.#outcome(this.journal(node).execute(command, { timeoutMs: 3_000 }));
    if (isJudged && !error) this.#history.acknowledged(command.id);
    if (error?.definite) this.#history.refused(command.id, error.code);
    return error?.code;
  }

  /** Returns the code of the read's error, if any. */
  async read(node: string): Promise<string | undefined> {
    const check = this.unaware.has(node) ? () => {} : this.#history.reading(node);
    return (await this.#outcome(this.journal(node).read(check, { timeoutMs: 3_000 })))?.code;
  }

  async #outcome(request: Promise<unknown>): Promise<{ code: string; definite: boolean } | undefined> {
    try {
      await request;
      return undefined;
    } catch (error) {
      const { code, definite } = error as { code?: string; definite: boolean };
      if (code === undefined) throw error;
      this.world.count(`refused: ${code}`);
      return { code, definite };
    }
  }
}
