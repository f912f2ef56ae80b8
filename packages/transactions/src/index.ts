export { postgresResource } from './postgres/resource.ts';
export type { Resource, Transactions } from './types.ts';
