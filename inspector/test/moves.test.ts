import { expect, it } from 'vitest';
import { movesBetween } from '../src/model/app/moves.ts';

const open = (payment: unknown, slot: string) => ({ open: { payment, slot, log: {} } });

it.each<[unknown, unknown, string[]]>([
  ['cart', 'paying', ['cart → paying']],
  [{ paying: 'card' }, { paying: 'cash' }, ['paying: card → cash']],
  [{ paying: 'card' }, { refunding: 'card' }, ['paying.card → refunding.card']],
  [open('unpaid', 'free'), open('unpaid', 'free'), []],
  [open('unpaid', 'free'), open('unpaid', 'held'), ['open.slot: free → held']],
  [
    open('unpaid', 'free'),
    open({ charging: 'card' }, 'held'),
    ['open.payment: unpaid → charging.card', 'open.slot: free → held'],
  ],
  [open('paid', 'held'), 'closed', ['open.payment.paid & slot.held & log → closed']],
  [{ a: 'x' }, { a: 'x', b: 'y' }, ['a.x → a.x & b.y']],
])('names the moves from %j to %j', (before, after, moves) => {
  expect(movesBetween(before, after)).toEqual(moves);
});
