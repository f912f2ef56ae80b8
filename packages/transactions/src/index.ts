export type { Resource, Transactions } from './types.ts';
