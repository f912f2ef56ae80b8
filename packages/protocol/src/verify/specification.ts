import type { Address, Message } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import type { NetworkView, NodeView } from '../define/property.ts';
import type { Protocol } from '../define/protocol.ts';
import type { ClusterConfiguration, ExternalRequest } from './cluster.ts';
import type { SequentialObject } from './history.ts';
import type { Lesson } from './lesson.ts';
import type { Simulation } from './simulation.ts';

/** A protocol's roles by name, as in the paper: `{ coordinator, participant }`. Symmetric protocols have one role. */
export type Roles = Readonly<Record<string, Protocol>>;

// --- For the checker ---------------------------------------------------------------------------------------------

/**
 * `fifo`: messages from one actor to another arrive in order. `unordered`: they arrive in any order. `duplicating`:
 * delivery does not remove a message from the network, so each one may arrive any number of times, in any order.
 */
export type NetworkOrder = 'fifo' | 'unordered' | 'duplicating';

/** The faults that the checker may inject. A count is the maximum for one path. Default of each: 0. */
export interface CheckFaults {
  /** Number of crashes. Any node that is not stable may crash. */
  readonly crashes?: number;
  /** Number of disks that are lost. The node crashes, and restarts with an empty one. */
  readonly lostDisks?: number;
  /**
   * Whether a step's write may still be pending during later steps. A crash then loses the write, but not the step's
   * early messages. Default false: changes are durable at once.
   */
  readonly slowDisks?: boolean;
  /** Whether a crashed node may restart. Default: true, unless the model has `crashStop`. */
  readonly restarts?: boolean;
  /** Number of lost messages. For an unlimited number, set `lossy` on the network. */
  readonly drops?: number;
  /** Number of messages delivered twice. Not needed on a `duplicating` network. */
  readonly duplicates?: number;
  /** Number of partitions into two groups. Each may heal at any later moment, or never. */
  readonly partitions?: number;
}

/** A finite configuration, in which the checker explores every schedule. */
export interface CheckConfiguration extends ClusterConfiguration {
  readonly requests?: readonly ExternalRequest[];
  /** The object on which clients operate. In every run, their history must be linearizable with respect to it. */
  readonly object?: SequentialObject;
  /** Default: unordered, without loss. */
  readonly network?: {
    readonly order: NetworkOrder;
    /** Whether any number of messages may be lost. */
    readonly lossy?: boolean;
    /**
     * For a lossy network: the maximum number of messages in flight to one member. Further messages, and copies of one
     * in flight, are lost at once. This keeps the search finite when a protocol sends heartbeats.
     */
    readonly capacity?: number;
    /**
     * For an unordered network with a `capacity`: lose a message only when its place is needed. The search then has
     * fewer states and the same verdicts, but a counterexample may have more losses than the shortest one. Default
     * false.
     */
    readonly lazyLoss?: boolean;
  };
  readonly faults?: CheckFaults;
  /**
   * Set this if crashed nodes stay down. A perfect failure detector then gives this event to each other member, at any
   * time after the last message from the member that is down. `faults.crashes` says how many nodes may crash.
   */
  crashStop?(down: Address): EventObject;
  /**
   * Bounds the search, for example by term, ballot or log length: states outside are checked,
   * but their successors are not explored.
   */
  readonly within?: (nodes: readonly NodeView[], ...network: NetworkView[]) => boolean;
  /**
   * Bounds the search like `within`: a state is outside if more messages than this are in flight to one member.
   * No message is lost by it.
   */
  readonly maxInFlight?: number;
  /**
   * An assumption about synchrony: whether this timer may fire in this state.
   * Default: any timer that is set may fire at any time.
   * `id` is XState's: `xstate.after.voteTimeout.…` for `after`, else the id of the delayed raise.
   * Called in every state, so keep it cheap.
   */
  readonly timerMayFire?: (
    timer: { readonly actor: Address; readonly id: string },
    nodes: readonly NodeView[],
    network: NetworkView,
  ) => boolean;
  /**
   * An assumption about the environment: whether this request may arrive in this state. For example, a perfect failure
   * detector reports only nodes that are down. Default: at any time. Called in every state, so keep it cheap.
   */
  readonly requestMayCome?: (request: ExternalRequest, nodes: readonly NodeView[], network: NetworkView) => boolean;
  /**
   * Whether the actor will ignore this message in every future state, even after a crash and restart: for example, a
   * message of a past term. The checker removes such messages at once (partial-order reduction), and verifies the claim
   * on every step that it executes.
   */
  readonly stale?: (actor: NodeView, message: Message, from: Address) => boolean;
  /**
   * Context fields that affect nothing but the delays of timers, such as the random generator and the delays drawn from
   * it. States that differ only in these fields count as one.
   */
  readonly ignored?: readonly string[];
  /**
   * `nodes`: nodes that are interchangeable. `sets`: fields of contexts and messages whose lists, Sets,
   * Maps or keys hold such nodes in an order without meaning.
   */
  readonly symmetry?: { readonly nodes: readonly string[]; readonly sets?: readonly string[] };
  /**
   * Fields of contexts and messages whose numbers are only compared with each other, such as ballots.
   * States whose numbers have the same order count as one; 0 stays 0.
   * This keeps the search finite when ballots grow without bound, and lets it find livelocks as cycles.
   */
  readonly ordered?: readonly string[];
  /** Selects the fixed random numbers and time. Set it to the `draw` of a counterexample to repeat it. Default 0. */
  readonly draw?: number;
}

/** The known result of a model. A test compares it, to detect unintended changes of the machine or the checker. */
export interface ExpectedModelResult {
  readonly nodes: number;
  /** Number of distinct states. */
  readonly distinct: number;
  /** Number of states on the shortest path to the farthest state, including the initial state. */
  readonly depth: number;
  /** Properties that the model is meant to violate, to show that an assumption is necessary. */
  readonly violates?: readonly string[];
}

/** A finite configuration for the checker, with a variable number of nodes. */
export interface Model {
  /** Lower-case with dashes, for example `gray-lamport`. */
  readonly name: string;
  /** One sentence: what the model bounds, and what it shows. */
  readonly about: string;
  /** How many nodes `configure` takes. */
  readonly nodes: { readonly default: number; readonly min: number; readonly max: number };
  configure(nodes: number): CheckConfiguration;
  /** The default test suite checks the first entry. */
  readonly expected: readonly ExpectedModelResult[];
}

// --- Mutants -----------------------------------------------------------------------------------------------------

/** A variant of one role with a deliberate mistake, which the checker or the simulator must detect. */
export interface Mutant {
  /** Lower-case with dashes, unique within the specification, for example `forgets-vote`. */
  readonly name: string;
  /** One sentence: what the mistake is. */
  readonly mistake: string;
  /** Origin of the mistake: paper and section, or a real bug. */
  readonly source: string;
  readonly role: string;
  /**
   * Returns the role with the mistake.
   * Derive it with `machine.provide(…)` or another list of durable fields; do not copy the machine.
   */
  mutate(protocol: Protocol): Protocol;
  /** Names of properties that the mutant may violate. A failed assertion in the machine also counts as detection. */
  readonly violates: readonly string[];
  /** The model and its size in which the checker detects the mutant. The checker skips mutants without it. */
  readonly check?: { readonly model: string; readonly nodes?: number };
  /** The simulation that detects the mutant, with the faults it needs and the number of seeds to try. */
  readonly simulate?: {
    readonly simulation: string;
    readonly nodes?: number;
    readonly faults: readonly string[];
    readonly seeds: number;
    readonly seconds: number;
  };
}

// --- Cases --------------------------------------------------------------------------------------------------------

/**
 * Inputs and events for generated tests that no model or simulation covers,
 * such as a cluster of one node or a timer of one day.
 */
export interface Cases {
  /** Complete inputs, with `self` and `seed`. */
  readonly inputs?: readonly Readonly<Record<string, unknown>>[];
  /** Messages with `from`, requests, and timers. Default of `at`: 0. */
  readonly events?: readonly (EventObject & Readonly<Record<string, unknown>>)[];
}

/** A specification: a protocol's roles, with the models, simulations and mutants that test them. */
export interface Specification {
  /** Lower-case with dashes, the same as the folder. */
  readonly name: string;
  /** For a heading: `Two-phase commit`. */
  readonly title: string;
  readonly roles: Roles;
  /** The first model is the default. */
  readonly models: readonly Model[];
  readonly simulations: readonly Simulation[];
  readonly mutants: readonly Mutant[];
  /** Extra cases for generated tests, by role. */
  readonly cases?: Readonly<Record<string, Cases>>;
  /** Additional charts to draw in the readme, by name: smaller machines whose states the roles store. */
  readonly charts?: Readonly<Record<string, AnyStateMachine>>;
  /** What `synod run --play` starts. Default: the members and requests of a simulation. */
  readonly lesson?: Lesson;
}

/** Returns the specification with one role replaced by a mutant. */
export const withMutant = (specification: Specification, mutant: Mutant): Specification => ({
  ...specification,
  roles: {
    ...specification.roles,
    [mutant.role]: mutant.mutate(specification.roles[mutant.role] as Protocol),
  },
});

/** Returns [1, 2, …, `count`], to number the nodes of a model or simulation. */
export const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);
