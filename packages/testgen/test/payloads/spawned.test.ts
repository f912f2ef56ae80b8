/** @module-tag slow */

import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { expect, it } from 'vitest';
import { searchMachine } from '../../src/index.ts';
import { loadMachine } from '../../src/load/machine.ts';
import { loadTypes } from '../../src/payloads/types/machine.ts';

const CHILD = `
import { setup, spawnChild } from 'xstate';
export const child = setup({ types: {} as { events: { type: 'PICK'; item: { size: 'S' | 'L' } } | { type: 'DROP' } } }).createMachine({
  on: { DROP: {} },
  initial: 'idle',
  states: { idle: { on: { PICK: [{ guard: ({ event }) => event.item.size !== 'S', target: 'large' }, 'small'] } }, large: {}, small: {} },
});
const other = setup({ types: {} as { events: { type: 'PICK'; item: null } | { type: 'QUIT' } } }).createMachine({});
export const unused = spawnChild(other);`;

it.each(['spawnChild(child)', 'assign({ child: ({ spawn }) => spawn(child) })'])(
  'takes the payloads of a machine from its types, with %s',
  async (action) => {
    const parent = `
import { assign, createMachine, spawnChild } from 'xstate';
import { child } from './child.ts';
export const machine = createMachine({ entry: ${action} });`;
    const file = join(appFolder({ 'parent.ts': parent, 'child.ts': CHILD }), 'parent.ts');
    const { machine } = await loadMachine(file);
    const isLarge = {
      name: 'Large',
      kind: 'sometimes',
      holds: (state: { actors: readonly { value?: unknown }[] }) => state.actors.some(({ value }) => value === 'large'),
    } as const;
    const cases = { types: await loadTypes(file, machine) };
    expect(await searchMachine(machine, { cases, properties: [isLarge] })).toMatchObject({
      verdict: 'holds',
      warnings: [],
    });
  },
);

it('is unknown if an error needs such a payload', async () => {
  const source = `
import { assign, createMachine, setup } from 'xstate';
const link = setup({ types: {} as { events: { type: 'SET'; url: string } } }).createMachine({
  on: { SET: { actions: assign({ host: ({ event }) => (event.url ? new URL(event.url).host : '') }) } },
});
export const machine = createMachine({ context: ({ spawn }) => ({ link: spawn(link, { id: 'link' }) }) });`;
  const file = join(appFolder({ 'page.ts': source }), 'page.ts');
  const { machine } = await loadMachine(file);
  const cases = { types: await loadTypes(file, machine) };
  expect(await searchMachine(machine, { cases })).toMatchObject({ verdict: 'unknown', doubts: [{ kind: 'guess' }] });
});
