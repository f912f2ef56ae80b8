export * from './deprecated.ts';
export { observeReplicas } from './replicas.ts';
