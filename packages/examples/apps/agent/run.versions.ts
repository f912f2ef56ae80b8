// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./run.ts#runMachine
import type { Migration } from 'synod';

// Version 1

export type ContextV1 = { author: string; prompt: string; answer: string | null };
export type TypesV1 = {
  context: ContextV1;
  input: { author: string; prompt: string };
  events: {
    CANCEL: Record<never, never>;
    APPROVE: Record<never, never>;
    REJECT: Record<never, never>;
  };
  actors: { charge: { input: string }; ask: { input: string }; refund: { input: string } };
};

const shapeV1 = {
  id: '68441f9b',
  states: {
    '': { id: 'run' },
    charging: { invoke: { '0.run.charging': 'charge' } },
    writing: { invoke: { '0.run.writing': 'ask' } },
    review: {},
    refunding: { invoke: { '0.run.refunding': 'refund' } },
    refundDelayed: { after: ['10000'] },
    approved: { type: 'final' },
    rejected: { type: 'final' },
    cancelled: { type: 'final' },
    noCredit: { type: 'final' },
    failed: { type: 'final' },
  },
  events: ['APPROVE', 'CANCEL', 'REJECT'],
  fields: { author: 'string', prompt: 'string', answer: 'string' },
  defaults: { answer: null },
};

// The current version
// This line differs for each change (45bef9d3), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'approved' | 'cancelled' | 'charging' | 'failed' | 'noCredit' | 'refundDelayed' | 'refunding' | 'rejected' | 'review' | 'writing';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./run.ts'))['runMachine'], TypesV1, States> = true;
