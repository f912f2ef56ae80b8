import { describeError, type Envelope, nodeOf, type RandomStream, streamOf } from '@synod/protocol';
import {
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type LogEntry,
  type System,
} from '@synod/runtime';
import { type Coordination, coordinate } from '../../../src/coordination/index.ts';
import { Process } from '../process.ts';
import { App } from './app.ts';
import { Judge, type Life } from './judge.ts';
import { drawOptions, drawPlan, FAULTS_MS, type Fault, type Plan } from './plan.ts';

/** The time in which all waiters must be served after the healing. */
const HEALED_MS = 30_000;

/** The longest duration of a fault, and of a delay that it causes. */
const LONGEST_MS = 3_000;

/** A fault of the network. Returns the additional delay of an envelope, which is infinite if the envelope is lost. */
type Disturbance = (envelope: Envelope) => number;

const LOST = Number.POSITIVE_INFINITY;
const isCommand = ({ message }: Envelope) => message.type.startsWith('ClientRequest');
const isAnswer = ({ message }: Envelope) => message.type.startsWith('ClientRepl');

interface Running extends Life {
  readonly system: System;
  readonly coordination: Coordination;
}

/** One run of `coordinate` on real Raft, with a network in memory, in virtual time. */
class Run {
  readonly #time = createVirtualClock();
  readonly judge = new Judge(this.#time);
  readonly plan: Plan;
  readonly #stream: RandomStream;
  readonly #network = createMemoryNetwork({ route: (envelope, deliver) => this.#route(envelope, deliver) });
  readonly #disturbances = new Set<Disturbance>();
  readonly #storages = new Map<string, ReturnType<typeof createMemoryStorage>>();
  readonly #lives = new Map<string, Running>();

  constructor(seed: number) {
    this.plan = drawPlan(seed);
    this.#stream = streamOf(seed, 'run');
  }

  async run(): Promise<void> {
    const { plan, judge } = this;
    for (const node of plan.nodes) await this.#start(node);
    while (this.#time.now() < FAULTS_MS && !judge.violation) {
      this.#inject(this.#stream.pick(plan.faults));
      await this.#time.advance(Math.min(this.#stream.between(0, plan.faultGapMs), FAULTS_MS - this.#time.now() + 1));
    }
    this.#disturbances.clear();
    this.#disturbances.add(this.#partition(plan.minority, false));
    const majority = plan.nodes.filter((node) => !plan.minority.includes(node));
    const unserved = () => [
      ...judge.waitersOn(majority),
      ...majority.flatMap((node) => (this.#lives.get(node)?.isStopping ? `${node} has not restarted` : [])),
    ];
    while (unserved().length > 0 && !judge.violation) {
      if (this.#time.now() > FAULTS_MS + HEALED_MS) judge.fail('every waiter is served', unserved().join(', '));
      await this.#time.advance(100);
    }
    judge.count(plan.minority.length > 0 ? 'served without a minority' : 'served after healing');
    for (const life of this.#lives.values()) await this.#kill(life);
  }

  async #start(node: string): Promise<void> {
    const { plan, judge } = this;
    const [time, stream] = [this.#time, this.#stream];
    const storage = this.#storages.get(node) ?? createMemoryStorage();
    this.#storages.set(node, storage);
    const process = new Process(time);
    const { clock } = process;
    clock.skew({ rate: stream.pick([1, plan.drift]), jumpMs: stream.between(0, 100_000) });
    const log = ({ level, text }: LogEntry) => {
      if (level === 'error' && !process.isDead) judge.fail('no unexpected error', `${node} logs "${text}"`);
    };
    const [transport, seed] = [this.#network.transport(), stream.integer(1, 1e9)];
    const system = await createSystem({ node, transport, storage, clock, seed, log });
    const peers = plan.nodes.filter((peer) => peer !== node);
    const coordination = await coordinate({ system, peers, clock, ...drawOptions(stream, plan) });
    const life = { node, process, system, coordination, isStopping: false };
    this.#lives.set(node, life);
    new App({ plan, judge, time, stream, life, system, coordination });
  }

  async #kill(life: Running): Promise<void> {
    life.isStopping = true;
    life.process.isDead = true;
    await life.system.kill();
    this.#storages.get(life.node)?.crash();
  }

  async #restart(life: Running, how: 'crash' | 'shutdown', downMs: number): Promise<void> {
    life.isStopping = true;
    if (how === 'shutdown') {
      if (this.#stream.chance(0.5)) await life.coordination.close();
      await life.system.shutdown();
    }
    await this.#kill(life);
    await new Promise<void>((resolve) => this.#time.setTimer(resolve, downMs));
    await this.#start(life.node);
  }

  #inject(fault: Fault): void {
    const [stream, { nodes, drift }] = [this.#stream, this.plan];
    const life = this.#lives.get(stream.pick(nodes)) as Running;
    const forMs = stream.between(0, LONGEST_MS);
    if (life.isStopping) return;
    this.judge.count(fault);
    if (fault === 'pause') life.process.pause(forMs);
    else if (fault === 'drift') life.process.clock.skew({ rate: stream.pick([1, drift, stream.between(1, drift)]) });
    else if (fault === 'crash' || fault === 'shutdown') {
      const failed = (error: unknown) => this.judge.fail('no unexpected error', `${fault}: ${describeError(error)}`);
      life.isStopping = true;
      const restart = () => void this.#restart(life, fault, forMs).catch(failed);
      if (fault === 'crash') restart();
      else life.process.run(restart);
    } else {
      const disturbance = this.#disturbance(fault, life.node);
      this.#disturbances.add(disturbance);
      this.#time.setTimer(() => this.#disturbances.delete(disturbance), forMs);
    }
  }

  #disturbance(fault: Fault, node: string): Disturbance {
    const stream = this.#stream;
    if (fault === 'partition')
      return this.#partition([node, ...this.plan.nodes.filter(() => stream.chance(0.15))], stream.chance(0.3));
    if (fault === 'slow node') {
      // Delays near the length of a lease decide whether a renewal is in time.
      const leaseMs = stream.pick(this.plan.leasesMs);
      const [outMs, inMs] = [stream.between(0, leaseMs), stream.between(0, leaseMs)];
      return ({ from, to }) => (nodeOf(from) === node ? outMs : nodeOf(to) === node ? inMs : 0);
    }
    const chance = stream.pick(fault === 'loss' ? [0.1, 0.4] : [0.5, 1]);
    const longestMs = stream.pick([300, 1_000, LONGEST_MS]);
    const affects = fault === 'loss' ? () => true : fault === 'late commands' ? isCommand : isAnswer;
    return (envelope) => {
      if (!affects(envelope) || !stream.chance(chance)) return 0;
      this.judge.count(`envelope of ${fault}`);
      return fault.startsWith('late') ? stream.between(0, longestMs) : LOST;
    };
  }

  #partition(side: readonly string[], isOneWay: boolean): Disturbance {
    return ({ from, to }) => {
      const [leaves, enters] = [side.includes(nodeOf(from)), side.includes(nodeOf(to))];
      return leaves !== enters && (leaves || !isOneWay) ? LOST : 0;
    };
  }

  #route(envelope: Envelope, deliver: () => void): void {
    let ms = this.#stream.between(0.1, this.plan.latencyMs);
    for (const disturbance of this.#disturbances) ms += disturbance(envelope);
    if (ms !== LOST) this.#time.setTimer(() => this.#lives.get(nodeOf(envelope.to))?.process.run(deliver), ms);
  }
}

/** Runs the cluster, the calls and the faults that a seed draws, until the first violation. */
export async function runSeed(seed: number) {
  const run = new Run(seed);
  await run.run();
  return { plan: run.plan, violation: run.judge.violation, counts: run.judge.counts };
}
