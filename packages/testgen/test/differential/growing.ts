// Random machines whose counter and list have no end. XState alone searches them within the printed bounds.
import { streamOf } from '@synod/protocol';
import { type AnyMachineSnapshot, assign, createMachine, getInitialSnapshot, getNextSnapshot } from 'xstate';
import { App } from '../../src/app/model/app.ts';
import { searchApp } from '../../src/check/check.ts';
import { LITTLE_WORK } from './compare.ts';

const STATES = ['s0', 's1', 's2'];
const EVENTS = ['A', 'B', 'C'];
const UPDATES = [
  '{ count: c.count + 1 }',
  '{ count: c.count + 3 }',
  '{ count: c.count - 1 }',
  '{ count: 0 }',
  '{ items: [...c.items, true] }',
  '{ items: [...c.items, false], count: c.count + 1 }',
  '{ items: c.items.slice(1) }',
  '{}',
];
const SIDES = { count: ['c.count', 'c.count + 1', 'c.count / 2'], items: ['c.items.length'] };
const MAX_STATES = 20_000;

export function randomGrowth(seed: number) {
  const random = streamOf(seed, 'growth');
  const test = (field: keyof typeof SIDES) =>
    `${random.pick(SIDES[field])} ${random.pick(['>', '===', '<'])} ${random.integer(0, field === 'count' ? 9 : 5)}`;
  const transition = () => ({
    guard: random.chance(0.3) ? test(random.pick(['count', 'items'] as const)) : 'true',
    update: random.pick(UPDATES),
    target: random.pick(STATES),
  });
  const table = STATES.map(() => EVENTS.map(transition));
  return {
    table,
    bad: { state: random.pick(STATES), test: `${test('count')} && ${test('items')} && ${test('count')}` },
  };
}

type Growth = ReturnType<typeof randomGrowth>;

const compile = (code: string) => new Function(`return ({ context: c, value }) => (${code})`)();

function machineOf({ table }: Growth) {
  const states = table.map((row, at) => {
    const on = row.map(({ guard, update, target }, index) => [
      EVENTS[index],
      { ...(guard !== 'true' && { guard: compile(guard) }), actions: assign(compile(update)), target },
    ]);
    return [STATES[at], { on: Object.fromEntries(on) }];
  });
  return createMachine({ context: { count: 0, items: [] }, initial: 's0', states: Object.fromEntries(states) });
}

export async function compareGrowth(plan: Growth) {
  const machine = machineOf(plan);
  const holds = compile(`!(value === '${plan.bad.state}' && ${plan.bad.test})`);
  const app = new App(machine, { properties: [{ name: 'Rule', kind: 'always', holds }] });
  const { verdict, failures, bounds } = await searchApp(app, LITTLE_WORK);
  const first: AnyMachineSnapshot = getInitialSnapshot(machine);
  const next = (from: AnyMachineSnapshot, event: { type: string }) => getNextSnapshot(machine, from as never, event);
  const faults = failures
    .filter(({ steps }) => holds(steps.reduce((at, step) => next(at, Object(step).send), first)))
    .map(({ steps }) => `false alarm: ${JSON.stringify(steps)}`);
  if (verdict !== 'holds') return { faults, covered: [verdict] };
  const printed = bounds.find((each) => each.startsWith('Small model')) ?? '';
  const boundOf = (text: string, none: number) => Number(new RegExp(`${text} (-?\\d+)`).exec(printed)?.[1] ?? none);
  const least = boundOf('count is at least', -Infinity);
  const most = boundOf('count is at most', Infinity);
  const longest = boundOf('items has at most', Infinity);
  const seen = new Map([['', first]]);
  for (const snapshot of seen.values()) {
    const { count, items } = snapshot.context;
    if (count < least || count > most || items.length > longest) continue;
    if (!holds(snapshot)) return { faults: [`missed: ${count}, ${items.length} items. ${printed}`], covered: [] };
    if (seen.size > MAX_STATES) return { faults: [`a bound is not printed. ${printed}`], covered: [] };
    for (const after of EVENTS.map((type) => next(snapshot, { type })))
      seen.set(`${after.value} ${after.context.count} ${after.context.items.length}`, after);
  }
  return { faults, covered: [printed ? 'holds within bounds' : 'holds'] };
}
