/** @module-tag slow */

import { chartOf } from '@synod/protocol';
import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { drawChart, svgOf } from '../src/chart/index.ts';
import { fitName, truncateName, truncateToFit } from '../src/model/chart/text.ts';

it.for([
  ['short', 'short'],
  ['notification.settings.panel.opened', 'notification.…opened'],
  ['isTheShippingAddressCompleteAndValid', 'isThe…CompleteAndValid'],
  ['0123456789abcdef0123456789abcdef', '0123456789ab…56789abcdef'],
] as const)('%s is shortened to %s', ([name, short]) => {
  expect(truncateName(name, 24)).toBe(short);
});

it.for([
  ['waiting', 'waiting'],
  ['loadingUserProfile', 'loadingUser…'],
  ['Waits for a majority', 'Waits for a…'],
  ['waitingForPayment', '…Payment'],
  ['waitingForShipmentConfirmation', '…Shipment…'],
  ['internationalization', 'international…'],
] as const)('%s fits into 14 characters as %s', ([name, short]) => {
  const names = ['waiting', 'waitingForPayment', 'waitingForShipmentConfirmation'];
  expect(truncateToFit(name, ({ length }) => length <= 14, names)).toBe(short);
});

it.for([
  [22, { MONSTER_DEATH_ANIMATION_DONE: 'MONSTER_DEATH_…DONE', MONSTER_HIT_ANIMATION_DONE: 'MONSTER_HIT_…DONE' }],
  [12, { MONSTER_DEATH_ANIMATION_DONE: '…DEATH_…DONE', MONSTER_HIT_ANIMATION_DONE: '…HIT_…DONE' }],
  [12, { soundtrackMachine: 'soundtrack…', SET_NOTIFICATIONS: 'SET_…', app: 'app' }],
  [3, { 'notification-2': '…2', 'notification-3': '…3' }],
] as const)('a column of %i characters shows whole words that tell its names apart: %j', ([length, expected]) => {
  const names = Object.keys(expected);
  expect(names.map((name) => fitName(name, length, names))).toEqual(Object.values(expected));
});

it('a chart shows delays as lengths of time, and the words that tell long names apart', async () => {
  const on = {
    EXPRESS_GUEST_CHECKOUT_FORM_BILLING_ADDRESS_FIELD_CHANGED: 'b',
    EXPRESS_GUEST_CHECKOUT_FORM_SHIPPING_ADDRESS_FIELD_CHANGED: 'b',
  };
  const machine = createMachine({ initial: 'a', states: { a: { on }, b: { after: { 600000: 'a' } } } });
  const svg = svgOf(await drawChart(chartOf(machine), { detail: 'compact' }), { theme: 'light', css: '' });
  expect(svg.match(/(?<=<text class="event"[^>]*>)[^<]+/g)).toEqual([
    'EXPRESS_GUEST_…BILLING_ADDRESS_FIELD_CHANGED',
    'EXPRESS_GUEST_…SHIPPING_ADDRESS_FIELD_CHANGED',
    '10 min',
  ]);
});

it('a compact chart names a transition to an ancestor, which has no edge', async () => {
  const on = { RESTART: { target: '#turn', actions: assign({ moves: 0 }) }, TICK: { actions: 'count' } };
  const machine = createMachine({ id: 'turn', initial: 'a', states: { a: { on } } });
  const svg = svgOf(await drawChart(machine, { detail: 'compact' }), { theme: 'light', css: '' });
  expect(svg.match(/(?<=<text class="(?:event|target|action)[^>]*>)[^<]+/g)).toEqual(['RESTART', '→ turn']);
});

it('a chart names an inline actor after its state', async () => {
  const invoke = { src: fromPromise(async () => {}), onDone: 'open' };
  const machine = createMachine({ initial: 'syncing', states: { syncing: { invoke }, open: {} } });
  const svg = svgOf(await drawChart(chartOf(machine), { detail: 'compact' }), { theme: 'light', css: '' });
  expect(svg).toContain('>syncing done<');
});
