import { type Envelope, nodeOf, streamOf } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import {
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type LogEntry,
  type System,
} from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import { VirtualProcess } from '@synod/test-support/simulation/process';
import { type Coordination, coordinate } from '../../../src/coordination/coordinate.ts';
import { RandomCallers } from './app.ts';
import { CoordinationOracle, type NodeIncarnation } from './oracle.ts';
import { type CoordinationScenario, drawOptions, drawPlan, FAULTS_MS, type Fault } from './plan.ts';

/** The time in which all waiters must be served after the healing. */
const HEALED_MS = 30_000;

/** The time in which a node that is cut off must have restarted, and logged that it waits. */
const OUTAGE_MS = 20_000;

/** The longest duration of a fault, and of a delay that it causes. */
const LONGEST_MS = 3_000;

/** A fault of the network. Returns the additional delay of an envelope, which is infinite if the envelope is lost. */
type Disturbance = (envelope: Envelope) => number;

const LOST = Number.POSITIVE_INFINITY;
const isCommand = ({ message }: Envelope) => message.type.startsWith('ClientRequest');
const isAnswer = ({ message }: Envelope) => message.type.startsWith('ClientRepl');

interface Running extends NodeIncarnation {
  readonly system: System;
  readonly coordination: Coordination;
}

/** One run of `coordinate` on real Raft, with a network in memory, in virtual time. */
class Run {
  readonly #time = createVirtualClock();
  readonly oracle = new CoordinationOracle(this.#time);
  readonly plan: CoordinationScenario;
  readonly #stream: RandomStream;
  readonly #network = createMemoryNetwork({ route: (envelope, deliver) => this.#route(envelope, deliver) });
  readonly #disturbances = new Set<Disturbance>();
  readonly #storages = new Map<string, ReturnType<typeof createMemoryStorage>>();
  readonly #incarnations = new Map<string, Running>();

  constructor(seed: number) {
    this.plan = drawPlan(seed);
    this.#stream = streamOf(seed, 'run');
  }

  async run(): Promise<void> {
    const { plan, oracle } = this;
    for (const node of plan.nodes) await this.#start(node);
    while (this.#time.now() < FAULTS_MS && !oracle.violation) {
      this.#inject(this.#stream.pick(plan.faults));
      await this.#time.advance(Math.min(this.#stream.between(0, plan.faultGapMs), FAULTS_MS - this.#time.now() + 1));
    }
    this.#disturbances.clear();
    // A group is founded only once all its founders have answered, so the minority stays until the first grant.
    const isFounded = () => Object.keys(oracle.counts).some((what) => what.endsWith(' granted'));
    while (plan.minority.length > 0 && !isFounded() && this.#time.now() < FAULTS_MS + HEALED_MS)
      await this.#time.advance(100);
    this.#disturbances.add(this.#partition(plan.minority, false));
    const majority = plan.nodes.filter((node) => !plan.minority.includes(node));
    const unserved = () => [
      ...oracle.waitersOn(majority),
      ...majority.flatMap((node) => (this.#incarnations.get(node)?.isStopping ? `${node} has not restarted` : [])),
    ];
    while (unserved().length > 0 && !oracle.violation) {
      if (this.#time.now() > FAULTS_MS + HEALED_MS) oracle.fail('every waiter is served', unserved().join(', '));
      await this.#time.advance(100);
    }
    if (plan.minority.length > 0 && plan.isOutageLong && !oracle.violation) {
      await this.#time.advance(OUTAGE_MS);
      oracle.count('long outage');
      for (const node of plan.minority)
        oracle.expectLog(this.#incarnations.get(node) as Running, /has no leader|changeMembers/);
    }
    oracle.count(plan.minority.length > 0 ? 'served without a minority' : 'served after healing');
    for (const incarnation of this.#incarnations.values()) await this.#kill(incarnation);
  }

  async #start(node: string): Promise<void> {
    const { plan, oracle } = this;
    const time = this.#time;
    const stream = this.#stream;
    const storage = this.#storages.get(node) ?? createMemoryStorage();
    this.#storages.set(node, storage);
    const process = new VirtualProcess(time);
    const { clock } = process;
    clock.skew({ rate: stream.pick([1, plan.drift]), jumpMs: stream.between(0, 100_000) });
    const logged: string[] = [];
    const log = ({ level, text }: LogEntry) => {
      logged.push(text);
      if (level === 'error' && !process.isDead) oracle.fail('no unexpected error', `${node} logs "${text}"`);
    };
    const transport = this.#network.transport();
    const seed = stream.integer(1, 1e9);
    const system = await createSystem({ node, transport, storage, clock, seed, log });
    const peers = plan.nodes.filter((peer) => peer !== node);
    const coordination = await coordinate({ system, peers, clock, ...drawOptions(stream, plan) });
    const incarnation = { node, process, system, coordination, logged, isStopping: false };
    this.#incarnations.set(node, incarnation);
    new RandomCallers({ plan, oracle, time, stream, incarnation, system, coordination });
  }

  async #kill(incarnation: Running): Promise<void> {
    incarnation.isStopping = true;
    incarnation.process.isDead = true;
    await incarnation.system.kill();
    this.#storages.get(incarnation.node)?.crash();
  }

  async #restart(incarnation: Running, how: 'crash' | 'shutdown', downMs: number): Promise<void> {
    incarnation.isStopping = true;
    if (how === 'shutdown') {
      if (this.#stream.chance(0.5)) await incarnation.coordination.close();
      await incarnation.system.shutdown();
    }
    await this.#kill(incarnation);
    await new Promise<void>((resolve) => this.#time.setTimer(resolve, downMs));
    await this.#start(incarnation.node);
  }

  #inject(fault: Fault): void {
    const stream = this.#stream;
    const { nodes, drift } = this.plan;
    const incarnation = this.#incarnations.get(stream.pick(nodes)) as Running;
    const forMs = stream.between(0, LONGEST_MS);
    if (incarnation.isStopping) return;
    this.oracle.count(fault);
    if (fault === 'pause') incarnation.process.pause(forMs);
    else if (fault === 'drift')
      incarnation.process.clock.skew({ rate: stream.pick([1, drift, stream.between(1, drift)]) });
    else if (fault === 'crash' || fault === 'shutdown') {
      const failed = (error: unknown) => this.oracle.fail('no unexpected error', `${fault}: ${describeError(error)}`);
      incarnation.isStopping = true;
      const restart = () => void this.#restart(incarnation, fault, forMs).catch(failed);
      if (fault === 'crash') restart();
      else incarnation.process.run(restart);
    } else {
      const disturbance = this.#disturbance(fault, incarnation.node);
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
      const outMs = stream.between(0, leaseMs);
      const inMs = stream.between(0, leaseMs);
      return ({ from, to }) => (nodeOf(from) === node ? outMs : nodeOf(to) === node ? inMs : 0);
    }
    const chance = stream.pick(fault === 'loss' ? [0.1, 0.4] : [0.5, 1]);
    const longestMs = stream.pick([300, 1_000, LONGEST_MS]);
    const affects = fault === 'loss' ? () => true : fault === 'late commands' ? isCommand : isAnswer;
    return (envelope) => {
      if (!affects(envelope) || !stream.chance(chance)) return 0;
      this.oracle.count(`envelope of ${fault}`);
      return fault.startsWith('late') ? stream.between(0, longestMs) : LOST;
    };
  }

  #partition(side: readonly string[], isOneWay: boolean): Disturbance {
    return ({ from, to }) => {
      const leaves = side.includes(nodeOf(from));
      const enters = side.includes(nodeOf(to));
      return leaves !== enters && (leaves || !isOneWay) ? LOST : 0;
    };
  }

  #route(envelope: Envelope, deliver: () => void): void {
    let ms = this.#stream.between(0.1, this.plan.latencyMs);
    for (const disturbance of this.#disturbances) ms += disturbance(envelope);
    if (ms !== LOST) this.#time.setTimer(() => this.#incarnations.get(nodeOf(envelope.to))?.process.run(deliver), ms);
  }
}

/** Runs the cluster, the calls and the faults that a seed draws, until the first violation. */
export async function runSeed(seed: number) {
  const run = new Run(seed);
  await run.run();
  return { plan: run.plan, violation: run.oracle.violation, counts: run.oracle.counts };
}
