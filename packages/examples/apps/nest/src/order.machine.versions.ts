// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./order.machine.ts#orderMachine
import type { Migration } from 'synod';

// Version 1

export type ContextV1 = { id: string; payWithinMs: number; items: string[] };
export type TypesV1 = {
  context: ContextV1;
  input: { id: string; payWithinMs: number };
  events: { ADD: { item: string }; PAY: Record<never, never> };
  actors: Record<never, never>;
};

const shapeV1 = {
  id: 'd9a6aa9d',
  states: { '': { id: 'order' }, open: { after: ['timeToPay'] }, paid: {}, expired: {} },
  events: ['ADD', 'PAY'],
  fields: { id: 'string', payWithinMs: 'number', items: 'list' },
  defaults: { items: [] },
};

// The current version
// This line differs for each change (455cf96e), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'expired' | 'open' | 'paid';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./order.machine.ts'))['orderMachine'], TypesV1, States> = true;
