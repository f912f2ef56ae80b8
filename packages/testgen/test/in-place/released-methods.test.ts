import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { generateTests } from '../../src/index.ts';

const statistics = { last: '' };
class Item {}
class Cart {
  items: Item[] = [];
  add() {
    this.items.push(new Item());
  }
}
class TrackedCart extends Cart {
  override add() {
    statistics.last = 'add';
    super.add();
  }
}

it.each([Cart, TrackedCart])('a generated test runs the method of %o, as in 0.4.0', (Type) => {
  const machine = createMachine({
    context: () => ({ cart: new Type() }),
    initial: 'empty',
    states: {
      empty: { on: { ADD: { target: 'filled', actions: ({ context }) => context.cart.add() } } },
      filled: { on: { PAY: { guard: ({ context }) => context.cart.items.length > 0, target: 'paid' } } },
      paid: {},
    },
  });
  expect(generateTests(machine, { coverage: ['states'] }).unreached).toEqual([]);
});
