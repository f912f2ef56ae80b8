export { observeReplicas } from './replicas.ts';
