// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./ticket.ts#ticketMachine
import type { Migration } from 'synod';

// Version 1

export type ContextV1 = { owner: string; text: string };
export type TypesV1 = {
  context: ContextV1;
  input: { owner: string };
  events: {
    EDIT: { text: string };
    CLOSE: Record<never, never>;
    REOPEN: Record<never, never>;
  };
  actors: Record<never, never>;
};

const shapeV1 = {
  id: '7205f613',
  states: { '': { id: 'ticket' }, open: {}, closed: { after: ['604800000'] }, archived: { type: 'final' } },
  events: ['CLOSE', 'EDIT', 'REOPEN'],
  fields: { owner: 'string', text: 'string' },
  defaults: { text: '' },
};

// The current version
// This line differs for each change (0049a536), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'archived' | 'closed' | 'open';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./ticket.ts'))['ticketMachine'], TypesV1, States> = true;
