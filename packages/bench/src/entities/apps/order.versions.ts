// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./order.ts#orderMachine
import type { Migration } from 'synod';

// Version 1

export type ContextV1 = { id: string; dueAt?: number; receipt?: string };
export type TypesV1 = {
  context: ContextV1;
  input: ContextV1;
  events: { APPROVE: { approver: string } };
  actors: { call: { input: string }; ship: { input: string } };
};

const shapeV1 = {
  id: '9add799f',
  states: {
    '': {},
    paying: { invoke: { '0.(machine).paying': 'call' } },
    waiting: { after: ['86400000'] },
    shipping: { invoke: { '0.(machine).shipping': 'ship' } },
    closed: { type: 'final' },
  },
  events: ['APPROVE'],
  fields: { id: 'string', dueAt: 'optional', receipt: 'optional' },
  defaults: {},
};

// The current version
// This line differs for each change (4ecd88be), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'closed' | 'paying' | 'shipping' | 'waiting';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./order.ts'))['orderMachine'], TypesV1, States> = true;
