import { nodeOf, type SimulationConfiguration, type Specification } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import { BUSIEST, type Fault, nodesInFault, type Schedule } from './faults.ts';
import { TurnController } from './fork/controller.ts';
import { minimiseFailingItems } from './minimise.ts';
import type { NetworkOptions } from './network.ts';
import {
  resolveSimulationPlan,
  SIMULATE_OPTIONS,
  type SimulateOptions,
  type SimulationPlan,
  WITHIN_SIMULATE,
} from './options.ts';
import { restrictFaultToNodes } from './restrict-fault.ts';
import type { SimulationResult } from './result.ts';
import { simulatePlan } from './simulate.ts';
import { isJudgedAtEnd, type Violation } from './violation.ts';

/**
 * A smaller cluster can be much busier.
 * A candidate is given up after `factor` times the events of the first run, or `least` if that is more.
 */
const EVENT_LIMIT = { factor: 10, least: 100_000 };

export interface ShrinkOptions {
  /** Maximum number of runs. Default 500. */
  readonly runs?: number;
  /** Maximum duration, in seconds of real time. Default 60. */
  readonly wallSeconds?: number;
  /** Called whenever a smaller run still fails. */
  readonly onProgress?: (size: ShrinkSize) => void;
}

/** The size of a failing run. */
export interface ShrinkSize {
  readonly runs: number;
  readonly faults: number;
  readonly nodes: number;
  readonly clients: number;
  readonly requests: number;
  readonly seconds: number;
}

/** A smaller run that fails in the same way. */
export interface ShrinkResult {
  /** The options of the smaller run. */
  readonly options: SimulateOptions;
  readonly result: SimulationResult;
  readonly violation: Violation;
  readonly before: ShrinkSize;
  readonly after: ShrinkSize;
}

interface Size {
  readonly nodes: number;
  readonly clients: number;
}

/** The parameters that the shrinker reduces. */
interface Candidate extends Size {
  readonly seconds: number;
  readonly requests: readonly number[];
  readonly schedule: Schedule;
}

/**
 * Reduces a failing run while it still violates the same property: less time, fewer faults, nodes, clients and
 * requests, and faults that are shorter and affect fewer nodes. A violation that is found at the end of a run keeps
 * its requests. Returns undefined when the run does not fail.
 */
export function shrink(
  specification: Specification,
  options: SimulateOptions,
  bounds: ShrinkOptions = {},
): ShrinkResult | undefined {
  checkOptions('shrink', options, SIMULATE_OPTIONS, { within: WITHIN_SIMULATE });
  checkOptions('shrink', bounds, 'runs wallSeconds onProgress');
  return new Shrinker(specification, options, bounds).shrink();
}

class Shrinker {
  readonly #specification: Specification;
  readonly #plan: SimulationPlan;
  readonly #options: SimulateOptions;
  readonly #maxRuns: number;
  readonly #deadline: number;
  readonly #onProgress: ShrinkOptions['onProgress'];
  #runs = 0;
  #maxEvents = Number.POSITIVE_INFINITY;
  #best: Candidate;
  #result: SimulationResult | undefined;
  #violation: Violation | undefined;

  constructor(specification: Specification, options: SimulateOptions, bounds: ShrinkOptions) {
    this.#specification = specification;
    this.#plan = resolveSimulationPlan(specification, options);
    this.#options = options;
    this.#maxRuns = bounds.runs ?? 500;
    this.#deadline = performance.now() + (bounds.wallSeconds ?? 60) * 1_000;
    this.#onProgress = bounds.onProgress;
    const { seconds, nodes, clients, schedule, configuration } = this.#plan;
    const all = (configuration.requests ?? []).map((_, index) => index);
    this.#best = { seconds, nodes, clients, schedule, requests: options.requests ?? all };
  }

  shrink(): ShrinkResult | undefined {
    this.#result = this.#run(this.#best);
    this.#violation = this.#result.violations[0];
    if (!this.#violation) return undefined;
    this.#maxEvents = Math.max(EVENT_LIMIT.least, EVENT_LIMIT.factor * this.#result.events);
    const before = this.#size(this.#best);
    for (let round = 0, last = ''; last !== JSON.stringify(this.#best) && this.#mayContinue; round++) {
      last = JSON.stringify(this.#best);
      this.#time();
      this.#faults();
      this.#sizes(round);
      this.#requests();
      this.#eachFault();
    }
    return {
      options: this.#optionsOf(this.#best),
      result: this.#result,
      violation: this.#violation,
      before,
      after: this.#size(this.#best),
    };
  }

  /**
   * Shortens the run: first to the time of the violation, then by fractions, which helps if it is detected only at the
   * end.
   */
  #time(): void {
    const { atMs = 0 } = this.#violation ?? {};
    if (atMs < this.#best.seconds * 1_000) this.#try({ seconds: Math.max(1, Math.ceil(atMs)) / 1_000 });
    for (const part of [0.25, 0.5, 0.75, 0.9]) {
      while (this.#best.seconds > 0.1 && this.#try({ seconds: milliseconds(this.#best.seconds * part) }));
    }
  }

  #faults(): void {
    minimiseFailingItems(this.#best.schedule, (schedule) => this.#try({ schedule }));
  }

  /**
   * Tries smaller clusters. They may need other faults or more time, so the first round also tries the original ones.
   */
  #sizes(round: number): void {
    const { simulation, schedule, seconds } = this.#plan;
    const ways = round === 0 ? [{}, { schedule, seconds }] : [{}];
    for (const what of ['nodes', 'clients'] as const) {
      for (let size = simulation[what].min; size < this.#best[what]; size++) {
        if (ways.some((way) => this.#try({ ...way, [what]: size }))) break;
      }
    }
  }

  #requests(): void {
    minimiseFailingItems(this.#best.requests, (requests) => this.#try({ requests }));
  }

  /** Tries to shorten each fault and to apply it to fewer nodes. */
  #eachFault(): void {
    for (let index = 0; index < this.#best.schedule.length; index++) {
      const replace = (fault: Fault) => this.#try({ schedule: this.#best.schedule.with(index, fault) });
      const current = () => this.#best.schedule[index] as Fault;
      while (current().forMs > 1 && replace({ ...current(), forMs: Math.floor(current().forMs / 2) }));
      const { nodes } = current() as { nodes?: readonly string[] };
      if (nodes && nodes.length > 1) {
        minimiseFailingItems(nodes, (some) => some.length > 0 && replace({ ...current(), nodes: [...some] } as Fault));
      }
    }
  }

  /** Returns whether the run still fails with a change, and keeps the change if it does. */
  #try(change: Partial<Candidate>): boolean {
    if (!this.#mayContinue) return false;
    const candidate = { ...this.#best, ...change };
    const next = { ...candidate, schedule: this.#fitting(candidate) };
    if (this.#losesTooMuch(next) || this.#lacksRequests(next)) return false;
    const result = this.#run(next);
    const violation = result.violations.find((each) => isSame(each, this.#violation as Violation));
    if (!violation) return false;
    this.#best = next;
    this.#result = result;
    this.#violation = violation;
    this.#onProgress?.(this.#size(next));
    return true;
  }

  /**
   * Returns the schedule without the faults that begin after the candidate run ends, and without the nodes that it
   * lacks.
   */
  #fitting({ schedule, seconds, nodes, clients }: Candidate): Schedule {
    const known = new Set([BUSIEST, ...this.#nodesOf({ nodes, clients })]);
    return schedule.flatMap((fault) => {
      if (fault.atMs >= seconds * 1_000) return [];
      if (nodesInFault(fault).every((name) => known.has(name))) return [fault];
      const fitted = restrictFaultToNodes(fault, (names) => names.filter((name) => known.has(name)));
      return fitted && nodesInFault(fitted).every((name) => known.has(name)) ? [fitted] : [];
    });
  }

  /** Whether a smaller cluster loses more disks than it tolerates, which would explain any violation. */
  #losesTooMuch(candidate: Candidate): boolean {
    const tolerated = ({ nodes, clients }: Size) => this.#configure({ nodes, clients }).replacedDisks ?? 0;
    const lost = lostDisks(candidate.schedule);
    return lost > tolerated(candidate) && lostDisks(this.#plan.schedule) <= tolerated(this.#plan);
  }

  /** Whether a run omits a request, or ends before one. A correct protocol may then miss its goal too. */
  #lacksRequests(candidate: Candidate): boolean {
    if (!isJudgedAtEnd(this.#violation as Violation)) return false;
    if (candidate.requests.length < this.#best.requests.length) return true;
    const { requests = [] } = this.#configure(candidate);
    return candidate.seconds < this.#best.seconds && requests.some(({ atMs = 0 }) => atMs >= candidate.seconds * 1_000);
  }

  get #mayContinue(): boolean {
    return this.#runs < this.#maxRuns && performance.now() < this.#deadline;
  }

  #run(candidate: Candidate): SimulationResult {
    this.#runs++;
    const options = this.#optionsOf(candidate);
    const controller = new TurnController(options.deviations ?? [], { turn: this.#maxEvents }, () => 0);
    return simulatePlan(resolveSimulationPlan(this.#specification, options), options, controller);
  }

  #optionsOf({ requests, ...candidate }: Candidate): SimulateOptions {
    const { trace: _, faults: __, requests: ___, network, ...options } = this.#options;
    const all = this.#configure(candidate).requests?.length ?? 0;
    const some = requests.filter((index) => index < all);
    return {
      ...options,
      ...(network && { network: this.#linksOf(network, candidate) }),
      seed: this.#plan.seed,
      ...candidate,
      ...(some.length < all ? { requests: some } : {}),
    };
  }

  /** Removes the options of links whose nodes do not exist in a cluster of this size. */
  #linksOf(network: NetworkOptions, size: Size): NetworkOptions {
    if (!network.links) return network;
    const known = this.#nodesOf(size);
    return { ...network, links: network.links.filter(({ from, to }) => known.has(from) && known.has(to)) };
  }

  #configure(size: Size & { readonly seconds?: number }): SimulationConfiguration {
    const { simulation, seed, seconds } = this.#plan;
    return simulation.configure({ nodes: size.nodes, clients: size.clients, seed, seconds: size.seconds ?? seconds });
  }

  #nodesOf(size: Size): ReadonlySet<string> {
    return new Set(this.#configure(size).members.map(({ address }) => nodeOf(address)));
  }

  #size({ schedule, nodes, clients, requests, seconds }: Candidate): ShrinkSize {
    return { runs: this.#runs, faults: schedule.length, nodes, clients, requests: requests.length, seconds };
  }
}

const lostDisks = (schedule: Schedule): number =>
  schedule.reduce(
    (sum, fault) => sum + (fault.kind === 'disk' && fault.mode === 'replaced' ? fault.nodes.length : 0),
    0,
  );

const milliseconds = (seconds: number): number => Math.round(seconds * 1_000) / 1_000;

/** Ignores numbers, because those in an assertion's message may differ in a smaller run. */
const isSame = (a: Violation, b: Violation): boolean =>
  a.kind === b.kind && withoutNumbers(a.property) === withoutNumbers(b.property);

const withoutNumbers = (text: string): string => text.replaceAll(/\d+/g, '#');
