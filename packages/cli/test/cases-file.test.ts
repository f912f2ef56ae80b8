/** @module-tag exhaustive */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { recordApp } from '@synod/inspector/internal';
import { encodeRecording } from '@synod/protocol';
import { recordingHeader } from '@synod/protocol/internal/trace';
import { createSystem } from '@synod/runtime';
import { appFolder } from '@synod/test-support/app-folder';
import { MAIN, startCommandWith } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, createActor, waitFor } from 'xstate';

const ORDER = `import { assign, fromPromise, setup } from 'xstate';
enum Speed { Slow = 'slow', Fast = 'fast' }
type Sku = string & { readonly brand: 'sku' };
const note = setup({ types: { events: {} as { type: 'NOTE'; size: number } } }).createMachine({
  id: 'note', initial: 'a', states: { a: { on: { NOTE: { guard: ({ event }) => event.size > 2, target: 'b' } } }, b: {} },
});
export const order = setup({
  types: {
    input: {} as { limit: number },
    context: {} as { limit: number; skus: Sku[] },
    events: {} as
      | { type: 'ADD'; sku: Sku; speed: Speed }
      | { type: 'REMOVE'; sku: Sku }
      | { type: 'PAY'; amount: number }
      | { type: 'CANCEL' },
  },
  actors: { note, charge: fromPromise(async () => (await (await fetch('/pay')).json()) as { isPaid: boolean }) },
}).createMachine({
  id: 'order',
  context: ({ input }) => ({ limit: input.limit, skus: [] }),
  invoke: { src: 'note' },
  initial: 'open',
  states: {
    open: {
      on: {
        ADD: {
          guard: ({ context, event }) => context.skus.length < 2 && event.speed === Speed.Fast,
          actions: assign({ skus: ({ context, event }) => [...context.skus, event.sku] }),
        },
        REMOVE: {
          guard: ({ context, event }) => context.skus.includes(event.sku),
          actions: assign({ skus: ({ context, event }) => context.skus.filter((each) => each !== event.sku) }),
        },
        PAY: { guard: ({ event }) => event.amount > 100, target: 'paying' },
        CANCEL: 'closed',
      },
    },
    paying: {
      invoke: { src: 'charge', onDone: [{ guard: ({ event }) => event.output.isPaid, target: 'closed' }, 'open'], onError: 'open' },
    },
    closed: { type: 'final' },
  },
});
`;

const moduleOf = (config: string, name = 'page') =>
  `import { assign, createMachine, fromPromise } from 'xstate';\nexport const ${name} = createMachine(${config});\n`;

/** SHOW throws before INIT. */
const PAGE = moduleOf(`{ id: 'page', context: {}, on: {
  INIT: { actions: assign({ user: ({ event }) => event.user }) },
  SHOW: { actions: assign({ title: ({ context }) => context.user.name }) } } }`);
const PAGE_CASES = `export const cases = { firstEvents: ['INIT'], events: { INIT: [{ user: { name: 'Ada', password: 'hunter22' } }] } };`;

/** Only an empty list makes PICK throw. */
const DOUBTFUL = `import { assign, setup } from 'xstate';
export const list = setup({ types: { context: {} as { name: string }, events: {} as { type: 'PICK'; items: { name: string }[] } } })
  .createMachine({ id: 'list', context: { name: '' }, on: { PICK: { actions: assign({ name: ({ event }) => event.items[0].name }) } } });
`;

/** No sample opens the guard of TRY, and KNOCK counts outside the context. */
const SAFE = `import { setup } from 'xstate';
let knocks = 0;
const hashOf = (text: string) => [...text].reduce((sum, each) => (sum * 31 + each.charCodeAt(0)) % 1000003, 7);
export const safe = setup({ types: { events: {} as { type: 'TRY'; code: string } | { type: 'KNOCK'; force: number } } })
  .createMachine({ id: 'safe', initial: 'shut', states: {
    shut: { on: { TRY: { guard: ({ event }) => hashOf(event.code) === 424242, target: 'a' },
      KNOCK: [{ guard: () => knocks > 2 }, { actions: () => knocks++ }] } },
    a: { on: { KNOCK: { guard: ({ event }) => event.force > 1, target: 'b' } } }, b: {} } });
`;

function project(files: Record<string, string>) {
  const folder = appFolder({ 'package.json': '{ "type": "module" }', ...files });
  const synod = async (...args: string[]) => {
    const { code, out, err } = await startCommandWith(process.execPath, [MAIN, ...args], undefined, folder).ended;
    return { code, out, text: out + err };
  };
  const path = (name: string) => join(folder, name);
  return { synod, path, read: (name: string) => readFileSync(path(name), 'utf8') };
}

function typeErrorsIn(tsconfig: string): string {
  const paths = { '@synod/testgen': [fileURLToPath(new URL('../../testgen/dist/index.d.ts', import.meta.url))] };
  const strict = { strict: true, exactOptionalPropertyTypes: true, checkJs: true, noEmit: true, skipLibCheck: true };
  writeFileSync(tsconfig, JSON.stringify({ compilerOptions: { ...strict, module: 'nodenext', types: [], paths } }));
  const tsc = fileURLToPath(new URL('../../../node_modules/.bin/tsc', import.meta.url));
  return spawnSync(tsc, ['-p', tsconfig], { encoding: 'utf8' }).stdout;
}

describe('synod check --write-cases', () => {
  it('writes a typed file that leaves the result as it is, and never overwrites it', async () => {
    const { synod, path, read } = project({ 'order.ts': ORDER });
    const resultOf = async () => {
      const { verdict, reached, notes } = JSON.parse((await synod('check', 'order.ts', '--json')).out);
      return { verdict, reached, notes };
    };
    const before = await resultOf();
    expect((await synod('check', 'order.ts', '--write-cases')).text).toContain('Wrote order.synod-cases.ts');
    const text = read('order.synod-cases.ts');
    expect(text).toMatch(/^ {4}PAY: \[\n( {6}\{ amount: -?\d+ \},\n){2,}/m);
    expect(text).toMatch(/^ {4}\/\/ .*depend on the state:\n {4}\/\/ REMOVE: /m);
    expect(text).toMatch(/^ {2}\/\/ firstEvents: \[\],\n {2}inputs: .*^ {4}NOTE: .*^ {4}charge: \{\n {6}done: /ms);
    expect(text).not.toContain('CANCEL');
    expect(await resultOf()).toEqual({ ...before, notes: ['The cases come from order.synod-cases.ts.'] });

    const edits = { amount: text.replace(/amount: \d+/, "amount: '1'"), type: text.replace('PAY:', 'PAID:') };
    for (const [name, edited] of Object.entries(edits)) writeFileSync(path(`${name}.ts`), edited);
    writeFileSync(path('input.ts'), text.replace(/limit: \d+/, 'limit: true'));
    writeFileSync(path('first.ts'), text.replace('// firstEvents: []', "firstEvents: ['INIT']"));
    writeFileSync(path('uncommented.ts'), text.replaceAll(/^( +)\/\/ (?!.*:$)/gm, '$1'));
    const files = typeErrorsIn(path('tsconfig.json')).match(/^\S+?(?=\.ts\()/gm) ?? [];
    expect(files.map((each) => each.split('/').at(-1))).toEqual(['amount', 'first', 'input', 'type']);

    expect(await synod('check', 'order.ts', '--write-cases')).toMatchObject({
      code: 2,
      text: expect.stringMatching(/CASES_EXIST/),
    });
    expect(read('order.synod-cases.ts')).toBe(text);
  });

  it('is named once by a report with a doubtful value, which becomes a draft', async () => {
    const { synod, read } = project({ 'list.ts': DOUBTFUL });
    expect((await synod('check', 'list.ts')).out.match(/synod check list.ts --write-cases/g)).toHaveLength(1);
    await synod('check', 'list.ts', '--write-cases');
    expect(read('list.synod-cases.ts')).toMatch(/drafts.*may never produce it:\n {4}PICK: .*const cases/s);
    const { code, out } = await synod('check', 'list.ts');
    expect(out).toContain('Give the values that your app produces in the export "cases" of list.synod-cases.ts.');
    expect([code, out.includes('--write-cases')]).toEqual([3, false]);
  });

  it('puts first what blocks the search, as typed code that changes no verdict', async () => {
    const { synod, path, read } = project({ 'safe.ts': SAFE });
    const resultOf = async (...args: string[]) => JSON.parse((await synod('check', 'safe.ts', '--json', ...args)).out);
    const { verdict, gaps, states } = await resultOf('--write-cases');
    expect(verdict).toBe('unknown');
    expect(await resultOf()).toMatchObject({ verdict, gaps, states });
    const [drafts = '', samples] = read('safe.synod-cases.ts').split('export const cases');
    expect(drafts).toMatch(/^ {4}\/\/ No value makes .*\n {4}TRY: \[/m);
    expect(drafts).toMatch(/^ {4}\/\/ The machine reads and changes .*\n {4}'variable:knocks',/m);
    expect([drafts.includes('KNOCK: '), samples?.includes('KNOCK: ')]).toEqual([false, true]);
    expect(typeErrorsIn(path('tsconfig.json'))).toBe('');

    const [, entry = ''] = /assume: (\[.*\])$/m.exec((await synod('check', 'safe.ts')).out) ?? [];
    writeFileSync(path('cases.json'), `{ "assume": ${entry.replaceAll("'", '"').replace('[', '["clock", ')} }`);
    const { code, out } = await synod('check', 'safe.ts', '--cases', 'cases.json', '--assumptions');
    expect(out).toMatch(/Warning: 'clock' in "assume" accepts no gap.*Gaps that the cases accept.*Verdict: /s);
    expect(out).toContain('\nVerdict: no rule is broken, but 3 warnings need a look (');
    expect(code).toBe(0);
  });

  it('gives each machine of a JavaScript module its own file', async () => {
    const door = (name: string) => `export const ${name} = createMachine({ initial: 'a', states: {
      a: { on: { ${name}: { guard: ({ event }) => event.code === 7, target: 'b' } } }, b: {} } });\n`;
    const { synod, path, read } = project({
      'doors.js': `import { createMachine } from 'xstate';\n${door('front')}${door('back')}`,
    });
    await synod('check', 'doors.js#front', '--write-cases');
    expect(read('doors.front.synod-cases.js')).toContain("MachineCases<typeof import('./doors.js').front>");
    expect(typeErrorsIn(path('tsconfig.json'))).toBe('');
    const { files, machines } = JSON.parse((await synod('check', '.', '--json')).out);
    expect([files, ...machines.map(({ notes }: { notes: string[] }) => notes.length)]).toEqual([1, 1, 0]);
  });
});

describe('a file of cases beside a machine', () => {
  const files = { 'page.mjs': PAGE, 'page.synod-cases.mjs': PAGE_CASES };

  it.each(['check', 'sim', 'property', 'generate', 'mutate'])('is used by synod %s', async (command) => {
    const { code, text } = await project(files).synod(command, 'page.mjs');
    expect(text).toContain('The cases come from page.synod-cases.mjs.');
    expect(code, text).toBe(0);
  });

  it('keeps its credentials out of saved runs and written tests', async () => {
    const rule = `export const properties = [{ name: 'Untitled', kind: 'always', holds: (s) => !s.context.title }];`;
    const { synod, read } = project({ ...files, 'page.mjs': PAGE + rule });
    await synod('check', 'page.mjs', '--save', 'run.json');
    expect((await synod('replay', 'run.json')).text).toContain('"Untitled" is violated after 2 steps');
    await synod('replay', 'run.json', '--as-test', 'run.test.mjs');
    await synod('generate', 'page.mjs', '--out', 'page.test.mjs');
    for (const name of ['run.json', 'run.test.mjs', 'page.test.mjs']) expect(read(name)).not.toContain('hunter22');
    for (const name of ['run.test.mjs', 'page.test.mjs']) expect(read(name)).toContain('./page.synod-cases.mjs');
  });

  describe('that exports no cases', () => {
    const other = 'export const pageCases = {};';
    const door = {
      'door.mjs': moduleOf(`{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: {} } }`),
      'door.synod-cases.mjs': other,
    };

    it.each(['check door.mjs', 'property door.mjs', 'generate door.mjs'])('is refused by synod %s', async (command) => {
      const { code, text } = await project(door).synod(...command.split(' '));
      expect(text).toContain('door.synod-cases.mjs exports no "cases", "properties" or "check"');
      expect(code, text).toBe(2);
    });

    it.each(['check', 'property'])('gives its rules to synod %s', async (command) => {
      const rule = `{ name: 'Shut', kind: 'always', holds: (s) => !s.matches('b') }`;
      for (const exported of [`properties = [${rule}]`, `check = { properties: [${rule}] }`]) {
        const { synod } = project({ ...door, 'door.synod-cases.mjs': `export const ${exported};` });
        expect(await synod(command, 'door.mjs', '--save', 'run.json')).toMatchObject({ code: 1 });
        expect((await synod('replay', 'run.json', '--as-test')).text).toContain('door.synod-cases.mjs');
      }
    });

    it('is not replaced by --write-cases', async () => {
      const { synod, read } = project(door);
      const { code, text } = await synod('check', 'door.mjs', '--write-cases');
      expect(text).toMatch(/exports no "cases"/);
      expect(code).toBe(2);
      expect(read('door.synod-cases.mjs')).toBe(other);
    });
  });

  it('gives way to --cases and to the export', async () => {
    const { synod, path } = project({
      'page.mjs': PAGE,
      'page.synod-cases.mjs': 'export const cases = { events: { NONE: [] } };',
      'own.mjs': PAGE + PAGE_CASES,
      'own.synod-cases.mjs': 'export const cases = { events: { NONE: [] } };',
      'cases.json': '{ "firstEvents": ["INIT"], "events": { "INIT": [{ "user": {} }] } }',
    });
    expect((await synod('check', 'page.mjs', '--cases', 'cases.json')).code).toBe(0);
    expect(await synod('check', 'own.mjs')).toMatchObject({
      code: 0,
      text: expect.stringMatching(/own.synod-cases.mjs is not used/),
    });
    expect(await synod('check', 'own.mjs', '--write-cases')).toMatchObject({
      code: 2,
      text: expect.stringMatching(/CASES_EXIST/),
    });
    expect(existsSync(path('own.synod-cases.ts'))).toBe(false);
  });
});

describe('synod check --write-cases --from', () => {
  const NAME = "'; throw 1 // */ `\n\u2028";
  const LOGIN = moduleOf(
    `{ id: 'login', context: ({ input }) => ({ site: input.site }), initial: 'out', states: {
    out: { on: { LOGIN: { guard: ({ event }) => event.cvv > 0 && event.password.length > 3, target: 'asking' } } },
    asking: { invoke: { id: 'ask', input: ({ event }) => event.name, onDone: 'in', onError: 'out',
      src: fromPromise(async ({ input }) => { if (input === 'Bob') throw new Error('No Bob'); return { since: new Date(5), token: 'abcdefgh' }; }) } },
    in: {} } }`,
    'login',
  );
  const events = ['Bob', 'Bob', NAME].map((name) => ({ type: 'LOGIN', name, password: 'hunter22', cvv: 987 }));
  const input = { site: 'https://ann:hunter22@example.com/' };

  async function savedPage(machine: AnyStateMachine): Promise<string> {
    const lines = ['{}'];
    // A live page stores each record after its time on the shared axis.
    const inspect = recordApp('app', (record) => lines.push(`${lines.length}.000\t${JSON.stringify(record)}`));
    const actor = createActor(machine, { input, inspect }).start();
    for (const event of events) {
      actor.send(event);
      await waitFor(actor, ({ value }) => value !== 'asking');
    }
    await expect.poll(() => lines.join()).toContain('xstate.done.actor.ask');
    return `<script type="text/plain" id="synod-run">${gzipSync(lines.join('\n')).toString('base64')}</script>`;
  }

  async function trace(machine: AnyStateMachine): Promise<string> {
    const system = await createSystem({ node: 'a', log: false });
    const lines = [JSON.stringify(recordingHeader())];
    system.trace$.subscribe((record) => lines.push(encodeRecording(record)));
    const actor = await system.spawn('login', machine, { input });
    for (const [at, event] of events.entries()) {
      actor.send(event);
      await expect.poll(() => lines.filter((line) => /"receive".*xstate\.\w+\.actor/.test(line)).length).toBe(at + 1);
    }
    await system.shutdown();
    return lines.join('\n');
  }

  it.each(Object.entries({ savedPage, trace }))(
    'takes distinct values without secrets from a %s',
    async (_, record) => {
      const { synod, path, read } = project({ 'login.mjs': LOGIN, 'page.mjs': PAGE });
      const load = (name: string) => import(/* @vite-ignore */ pathToFileURL(path(name)).href);
      writeFileSync(path('run'), await record((await load('login.mjs')).login));
      const { code, text } = await synod('check', 'login.mjs', '--write-cases', '--from', 'run');
      expect(code, text).toBe(0);
      expect(read('login.synod-cases.mjs')).not.toMatch(/hunter22|987|abcdefgh|\(secret\)/);
      expect(read('login.synod-cases.mjs')).toContain('Look for secrets and personal data before you commit');
      const hidden = { password: expect.any(String), cvv: expect.any(Number) };
      expect((await load('login.synod-cases.mjs')).cases).toEqual({
        inputs: [{ site: 'https://ann:stand-in-text@example.com/' }],
        events: { LOGIN: ['Bob', NAME].map((name) => ({ name, ...hidden })) },
        actors: { ask: { fail: [new Error('No Bob')], done: [{ since: new Date(5), token: expect.any(String) }] } },
      });
      const other = await synod('check', 'page.mjs', '--write-cases', '--from', 'run');
      expect(other).toMatchObject({ code: 2, text: expect.stringMatching(/RECORDING_UNFIT/) });
      expect(existsSync(path('page.synod-cases.mjs'))).toBe(false);
    },
  );

  it('refuses a file without a run, and --from alone', async () => {
    const { synod } = project({ 'page.mjs': PAGE });
    expect((await synod('check', 'page.mjs', '--write-cases', '--from', 'page.mjs')).text).toContain(
      'RUN_FILE_UNKNOWN',
    );
    expect((await synod('check', 'page.mjs', '--from', 'page.mjs')).text).toContain('add --write-cases');
  });
});
