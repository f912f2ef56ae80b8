import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise, raise } from 'xstate';
import { compareWithFile } from '../../src/changes/compare.ts';
import { type BehaviourRecord, decodeRecord, recordOf } from '../../src/changes/record.ts';
import { createSubject, generateTests, writeTests } from '../../src/index.ts';

type Config = Parameters<typeof createMachine>[0];

function fileOf(machine: AnyStateMachine, options = {}) {
  const suite = generateTests(machine, options);
  const { source } = writeTests(suite, { module: './machine.ts', name: 'machine' });
  const record = decodeRecord(JSON.stringify(recordOf(createSubject(machine), suite)), 'record') as BehaviourRecord;
  return { source, record, tests: suite.tests };
}

function compare(file: Parameters<typeof compareWithFile>[0], config: object) {
  const machine = createMachine(config as Config);
  return compareWithFile(file, createSubject(machine), fileOf(machine))?.changes;
}

const changes = (before: object, after: object, options = {}) =>
  compare(fileOf(createMachine(before as Config), options), after)?.map(
    ({ kind, places, detail }) => `${kind}: ${places.join('; ')}${detail && `: ${detail}`}`,
  );

const form = (states: object = {}, rest: object = {}) => ({
  context: { drafts: 0 },
  initial: 'name',
  on: { KEEP: { actions: assign({ drafts: 1 }) } },
  states: {
    name: { on: { NEXT: 'address' } },
    address: { on: { BACK: 'name', NEXT: 'review' } },
    review: { on: { SEND: 'sent' }, after: { 5000: 'name' } },
    sent: { type: 'final' },
    ...states,
  },
  ...rest,
});

it('finds nothing in an unchanged machine', () => {
  expect(changes(form(), form())).toEqual([]);
});

it('names a lost transition of a parent once, with a run', () => {
  expect(compare(fileOf(createMachine(form() as Config)), form({}, { on: {} }))).toEqual([
    { kind: 'lost', places: ['the machine stays on KEEP'], detail: '', run: ['start', "send { type: 'KEEP' }"] },
  ]);
});

it('omits what is unreachable behind a loss, but not a second loss', () => {
  expect(changes(form(), form({ name: {} }))).toEqual(['lost: name → address on NEXT']);
  expect(changes(form(), form({ name: {}, address: { on: { BACK: 'name' } } }))).toEqual([
    'lost: name → address on NEXT',
    'lost: address → review on NEXT',
  ]);
});

it('names another target, a guard that refuses, and a later timer', () => {
  expect(changes(form(), form({ address: { on: { BACK: 'sent', NEXT: 'review' } } }))).toEqual([
    'target: address → sent on BACK: ends in sent instead of name',
  ]);
  expect(changes(form(), form({ name: { on: { NEXT: { target: 'address', guard: () => false } } } }))).toEqual([
    expect.stringMatching(/^lost: name → address on NEXT: the guard is false/),
  ]);
  expect(changes(form(), form({ review: { on: { SEND: 'sent' }, after: { 8000: 'name' } } }))?.[0]).toBe(
    'lost: review → name after 5000 ms: the next timer is due 3000 ms later',
  );
});

it('lists other values and actions, and a new field only once', () => {
  const on = { KEEP: { actions: [assign({ drafts: 2 }), 'save'] } };
  expect(changes(form(), form({}, { context: { drafts: 0, step: 1 }, on }))).toEqual([
    'effect: the start: now sets the field step, first to 1',
    'effect: the machine stays on KEEP: sets drafts: 1 → 2',
    'effect: the machine stays on KEEP: now calls save',
  ]);
});

it('says that a step no longer changes a field', () => {
  expect(changes(form(), form({}, { on: { KEEP: {} } }))?.join()).toMatch(/stays on KEEP/);
  expect(changes(form(), form({}, { on: { KEEP: { actions: 'save' } } }))).toContain(
    'effect: the machine stays on KEEP: no longer changes drafts: 1 → 0',
  );
});

it('goes on after a renamed state', () => {
  const { name: _, ...states } = form({ address: { on: { NEXT: 'review' } }, review: { on: { SEND: 'sent' } } }).states;
  const found = changes(form(), { ...form(), initial: 'who', states: { ...states, who: { on: { NEXT: 'address' } } } });
  expect(found).toContain('target: the start: ends in who instead of name');
  expect(found).toContain('lost: address → name on BACK');
});

it('follows an unnamed actor whose id has changed', () => {
  const loader = (id: string, target: string) => ({
    id,
    initial: 'loading',
    states: {
      loading: { invoke: { src: fromPromise(async () => 1), onDone: target, onError: 'bad' } },
      good: {},
      bad: {},
    },
  });
  expect(changes(loader('old', 'good'), loader('renamed', 'good'))).toEqual([]);
  expect(changes(loader('old', 'good'), loader('renamed', 'bad'))).toEqual([
    'target: loading → bad on the actor of loading done: ends in bad instead of good',
  ]);
});

it('tells a new transition from one that had no test', () => {
  const after = form({ name: { on: { NEXT: 'address', SKIP: 'review' } } });
  expect(changes(form(), after)).toEqual(['new: name → review on SKIP']);
  const partial = changes(form(), after, { coverage: ['states'] });
  expect(partial).toContain('newly-tested: address → name on BACK');
  expect(partial?.filter((line) => line.startsWith('new:'))).toEqual(['new: name → review on SKIP']);
});

it('reports an error, and hides secrets', () => {
  const fails = assign(() => {
    throw new Error('full');
  });
  expect(changes(form(), form({}, { on: { KEEP: { actions: fails } } }))).toEqual([
    expect.stringMatching(/^throws: .*full/),
  ]);
  const found = changes(
    ...(['hunter-one', 'hunter-two'].map((password) => ({ ...form(), context: { password } })) as [object, object]),
  );
  expect(found).toEqual([expect.stringMatching(/^effect: the start: sets password/)]);
  expect(found?.join()).not.toContain('hunter');
});

it('does not compare with a file that it cannot read', () => {
  const { source, record } = fileOf(createMachine(form() as Config));
  expect(compare({ source: `<<<<<<<\n${source}`, record }, form())).toBeUndefined();
});

it('does not give a raised transition the effect of the one that has raised it', () => {
  const before = { context: { drafts: 0 }, initial: 'a', states: { a: { on: { SHOW: 'b' } }, b: {} } };
  const on = { KEEP: { actions: [assign({ drafts: 1 }), raise({ type: 'SHOW' })] } };
  expect(changes(before, { ...before, on })).toEqual(['new: the machine stays on KEEP']);
});

const game = (...owners: string[]) => {
  const pause = (state: string) => (owners.includes(state) ? { PAUSE: '#paused' } : {});
  const states = { flying: { on: { LAND: 'landed', ...pause('flying') } }, landed: { on: pause('landed') } };
  return {
    initial: 'playing',
    states: { playing: { initial: 'flying', on: pause('playing'), states }, paused: { id: 'paused' } },
  };
};

it.each([[undefined], [['states']]])('says where a handler that has moved is lost; coverage %j', (coverage) => {
  expect(changes(game('playing'), game('flying'), { coverage })).toEqual([
    'lost: playing → paused on PAUSE: only in playing.landed',
  ]);
});

it('lists nothing for a handler that has moved, and applies in the same states', () => {
  expect(changes(game('playing'), game('flying', 'landed'))).toEqual([]);
  expect(changes(game('flying', 'landed'), game('playing'))).toEqual([]);
});

it('lists a transition and a state that no test reaches', () => {
  const locked = form({ name: { on: { NEXT: 'address', ADMIN: { guard: () => false, target: 'admin' } } }, admin: {} });
  expect(changes(form(), locked)).toEqual([expect.stringMatching(/^new: name → admin on ADMIN/)]);
  expect(changes(locked, form())).toEqual([
    'lost: the state admin: no longer in the chart',
    expect.stringMatching(/^lost: name → admin on ADMIN/),
  ]);
});

it('needs neither the comments nor the titles of the file', () => {
  const { source, record } = fileOf(createMachine(form() as Config));
  const bare = source.replaceAll(/^\/\/.*/gm, '').replaceAll(/(describe|it)\('.*',/g, "$1('',");
  const after = form({ name: { on: { SKIP: 'review' } } });
  expect(compare({ source: bare, record }, after)).toEqual(compare({ source, record }, after));
});

it('lists other tags, and an action that has moved past an assignment', () => {
  expect(changes(form(), form({ sent: { type: 'final', tags: 'over' } }))).toEqual([
    'effect: review → sent on SEND: now has the tag over afterwards',
  ]);
  const keeping = (...actions: unknown[]) => form({}, { on: { KEEP: { actions } } });
  expect(changes(keeping(assign({ drafts: 1 }), 'save'), keeping('save', assign({ drafts: 1 })))).toEqual([
    'effect: the machine stays on KEEP: now calls save, sets drafts; before, it sets drafts, calls save',
  ]);
});

it('refuses a record of a later version, and takes a damaged one for none', () => {
  const later = JSON.stringify({ format: 'synod-behaviour', version: 2 });
  expect(() => decodeRecord(later, 'a.json')).toThrow(expect.objectContaining({ code: 'RECORD_VERSION' }));
  expect(decodeRecord(later.replace('2', '1'), 'a.json')).toBeUndefined();
  expect(decodeRecord('<<<<<<<', 'a.json')).toBeUndefined();
});
