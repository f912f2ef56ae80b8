import { expect, it } from 'vitest';
import { setup } from 'xstate';
import { viewOf } from '../src/define/property.ts';
import { address, defineProtocol, defineSpecification, type NodeView } from '../src/index.ts';

const machine = setup({ types: { context: {} as { readonly token: number } } }).createMachine({
  context: { token: 0 },
});
const store = defineProtocol({
  name: 'store',
  machine,
  messages: {},
  properties: [
    { name: 'Order', source: '-', kind: 'step', holds: (before, after) => before.context.token <= after.context.token },
    { name: 'Small', source: '-', kind: 'always', holds: (all) => all.every(({ context }) => context.token < 9) },
  ],
});
const members = [{ address: address('store', 'n1'), role: 'store' }];

it('omitted fields of a specification have defaults', () => {
  const { title, models, simulations, mutants } = defineSpecification({
    name: 'lease',
    roles: { store },
    models: [{ name: 'small', configure: () => ({ members }) }],
    simulations: [{ name: 'rounds', configure: () => ({ members, properties: [] }) }],
    mutants: [{ name: 'none', mistake: 'None.', role: 'store', mutate: (protocol) => protocol }],
  });
  expect(title).toBe('lease');
  expect(models).toMatchObject([{ about: '', nodes: { default: 3 }, expected: [] }]);
  expect(simulations).toMatchObject([{ about: '', nodes: { default: 3 }, clients: { max: 0 } }]);
  expect(mutants).toMatchObject([{ violates: ['Order', 'Small'], check: { model: 'small' } }]);
  expect(simulations[0]?.configure({ nodes: 1, clients: 0 }).properties).toEqual([]);
});

it("a model inherits each role's properties by default, restricted to the actors of that role", () => {
  const { models } = defineSpecification({
    name: 'lease',
    roles: { store, other: store },
    models: [{ name: 'small', configure: () => ({ members }) }],
  });
  const [order, small] = models[0]?.configure(1).properties ?? [];
  const view = (role: string, token: number): NodeView =>
    viewOf({ address: address('a', 'n1'), role }, { value: {}, context: { token } }, true);
  expect(order?.kind === 'step' && order.holds(view('store', 2), view('store', 1))).toBe(false);
  expect(order?.kind === 'step' && order.holds(view('other', 2), view('other', 1))).toBe(true);
  expect(small?.kind === 'always' && small.holds([view('store', 1), view('other', 10)])).toBe(true);
});
