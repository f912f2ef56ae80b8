export { outsideTransaction } from '@synod/runtime/internal/postgres';
export { postgresDecisions } from './postgres/decisions.ts';
export { postgresResource } from './postgres/resource.ts';
export { transactions } from './transactions.ts';
export type { Resource, Transactions } from './types.ts';
