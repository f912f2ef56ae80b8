// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./orders.ts#orderMachine
import type { Migration } from 'synod';

// Version 1

export type ContextV1 = { customer: string; items: Array<{ sku: string; count: number; cents: number }> };
export type TypesV1 = {
  context: ContextV1;
  input: ContextV1;
  events: Record<never, never>;
  actors: Record<never, never>;
};

const shapeV1 = {
  id: '73163e3e',
  states: { '': {}, cart: {}, review: {}, shipped: {} },
  events: ['NEXT'],
  fields: { customer: 'string', items: 'list' },
  defaults: {},
};

// The current version
// This line differs for each change (3e2336c5), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'cart' | 'review' | 'shipped';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./orders.ts'))['orderMachine'], TypesV1, States> = true;
