import type { Address, Message } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { Evidence, NodeView } from '../define/property.ts';
import type { DurableState } from '../host/durable.ts';
import type { ClusterConfiguration, ExternalRequest } from './cluster.ts';
import type { SequentialObject } from './history.ts';

/** The parameters of one run. Tools that only need the members leave out `seed` and `seconds`. */
export interface SimulationParameters {
  readonly nodes: number;
  readonly clients: number;
  readonly seed?: number;
  /**
   * Duration of the fault phase. For shrinking to work, a shorter run's requests must be a prefix of a longer run's.
   */
  readonly seconds?: number;
}

/** A step or a start of one member, as an oracle sees it. */
export interface ObservedStep {
  /** The step's sequence number, counted across all members. */
  readonly number: number;
  /** The member before the step; absent at a start. */
  readonly before?: NodeView;
  readonly after: NodeView;
  /** The event that the member handled; absent at a start. */
  readonly event?: EventObject;
  /** For a message: the run's step count at the time it was sent. */
  readonly sentAfter?: number;
  /** At a restart: the durable fields on the disk. */
  readonly recovered?: DurableState;
  /** The messages of the step. They may still wait for the disk. */
  readonly sent: readonly { readonly to: Address; readonly message: Message }[];
}

/** A stateful check that observes every step of a simulated run. */
export interface Oracle {
  readonly name: string;
  readonly source: string;
  /** What the oracle checks, in one sentence. */
  readonly about?: string;
  /** Called once for each run. Returns a function that gets each step, and returns false for a violation. */
  observe(): (step: ObservedStep) => boolean;
  /** Describes the step that failed the check. `nodes` holds all members after it. A string is a summary. */
  evidence?(
    step: Pick<ObservedStep, 'before' | 'after' | 'event'>,
    nodes: readonly NodeView[],
  ): Evidence | string | undefined;
}

/** A disk that is about to be replaced with an empty one, or with an older copy. */
export interface DiskLoss {
  readonly node: string;
  /** The durable fields that are on all disks now, by member. */
  readonly disks: ReadonlyMap<Address, DurableState>;
  /** The contents of the copy, by member; absent for an empty disk. */
  readonly copy?: ReadonlyMap<Address, DurableState>;
}

/**
 * The progress that a connected majority must make. The simulator checks it in forks (copies of the cluster), taken
 * after rare writes, messages and restarts. In a fork, a minimal majority runs without faults; its nodes may first
 * restart from their disks. Stable members, such as clients, keep running. The functions get the members of the
 * majority.
 */
export interface MajorityProgress {
  /** One sentence for a report, for example `a connected majority elects a leader and commits`. */
  readonly about: string;
  readonly withinMs: number;
  /**
   * Message types after which the simulator forks more often, because they leave the receiver partway through an
   * operation.
   */
  readonly forksAfter?: readonly string[];
  /** Whether these members are enough to make progress. */
  isMajority(members: readonly NodeView[]): boolean;
  /** Whether the members have made progress since `before`. `operations` counts the operations that returned since. */
  holds(now: readonly NodeView[], before: readonly NodeView[], operations: number): boolean;
  /**
   * Set this if the nodes outside the majority may stay up with some of their links cut. `isSteady` must then hold
   * between two states that are `forMs` apart, for example because the leader is the same. Default: the other nodes
   * are down.
   */
  readonly disturbed?: {
    readonly forMs: number;
    isSteady(now: readonly NodeView[], before: readonly NodeView[]): boolean;
  };
  /**
   * Faults that the majority must tolerate for any length of time.
   * Additional forks each have one of them, which never heals.
   */
  readonly despite?: {
    readonly faults: readonly {
      /** Some nodes of the majority have full disks. */
      readonly fullDisks?: boolean;
      /** The time that each message takes. */
      readonly latencyMs?: number;
      /** The time that each sync of a disk takes. */
      readonly syncMs?: number;
    }[];
    /** A request that must succeed under these faults. Each member that is not stable gets it twice a second. */
    readonly request: Pick<ExternalRequest, 'from' | 'event'>;
    /** Whether the members have made progress since `before`, when the fault had lasted for a second. */
    holds(now: readonly NodeView[], before: readonly NodeView[]): boolean;
  };
}

/** A cluster with clients that can run for any length of time. */
export interface SimulationConfiguration extends ClusterConfiguration {
  /** Requests with their times, in simulated milliseconds. */
  readonly requests?: readonly (ExternalRequest & { readonly atMs: number })[];
  /** The object on which clients operate. Their history must be linearizable with respect to it. */
  readonly object?: SequentialObject;
  /**
   * The kinds of faults that the protocol claims to survive, such as `['delay', 'pause']`.
   * Random schedules have no others. Default: all.
   */
  readonly faults?: readonly string[];
  /**
   * Set this if crashed nodes stay down. A perfect failure detector then gives this event to each other member, after
   * the last message of the member that is down. The last running node never crashes. Default: crashed nodes restart.
   */
  crashStop?(down: Address): EventObject;
  /** Whether random `duplicate` faults include echoes: messages of any age that are delivered again. Default false. */
  readonly echoes?: boolean;
  /** Checks that remember earlier steps, or look at messages. */
  readonly oracles?: readonly Oracle[];
  /** The progress that any connected majority must make. The simulator checks it in forks of the run. */
  readonly majority?: MajorityProgress;
  /** The settings and features that the seed has drawn, one line each, for reports. */
  readonly drawn?: readonly string[];
  /**
   * Maximum number of disks that random faults replace with empty ones in one run. Replacements happen one at a time,
   * regardless of other faults. Default 0: the protocol relies on its disks.
   */
  readonly replacedDisks?: number;
  /** How many disks random faults may replace with older copies of themselves in one run. Default 0. */
  readonly restoredDisks?: number;
  /** Whether the fault model allows this loss of a disk now. If not, the fault is skipped. Default: always allowed. */
  mayLoseDisk?(loss: DiskLoss): boolean;
  /**
   * Maximum clock drift that random faults cause, as a fraction. Setting it also disables clock jumps. Default: no
   * limit, for protocols that do not rely on clocks.
   */
  readonly maxDrift?: number;
  /**
   * A condition that must become true within `withinMs` of simulated time after all faults have healed.
   * `healed` holds the members at that moment, and `operations` is the number of operations that returned since.
   */
  readonly progress?: {
    /** One sentence for a report, for example `every client has an operation answered`. */
    readonly about: string;
    readonly withinMs: number;
    /**
     * Whether progress is required despite one new fault: the busiest node, often the leader, can send but receives
     * nothing. Default false.
     */
    readonly whileDeaf?: boolean;
    holds(now: readonly NodeView[], healed: readonly NodeView[], operations: number): boolean;
  };
}

/** A configuration for the simulator, with a variable number of nodes and clients. */
export interface Simulation {
  readonly name: string;
  readonly about: string;
  readonly nodes: { readonly default: number; readonly min: number; readonly max: number };
  readonly clients: { readonly default: number; readonly min: number; readonly max: number };
  /**
   * Whether each seed also draws the number of nodes and clients (up to their defaults), the speed of network and
   * disks, and which faults are on (Groce et al., *Swarm Testing*, 2012). `configure` should then draw settings and
   * features from the seed.
   * `synod sim` runs such a simulation by default.
   */
  readonly swarm?: boolean;
  /** Whether `synod run` runs this simulation by default, for example because it is slow enough to watch. */
  readonly live?: boolean;
  configure(run: SimulationParameters): SimulationConfiguration;
}
