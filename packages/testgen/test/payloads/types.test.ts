/** @module-tag slow */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { createPayloads, loadTypes } from '../../src/index.ts';
import { matchesType } from '../../src/payloads/types/fits.ts';
import { samplesOfType } from '../../src/payloads/types/samples.ts';
import type { MachineTypes } from '../../src/payloads/types/shape.ts';
import { UNKNOWN_SHAPE } from '../../src/payloads/types/shape.ts';
import { actor } from '../../src/values/instance.ts';
import { typed } from './fixtures/typed.ts';
import { actorOf, worldOf } from './support.ts';

const fixtures = fileURLToPath(new URL('./fixtures', import.meta.url));
const world = worldOf({});
let types: MachineTypes;
beforeAll(async () => {
  types = await loadTypes(join(fixtures, 'typed.ts#typed'));
});

/** Returns the samples derived from an event's TypeScript type. */
const samplesFor = (event: string): readonly unknown[] => {
  const shape = types.events.get(event);
  const samples = shape && samplesOfType(shape);
  return samples ? [samples.plain, ...samples.named, ...samples.others] : [];
};

/** The innermost value of the recursive type. */
const FOLDER = { name: 'Ada', parent: null, folders: [] };

describe('values of a TypeScript type', () => {
  it.each<[string, unknown[]]>([
    [
      'literals',
      [
        { dir: 'up', size: 1, on: true },
        { dir: 'down', size: 2, on: true },
        { dir: 'down', size: 1, on: false },
      ],
    ],
    ['optional', [{ note: 'Hello', owner: 'Ada' }, { owner: 'Ada' }, { note: 'Hello', owner: null }]],
    [
      'lists',
      [
        { list: [1], pair: ['a'], none: [], impossible: [] },
        { list: [], pair: ['a'], none: [], impossible: [] },
      ],
    ],
    [
      'records',
      [
        { by: { a: 1 }, exact: { a: true, b: true } },
        { by: { a: 1 }, exact: { a: true, b: false } },
      ],
    ],
    ['classes', [{ at: new Date('2030-01-01T00:00:00Z'), map: new Map([['a', 1]]), set: new Set([1]) }]],
    ['template', [{ key: 'item-1' }, { key: 'item-0' }]],
    ['recursive', [{ folder: { name: 'Ada', parent: FOLDER, folders: [FOLDER] } }]],
    ['either', [{ result: { ok: true, id: 1 } }, { result: { ok: false } }]],
    ['second', [{ shared: 1n }]],
    ['child.only', [{ word: 'x' }]],
    ['child', [{ child: actor('child') }]],
  ])('match the type of the event "%s"', (event, some) => {
    const values = samplesFor(event);
    expect(values).toEqual(expect.arrayContaining(some));
    const shape = types.events.get(event);
    expect(shape && values.filter((value) => !matchesType(value, shape))).toEqual([]);
  });

  it('are not generated if the type has no finite value', () => expect(samplesFor('endless')).toEqual([]));

  it('do not match with an extra field, a missing field or a wrong literal', () => {
    const shape = types.events.get('literals');
    const fit = (value: unknown) => shape && matchesType(value, shape);
    expect(fit({ dir: 'up', size: 1, on: true })).toBe(true);
    expect(fit({ dir: 'left', size: 1, on: true })).toBe(false);
    expect(fit({ dir: 'up', size: 1 })).toBe(false);
    expect(fit({ dir: 'up', size: 1, on: true, more: 1 })).toBe(false);
  });
});

describe('a machine with types', () => {
  const payloads = () => createPayloads(typed, { types });

  it('gets every literal of a type, regardless of the limit', () => {
    const tried = payloads().events('literals', world, 1);
    expect(tried).toContainEqual({ type: 'literals', dir: 'up', size: 1, on: true });
    expect(tried).toContainEqual({ type: 'literals', dir: 'down', size: 2, on: true });
  });

  it('gets its inputs, actor outputs and observable values from their types', () => {
    expect(payloads().inputs).toEqual(expect.arrayContaining(['easy', 'hard'].map((mode) => ({ mode, seed: 1 }))));
    const values = (kind: 'done' | 'next', name: string) => payloads().values(kind, actorOf(name), world, 8);
    expect(values('done', 'load')).toEqual(expect.arrayContaining(['guest', 'admin'].map((role) => ({ id: 1, role }))));
    expect(values('next', 'watch')).toEqual(['tick', 'tock']);
    expect(values('done', '0.typed.on')).toEqual([{ inPlace: true }]);
  });

  it('gets well-typed values that satisfy its guards', () => {
    const [one, two, three] = [30, 31, 32].map((age, index) => ({ id: `id-${index + 1}`, age }));
    const teams = payloads().events('team', world, 8);
    expect(teams).toEqual(
      expect.arrayContaining([[one], [one, two, three]].map((players) => ({ type: 'team', players }))),
    );
  });

  it('gets arrays of the required length with complete elements, even if the type is unknown', () => {
    interface Quiz {
      readonly questions: readonly { readonly id: string; readonly options: readonly string[] }[];
    }
    const quiz = createMachine({
      context: ({ input }) => {
        const { questions } = (input as { readonly quiz: Quiz }).quiz;
        return { ids: questions.map(({ id }) => id), options: questions.map(({ options }) => [...options]), at: 0 };
      },
      on: { NEXT: { guard: ({ context }) => context.at < context.ids.length - 1, actions: () => {} } },
    });
    const input = { kind: 'object', fields: new Map([['quiz', { shape: UNKNOWN_SHAPE, optional: false }]]) } as const;
    const { inputs } = createPayloads(quiz, { types: { events: new Map(), actors: new Map(), notes: [], input } });
    const questions = ['id-1', 'id-2'].map((id) => ({ id, options: ['a'] }));
    expect(inputs).toContainEqual({ quiz: { questions } });
  });

  it('gets only the explicit cases, if there are any', () => {
    const events = { literals: [{ dir: 'sideways' }] };
    const given = createPayloads(typed, { types, events }).events('literals', world, 8);
    expect(given).toEqual([{ type: 'literals', dir: 'sideways' }]);
  });
});

/** Writes files to a temporary folder in which `xstate` resolves. */
function folderWith(files: Readonly<Record<string, string>>): string {
  mkdirSync(join(fixtures, '.written'), { recursive: true });
  const folder = mkdtempSync(join(fixtures, '.written', 'types-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  mkdirSync(join(folder, 'src/app'), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

describe('loadTypes', () => {
  it('follows tsconfig references and paths, and tolerates type errors', async () => {
    const folder = folderWith({
      'tsconfig.json': '{ "files": [], "references": [{ "path": "./tsconfig.app.json" }] }',
      'tsconfig.app.json': `{
        // Project templates have comments and trailing commas.
        "compilerOptions": { "baseUrl": "./src", "paths": { "@/*": ["./*"] }, "strict": false, "moduleResolution": "node" },
        "include": ["src"],
      }`,
      'src/env.d.ts': "type Ambient = 'everywhere';",
      'src/app/events.ts': "export type Go = { type: 'GO'; to: 'left' | null; from: Ambient };",
      'src/machine.ts': `
        import { createMachine } from 'xstate';
        import type { Go } from '@/app/events';
        const wrong: number = 'text';
        export default createMachine({ types: { events: {} as Go }, on: { GO: {} } });`,
    });
    const { events, notes } = await loadTypes(join(folder, 'src/machine.ts'));
    expect(notes).toEqual([]);
    const go = events.get('GO');
    expect(go && samplesOfType(go)).toEqual({
      plain: { to: 'left', from: 'everywhere' },
      named: [],
      others: [{ to: null, from: 'everywhere' }],
    });
  });

  it('reads JSDoc types in JavaScript', async () => {
    const folder = folderWith({
      'machine.js': `
        import { createMachine } from 'xstate';
        export const machine = createMachine({
          types: { events: /** @type {{ type: 'GO', to: 'left' }} */ ({}) },
          on: { GO: {} },
        });`,
    });
    const { events } = await loadTypes(join(folder, 'machine.js#machine'));
    expect([...events.keys()]).toEqual(['GO']);
  });

  it('returns a note instead of throwing if the types cannot be read', async () => {
    const { events, notes } = await loadTypes(join(fixtures, 'gone.ts'));
    expect(events.size).toBe(0);
    expect(notes).toEqual([expect.stringContaining('gone.ts could not be read')]);
  });
});
