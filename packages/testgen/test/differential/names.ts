// Random machines with a list of items. Two copies differ only in the name of the field that identifies an item.
import { streamOf } from '@synod/protocol';
import { assign, createMachine } from 'xstate';
import { searchMachine } from '../../src/index.ts';

const NAMES = ['id', 'itemId', 'sku', 'key', 'slug', 'title', 'ref', 'x1'];
const FOUND = 'c.items.find((item) => item.NAME === e.NAME)';
const UPDATES = {
  ADD: `{ items: ${FOUND} || c.items.length > 2 ? c.items : [...c.items, { NAME: e.NAME, price: 7 }] }`,
  REMOVE: '{ items: c.items.filter((item) => item.NAME !== e.NAME) }',
  CLEAR: '{ items: [] }',
  SHOW: `{ shown: ${FOUND}.price }`,
  PEEK: `{ shown: ${FOUND}?.price ?? 0 }`,
  PICK: '{ picked: e.NAME, hasPicked: true }',
  OPEN: '{ shown: c.hasPicked ? c.items.find((item) => item.NAME === c.picked).price : 0 }',
};
const RULES = ['true', '!c.hasPicked || c.picked !== ""', '!c.hasPicked || !!c.picked', 'c.items.length < 3'];
const KEYS = { string: ['p', 'q'], number: [101, 102] };

export function randomNames(seed: number) {
  const random = streamOf(seed, 'names');
  const name = random.pick(NAMES);
  const types = Object.keys(UPDATES) as (keyof typeof UPDATES)[];
  return {
    names: [name, random.pick(NAMES.filter((each) => each !== name))],
    kind: random.pick(['string', 'number'] as const),
    size: random.integer(1, 2),
    events: [...new Set([random.pick(types), random.pick(types), random.pick(types)])],
    rule: random.pick(RULES),
  };
}

async function outcomeOf({ kind, size, events, rule }: ReturnType<typeof randomNames>, name: string) {
  const compile = (code: string) =>
    new Function(`return ({ context: c, event: e }) => (${code.replaceAll('NAME', name)})`)();
  const items = KEYS[kind].slice(0, size).map((key) => ({ [name]: key, price: 7 }));
  const on = Object.fromEntries(events.map((type) => [type, { actions: assign(compile(UPDATES[type])) }]));
  const shape = { kind: 'object', fields: new Map([[name, { shape: { kind }, optional: false }]]) };
  const types = { events: new Map(events.map((type) => [type, shape])), actors: new Map(), notes: [] };
  const { verdict, properties, doubts } = await searchMachine(createMachine({ context: { items }, on }), {
    cases: { types } as never,
    properties: [{ name: 'Rule', kind: 'always', holds: compile(rule) }],
    maxEvents: 3,
  });
  return { verdict, verdicts: properties.map((each) => each.verdict).join(), kinds: doubts.map(({ kind }) => kind) };
}

export async function compareNames(plan: ReturnType<typeof randomNames>) {
  const a = await outcomeOf(plan, plan.names[0] as string);
  const b = await outcomeOf(plan, plan.names[1] as string);
  const faults = a.verdicts === b.verdicts ? [] : [`the verdicts differ: ${a.verdicts} and ${b.verdicts}`];
  return { faults, covered: [a.verdict, ...a.kinds] };
}
