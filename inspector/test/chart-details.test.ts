/** @module-tag slow */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { type Drawing, drawChart, svgOf } from '../src/chart/index.ts';

const draw = (states: Record<string, object>, root: object = { initial: Object.keys(states)[0] }) =>
  drawChart(createMachine({ id: 'm', ...root, states }));

const each = (keys: readonly string[], make: (key: string, at: number) => object) =>
  Object.fromEntries(keys.map((key, at) => [key, make(key, at)]));

const boxOf = ({ boxes }: Drawing, key: string) => boxes.find((box) => box.key === key) ?? expect.unreachable(key);

const arrowsFrom = ({ edges }: Drawing, key: string) =>
  edges.flatMap(({ from, to }) => (from === `m.${key}` ? to : [])).sort();

const SIX = [...'abcdef'];

it('none of six states that all lead to each other looks like their hub', async () => {
  const drawing = await draw(each(SIX, () => ({ on: each(SIX, (target) => ({ target })) })));
  expect(SIX.flatMap((key) => arrowsFrom(drawing, key))).toEqual([]);
  expect(SIX.map((key) => boxOf(drawing, key).rows.length)).toEqual([6, 6, 6, 6, 6, 6]);
});

it('six alternatives keep their arrows to the next step', async () => {
  const choose = { on: each(SIX, (target) => ({ target })) };
  const drawing = await draw({
    choose,
    ...each(SIX, () => ({ on: { OK: 'pay' } })),
    pay: { on: { OK: 'end' } },
    end: {},
  });
  expect(SIX.map((key) => arrowsFrom(drawing, key))).toEqual(SIX.map(() => ['m.pay']));
});

it('the failures of different actors are drawn alike, and their target stands after the first of them', async () => {
  const keys = [...'abcdefgh'];
  const src = fromPromise(async () => {});
  const steps = each(keys, (_, at) => ({
    invoke: { src, onDone: keys[at + 1] ?? 'end', ...(at > 1 && { onError: 'failed' }) },
  }));
  const drawing = await draw({ ...steps, end: {}, failed: {} });
  expect(drawing.edges.filter(({ to }) => to === 'm.failed')).toEqual([]);
  expect(boxOf(drawing, 'failed').y).toBeGreaterThan(boxOf(drawing, 'c').y);
});

it('in any chart, states with the same transitions have the same arrows', async () => {
  const targets = fc.array(fc.nat(23), { minLength: 1, maxLength: 4 });
  const kinds = fc.array(targets, { minLength: 8, maxLength: 8 });
  const states = fc.array(fc.nat(7), { minLength: 10, maxLength: 24, size: 'max' });
  const property = fc.asyncProperty(kinds, states, async (kinds, states) => {
    const keys = states.map((_, at) => `s${at}`);
    const on = kinds.map((all) => Object.fromEntries(all.map((to, at) => [`E${at}`, `s${to % states.length}`])));
    const drawing = await draw(each(keys, (_, at) => ({ on: on[states[at] ?? 0] })));
    const arrows = keys.map((key) => arrowsFrom(drawing, key));
    expect(arrows).toEqual(states.map((kind) => arrows[states.indexOf(kind)]));
  });
  await fc.assert(property, { numRuns: 15 });
});

const textsOf = (drawing: Drawing) => svgOf(drawing, { theme: 'light', css: '' }).match(/(?<=<text [^>]*>)[^<]+/g);

it('a transition shows that it re-enters, on an arrow and in a row', async () => {
  const on = {
    KEY: { target: 'awake', reenter: true },
    MOVE: 'awake',
    RESET: { target: '#m', reenter: true },
    TICK: { reenter: true },
  };
  expect(textsOf(await draw({ awake: { on } }))?.join(' ')).toBe('awake RESET → m (reenter) TICK m KEY (reenter) MOVE');
});

it('a state shows its description above its rows', async () => {
  const drawing = await draw({ shut: { description: 'The <drum>\n  may turn.', entry: 'lock' } });
  expect(textsOf(drawing)).toEqual(['shut', 'The &lt;drum&gt; may turn.', 'lock', 'm']);
});

it.each(['The drum may turn. '.repeat(500), 'x'.repeat(5_000)])(
  'a long description is cut (%#)',
  async (description) => {
    const box = boxOf(await draw({ shut: { description } }), 'shut');
    expect(box.descriptionLines?.map((line) => line.endsWith('…'))).toEqual([false, false, false, true]);
    expect(box.width).toBeLessThan(350);
    expect(box.description).toBe(description);
  },
);

it('a small region keeps its size beside a large one', async () => {
  const chain = each(SIX, (_, at) => ({ entry: 'report', on: { NEXT: SIX[at + 1] } }));
  const small = { initial: 'on', states: { on: {} } };
  const alone = boxOf(await draw({ small }, { type: 'parallel' }), 'small');
  const drawing = await draw({ small, large: { initial: 'a', states: chain } }, { type: 'parallel' });
  expect(boxOf(drawing, 'small')).toMatchObject({ width: alone.width, height: alone.height });
});
