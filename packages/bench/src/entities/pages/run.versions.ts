// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./run.ts#runMachine
import type { Migration } from 'synod';

// Version 1

export type ContextV1 = { id: string; owner: string };
export type TypesV1 = {
  context: ContextV1;
  input: ContextV1;
  events: Record<never, never>;
  actors: Record<never, never>;
};

const shapeV1 = { id: '99d016f4', states: { '': {}, open: {} }, events: [], fields: { id: 'string', owner: 'string' }, defaults: {} };

// The current version
// This line differs for each change (b744c3a3), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'open';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./run.ts'))['runMachine'], TypesV1, States> = true;
