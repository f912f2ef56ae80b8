// The versions of a stored machine. "npx synod shape" writes this module; commit it, and pass
// ...versions to storedMachine, entities or spawn. You may edit the migrations and the defaults.
// Machine: ./order.ts#orderMachine
import type { Migration } from 'synod';

// Version 1

export type ContextV1 = {
  id: string;
  customer: string;
  items: string[];
  agreedCents: number | null;
  reserved: string[];
  obstacle: 'soldOut' | 'stockFailed' | null;
  card: string;
  note: string;
  receipt: string;
  declines: number;
  failures: number;
};
export type TypesV1 = {
  context: ContextV1;
  input: { id: string; customer: string };
  events: {
    ADD: { item: string };
    REMOVE: { item: string };
    PAY: { card: string; cents: number };
    RETRY: Record<never, never>;
    REFUND: Record<never, never>;
    NOTE: { text: string };
  };
  actors: {
    reserve: { input: string[] };
    release: { input: string[] };
    charge: { input: { key: string; card: string; cents: number } };
    refund: { input: { key: string; receipt: string } };
  };
};

const shapeV1 = {
  id: '4f4d4928',
  states: {
    '': { id: 'order' },
    cart: { after: ['day'] },
    reserving: { invoke: { reserve: 'reserve' } },
    paying: { invoke: { charge: 'charge' } },
    releasing: { after: ['releaseAgain'], invoke: { release: 'release' } },
    waiting: { after: ['backOff'] },
    stalled: {},
    paid: {},
    refunding: { invoke: { refund: 'refund' } },
    refundStalled: {},
    refunded: { type: 'final' },
    cancelled: { type: 'final' },
    expired: { type: 'final' },
  },
  events: ['ADD', 'NOTE', 'PAY', 'REFUND', 'REMOVE', 'RETRY'],
  fields: {
    id: 'string',
    customer: 'string',
    items: 'list',
    agreedCents: 'number',
    reserved: 'list',
    obstacle: 'string',
    card: 'string',
    note: 'string',
    receipt: 'string',
    declines: 'number',
    failures: 'number',
  },
  defaults: {
    items: [],
    agreedCents: null,
    reserved: [],
    obstacle: null,
    card: '',
    note: '',
    receipt: '',
    declines: 0,
    failures: 0,
  },
};

// The current version
// This line differs for each change (6ca8edd6), so that the changes of two branches conflict.

const migrate: Record<number, Migration> = {};

export const versions = { version: 1, shapes: { 1: shapeV1 }, migrate };

export type States = 'cancelled' | 'cart' | 'expired' | 'paid' | 'paying' | 'refundStalled' | 'refunded' | 'refunding' | 'releasing' | 'reserving' | 'stalled' | 'waiting';

// The type check fails here if the machine has changed.
export const isCurrent: import('synod').MatchesShape<(typeof import('./order.ts'))['orderMachine'], TypesV1, States> = true;
