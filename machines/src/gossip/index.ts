export type { AntiEntropySettings, ReplicaContext, ReplicaInput } from './context.ts';
export type * from './deprecated.ts';
export type { Fact, Life, OwnerFacts } from './facts.ts';
export type { Delta, Digest, Exchange, KnownVersion, ReplicaMessage, RumorEvent, RumorMessage } from './messages.ts';
export { replicaProtocol, rumorProtocol } from './protocol.ts';
export { type GossipOptions, gossipRecipe } from './recipe.ts';
export { replicaMachine } from './replica.ts';
export { rumorMachine } from './rumor.ts';
export type { RumorContext, RumorInput, RumorSettings } from './rumor-context.ts';
export {
  type ConvergenceOptions,
  type ConvergenceResult,
  convergence,
  type EngineOf,
  type EpidemicOptions,
  type EpidemicResult,
  epidemic,
} from './verify/epidemic.ts';
export { specification } from './verify/specification.ts';
