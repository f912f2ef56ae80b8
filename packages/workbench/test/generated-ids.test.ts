/** @module-tag slow */

import { join } from 'node:path';
import type { PlayedStep } from '@synod/inspector/internal';
import { appFolder } from '@synod/test-support/app-folder';
import { expect, it } from 'vitest';
import { checkForPage } from '../src/machine/findings.ts';
import { PlayedMachine } from '../src/machine/play.ts';

/** Loads a machine whose `ADD` stores a new id. `OPEN` needs a stored id. */
function load(add: string, has: string, firstId: number) {
  const folder = appFolder({
    'note.mjs': `import { assign, createMachine } from 'xstate';
let count = ${firstId};
const newId = () => 'page-' + ++count;
const page = createMachine({ initial: 'empty', states: { empty: { on: { WRITE: 'written' } }, written: {} } });
const add = (id, spawn) => ({ pages: ${add}, last: id });
export const note = createMachine({
  context: () => ({ pages: undefined, last: '', first: { [newId()]: 1 } }),
  initial: 'list',
  states: {
    list: {
      on: {
        ADD: { actions: assign(({ spawn }) => add(newId(), spawn)) },
        OPEN: { guard: ({ context: { pages }, event: { id } }) => pages !== undefined && ${has}, target: 'open' },
      },
    },
    open: {},
  },
});`,
  });
  return PlayedMachine.load(join(folder, 'note.mjs'), () => {});
}

const choiceOf = (machine: PlayedMachine, steps: readonly PlayedStep[], label: string): string =>
  machine.view({ steps }).choices.find((each) => each.label.includes(label))?.id ?? '';

function lastIdOf(machine: PlayedMachine, steps: readonly PlayedStep[]): string {
  const [world] = machine.follow({ steps }).run.at(-1)?.state.worlds.values() ?? [];
  const [root] = world?.open.actors.values() ?? [];
  return root?.snapshot.context.last;
}

it.each([
  ['an object', '{ [id]: {} }', 'id in pages'],
  ['a Map', 'new Map([[id, {}]])', 'pages.has(id)'],
  ['a Set', 'new Set([id])', 'pages.has(id)'],
  ['a list', '[{ id }]', 'pages.some((each) => each.id === id)'],
])('an event can name a generated id in %s, also after Undo and in another load', async (_, add, has) => {
  const machine = await load(add, has, 0);
  const added = [{ choice: choiceOf(machine, [], 'ADD') }];
  const id = lastIdOf(machine, added);
  const open = { choice: choiceOf(machine, added, 'OPEN'), value: JSON.stringify({ id }) };
  const view = machine.view({ steps: [...added, open] });
  expect(view.machines[0]?.state).toBe('open');
  machine.view({ steps: [] });
  expect(lastIdOf(machine, added)).toBe(id);

  const saved = await load(add, has, 5_000);
  const ids = view.steps[1]?.ids ?? [];
  expect(saved.view({ steps: [...added, { ...open, ids }] }).machines[0]?.state).toBe('open');
  expect(saved.view({ steps: [...added, open] }).machines[0]?.state).toBe('list');
});

it('a child with a generated id takes steps, and only the check mentions the counter', async () => {
  const machine = await load('spawn(page, { id })', 'false', 0);
  const added = [{ choice: choiceOf(machine, [], 'ADD') }];
  const write = { choice: choiceOf(machine, added, 'WRITE') };
  const view = machine.view({ steps: [...added, write] });
  expect(view.machines[1]?.state).toBe('written');
  expect(JSON.stringify(view)).not.toContain('deterministic');

  const saved = await load('spawn(page, { id })', 'false', 5_000);
  expect(saved.view({ steps: [...added, { ...write, ids: view.steps[1]?.ids ?? [] }] }).machines[1]?.state).toBe(
    'written',
  );
  const check = await checkForPage('note.mjs', saved.sourceToCheck, () => {}).then(JSON.stringify, String);
  expect(check).toContain('counter of its module');
});
