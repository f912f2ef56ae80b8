export { replicaProtocol, rumorProtocol } from './protocol.ts';
export { type GossipOptions, gossipRecipe } from './recipe.ts';
export { epidemic } from './verify/epidemic.ts';
export { specification } from './verify/specification.ts';
