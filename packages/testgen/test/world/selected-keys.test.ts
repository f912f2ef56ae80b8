import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ValueInterner } from '../../src/values/interner.ts';
import { type Selection, ValueKeys, WHOLE_VALUE } from '../../src/values/value-keys.ts';

type Pair = { readonly a: unknown; readonly b: unknown };

/** `true` selects a whole value, and `false` none of it. */
type Mask = boolean | { readonly a: Mask; readonly b: Mask };
/** A number stands for one of the shared values. */
type Plan = number | readonly [Plan, Plan];

const masks = (depth: number): fc.Arbitrary<Mask> =>
  depth === 0 ? fc.boolean() : fc.oneof(fc.boolean(), fc.record({ a: masks(depth - 1), b: masks(depth - 1) }));
const plans = (depth: number): fc.Arbitrary<Plan> =>
  depth === 0 ? fc.nat(5) : fc.oneof(fc.nat(5), fc.tuple(plans(depth - 1), plans(depth - 1)));

function selectionOf(mask: Mask): Selection | undefined {
  if (typeof mask === 'boolean') return mask ? WHOLE_VALUE : undefined;
  const a = selectionOf(mask.a);
  const b = selectionOf(mask.b);
  return { keysOf: () => ['a', 'b'], at: (key) => (key === 'a' ? a : b) };
}

/** Two equal objects, an object that contains one of them, and a list that is too long to stay out of the cache. */
function sharedValues(): readonly unknown[] {
  const first = { a: 0, b: 0 };
  return [0, 1, first, { ...first }, { a: first, b: 0 }, new Array(100).fill(0)];
}

const build = (plan: Plan, shared: readonly unknown[]): unknown =>
  typeof plan === 'number' ? shared[plan] : { a: build(plan[0], shared), b: build(plan[1], shared) };

/** Prints the selected parts. A whole object that occurs again is printed as a reference. */
function print(value: unknown, mask: Mask, seen: unknown[]): string {
  if (mask === false) return '';
  if (typeof value !== 'object') return String(value);
  if (mask === true && seen.includes(value)) return `#${seen.indexOf(value)}`;
  if (mask === true) seen.push(value);
  if (Array.isArray(value)) return 'list';
  return `(${(['a', 'b'] as const).map((key) => print((value as Pair)[key], mask === true || mask[key], seen))})`;
}

it('keys are equal exactly if the selected parts have equal contents and share the same objects', () => {
  const state = fc.tuple(fc.tuple(plans(1), plans(1)), plans(1));
  const reads = fc.array(fc.tuple(fc.nat(7), fc.boolean(), fc.boolean()), { minLength: 40 });
  const property = fc.property(
    masks(3).filter(Boolean),
    fc.array(state, { minLength: 8 }),
    reads,
    (mask, states, order) => {
      const keys = new ValueKeys(new ValueInterner());
      const selection = selectionOf(mask) as Selection;
      let shared = sharedValues();
      const pairs = order.map(([at, isFresh, isShortLived]) => {
        if (isFresh) shared = sharedValues();
        const [context, event] = (states[at] ?? []).map((plan) => build(plan, shared));
        const id = isShortLived ? keys.ofShortLived(context, selection) : keys.of(context, selection);
        const key = `${id} ${keys.of(event)} ${keys.referencesIn([context, event], undefined, [selection])}`;
        const seen: unknown[] = [];
        return { key, text: `${print(context, mask, seen)} ${print(event, true, seen)}` };
      });
      expect(pairs.map(({ key }) => pairs.findIndex((each) => each.key === key))).toEqual(
        pairs.map(({ text }) => pairs.findIndex((each) => each.text === text)),
      );
    },
  );
  fc.assert(property, { numRuns: 300 });
});
