// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./reminder.ts#reminderMachine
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
  id: '738b289b',
  states: {
    '': {},
    waiting: { after: ['due'] },
    calling: { invoke: { '0.(machine).calling': 'call' } },
    sent: { type: 'final' },
  },
  events: [],
  fields: { id: 'string', dueAt: 'optional', receipt: 'optional' },
  defaults: {},
};

// The current version
// This line differs for each change (0ffe6e53), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'calling' | 'sent' | 'waiting';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./reminder.ts'))['reminderMachine'], TypesV1, States> = true;
