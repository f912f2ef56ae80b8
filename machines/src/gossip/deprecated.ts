// Released names of `synod/machines/gossip` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  AntiEntropySettings,
  /** @deprecated Internal. */
  AntiEntropySettings as GossipSettings,
  /** @deprecated Internal. */
  ReplicaContext,
  /** @deprecated Internal. */
  ReplicaInput,
} from './context.ts';
export type {
  /** @deprecated Internal. */
  Fact,
  /** @deprecated Internal. */
  OwnerFacts as Life,
  /** @deprecated Internal. */
  OwnerFacts,
} from './facts.ts';
export type {
  /** @deprecated Internal. */
  Delta,
  /** @deprecated Internal. */
  Digest,
  /** @deprecated Internal. */
  Exchange,
  /** @deprecated Internal. */
  KnownVersion,
  /** @deprecated Internal. */
  KnownVersion as Known,
  /** @deprecated Internal. */
  ReplicaMessage,
  /** @deprecated Internal. */
  RumorEvent,
  /** @deprecated Internal. */
  RumorMessage,
} from './messages.ts';
export {
  /** @deprecated Internal. */
  replicaMachine,
} from './replica.ts';
export {
  /** @deprecated Internal. */
  rumorMachine,
} from './rumor.ts';
export type {
  /** @deprecated Internal. */
  RumorContext,
  /** @deprecated Internal. */
  RumorInput,
  /** @deprecated Internal. */
  RumorSettings,
} from './rumor-context.ts';
export {
  /** @deprecated Internal. */
  type ConvergenceOptions,
  /** @deprecated Internal. */
  type ConvergenceResult,
  /** @deprecated Internal. */
  convergence,
  /** @deprecated Internal. */
  type EngineOf,
  /** @deprecated Internal. */
  type EpidemicOptions,
  /** @deprecated Internal. */
  type EpidemicResult,
} from './verify/epidemic.ts';
