import { chartOf } from '@synod/protocol';
import { expect, it } from 'vitest';
import { fromPromise, setup, toPromise } from 'xstate';
import { mermaidChart, mermaidSequence, otel, perfetto, shiviz } from '../../src/export/index.ts';
import { observeApp } from '../support/observed-app.ts';

const checkout = setup({ actors: { charge: fromPromise(async () => {}) } }).createMachine({
  id: 'checkout',
  initial: 'paying',
  states: {
    paying: { invoke: { src: 'charge', onDone: 'packing', onError: 'closed' } },
    packing: { invoke: { src: fromPromise(() => Promise.reject(new Error('no box'))) as never, onError: 'mailing' } },
    mailing: { invoke: { id: 'mail', src: 'charge', onDone: 'closing' } },
    closing: { initial: 'last', states: { last: { type: 'final' } }, onDone: 'closed' },
    closed: { type: 'final' },
  },
});

it('a Mermaid chart labels the results of actors as the page does', () => {
  const text = mermaidChart(chartOf(checkout));
  expect(text.match(/(?<=-->.* : ).*/g)).toEqual([
    'charge done',
    'charge failed',
    'packing failed',
    'mail done',
    'done',
  ]);
  expect(text).toMatch(/invokes charge$.*invokes charge as mail$/ms);
  expect(text).not.toContain('0.checkout');
});

it('the exports of a run have no generated id in their labels', async () => {
  const { actor, records } = observeApp(checkout);
  await toPromise(actor);
  const names = (parts: Iterable<string>) => [...parts].join('').match(/"name":"[^"]*"/g) ?? [];
  const labels = [[mermaidSequence(records)], [...shiviz(records)], names(perfetto(records)), names(otel(records))];
  for (const text of labels.map((each) => each.join('\n'))) {
    expect(text).toMatch(/paying done.*packing failed/s);
    expect(text).not.toMatch(/0\.checkout\.\w+ (is|done|failed)|xstate\.(done|error)/);
  }
});

it("Mermaid does not promise the root's transition in a state that overrides it", () => {
  const states = { open: {}, paying: { on: { CANCEL: {} } }, closed: {} };
  const machine = setup({}).createMachine({ initial: 'open', on: { CANCEL: '.closed', RESET: '.open' }, states });
  expect(mermaidChart(machine)).toContain('from every state that does not take it, CANCEL');
  expect(mermaidChart(machine)).toContain('from every state, RESET');
});
