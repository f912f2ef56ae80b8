/** @module-tag exhaustive */

import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { MAIN, startCommandWith } from '@synod/test-support/command/synod';
import { few } from '@synod/test-support/few';
import { describe, expect, it } from 'vitest';

const moduleOf = (config: string, rest = '') =>
  `import { assign, createMachine, fromPromise } from 'xstate';\nexport const app = createMachine(${config});\n${rest}`;
const THROWS = moduleOf(`{ id: 'job', entry: function greet() {},
  on: { GO: { actions: assign(({ context }) => context.missing['100%']) } } }`);
const UNREACHED = moduleOf(`{ id: 'door', initial: 'a', states: { a: { on: { GO: 'b' } }, b: {},
  lost: {} } }`);
const closed = (target: string) =>
  moduleOf(`{ id: 'door', initial: 'a', context: { isOpen: false }, states: { b: {}, a: { on: { GO: 'b',
  TRY: { guard: ({ context }) => context.isOpen, target: '${target}' } } }, ${target === 'b' ? '' : 'c: {}'} } }`);
const CRASHES = moduleOf(`{ context: { link: null }, on: { OPEN: { actions: assign({ link: {} }) },
  CLOSE: { actions: ({ context }) => context.link.close() } } }`);
const LAST_TRY =
  moduleOf(`{ initial: 'a', context: { tries: 0 }, states: { a: { on: { FAIL: 'b' } }, b: { on: { RETRY: {
  guard: ({ context }) => context.tries < 3, target: 'a', actions: assign({ tries: ({ context }) => context.tries + 1 }) } } },
  } }`);
const TWICE = moduleOf(
  `{ on: { GO: {} }, invoke: [{ src: door() }, { src: door() }] }`,
  `function door() { return createMachine({ id: 'door', initial: 'a', states: { a: {}, lost: {} } }); }`,
);

function run(folder: string, args: readonly string[], env = {}) {
  const prelude = `data:text/javascript,Object.assign(process.env,${JSON.stringify(env)})`;
  return startCommandWith(process.execPath, ['--import', prelude, MAIN, ...args], undefined, folder).ended;
}

describe.each(few(['a.mjs', '.']))('synod check %s', (target) => {
  const check = (text: string, ...flags: string[]) => run(appFolder({ 'a.mjs': text }), ['check', target, ...flags]);

  it('prints the finding first and once, and then counts the assumptions', async () => {
    const { out } = await check(THROWS);
    expect(out).toMatch(/^(a.mjs#app\n)?✗ "No errors are thrown" is violated/);
    expect(out.match(/100%/g)).toHaveLength(1);
    expect(out).toMatch(/\nThe verdict rests on 3 assumptions, which --assumptions lists.\n(?! |✓)/);
    expect((await check(THROWS, '--assumptions')).out).toMatch(/not run: greet at a.mjs:2.\n {10}Guards/);
  });

  it('says what it has reached, and fails on the rest if the module is strict', async () => {
    const { code, out } = await check(`${UNREACHED}export const check = { strict: true };`);
    expect(out).toContain(
      'Warning: No run can reach the state door.lost: no path of the chart leads there.\n  at a.mjs:3\n',
    );
    expect(out).toContain("accept: ['unreached:door.lost']\n✗ The strict check fails on 1 unreached state.");
    expect(out).toMatch(/reached 2 of 3 states and 1 of 1 transition/i);
    expect(code).toBe(1);
  });

  it.each([
    [THROWS, [], 1, /^a.mjs:3: error: "No errors are thrown" is violated .*$/],
    [UNREACHED, [], 0, /^a.mjs:3: warning: No run can reach the state door.lost: no path of the chart leads there.$/],
    [
      UNREACHED,
      ['--strict'],
      1,
      /^a.mjs:3: error: No run can reach the state door.lost: no path of the chart leads there.$/,
    ],
    [closed('b'), ['--strict'], 1, /^a.mjs:3: error: The search did not pass the guard of "a → b on TRY.*".$/],
    [
      closed('c'),
      [],
      0,
      /^a.mjs:3: warning: The search did not pass the guard of "a → c .*". Not reached behind it: door.c.$/,
    ],
    [closed('c'), ['--max-events', '1'], 0, /^$/],
    [LAST_TRY, ['--strict'], 1, /^a.mjs:\d: error: Nothing leaves the state b .*$/],
    [
      LAST_TRY.replace('\n  } }', '\n  lost: {} } }'),
      ['--strict'],
      1,
      /^a.mjs:\d: error: Nothing leaves the state b .*\na.mjs:4: error: No run can reach .*$/,
    ],
    [TWICE, [], 0, /^a.mjs:3: warning: No run can reach the state door.lost: no path of the chart leads there.$/],
    [CRASHES, [], 1, /^a.mjs:3: error: The action .* context.link, .*$/],
    [moduleOf('{}'), [], 3, /^a.mjs:2: error: No verdict: No step was possible.*$/],
  ])('prints only the findings with --lines: case %#', async (text, flags, status, line) => {
    const { code, out, err } = await check(text, '--lines', ...flags);
    expect(out.trimEnd()).toMatch(line);
    expect(err).toContain('Verdict: ');
    expect(code).toBe(status);
  });

  it('gives no tick to a rule that a defect breaks, and lists a closed guard once', async () => {
    const { out } = await check(CRASHES);
    expect(out).not.toContain('✓ No errors');
    expect(out).toMatch(/✗ The action .* would throw.*Verdict: violated/s);
    expect((await check(closed('c'))).out).not.toMatch(/not (reached|taken):/);
  });

  it('calls a sample of the runs passed, unless --complete demands all', async () => {
    const folder = appFolder({
      'a.mjs': UNREACHED.replace("GO: 'b'", "GO: [{ guard: () => Math.random() < 0.5, target: 'lost' }, 'b']"),
      'b.mjs': UNREACHED,
    });
    const { code, out } = await run(folder, ['check', target]);
    expect(out).toMatch(/reached 3 of 3 states and 2 of 2 transitions.*\nVerdict: passed/is);
    // The folder has a second machine, with an unreached state.
    expect(out).toContain(`\nVerdict: passed${target === '.' ? ', but 1 warning needs a look' : ''} (`);
    expect(code).toBe(0);
    expect(await run(folder, ['check', target, '--complete'])).toMatchObject({ code: 3 });
  });

  it('keeps the names and messages of the user, and has titles for the ids of XState', async () => {
    const message = 'Cart#items[0] of (machine) is missing in 2.csv.gz';
    const { out } = await check(
      moduleOf(`{ initial: 'in review', states: { 'in review': { invoke: { src: fromPromise(async () => 1),
        onDone: { actions: assign(() => { throw new Error('${message}'); }) } } } } }`),
      '--lines',
    );
    const event = '"the actor of in review done"';
    expect(out).toContain(`of the transition ${event} of in review threw on ${event} in in review: ${message};`);
  });

  it('writes ten annotations of a severity, and counts the others', async () => {
    const states = Array.from({ length: 14 }, (_, at) => `old${at}: { type: 'final' }`).join();
    const folder = appFolder({
      'a.mjs': moduleOf(`{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: { type: 'final' }, ${states} } }`),
    });
    const { out } = await run(folder, ['check', target], { GITHUB_ACTIONS: 'true' });
    expect(out.match(/^::warning /gm)).toHaveLength(10);
    expect(out).toMatch(/^::notice title=Synod::4 more findings /m);
  });

  it('annotates a workflow with paths from its workspace, and keeps JSON valid', async () => {
    const root = appFolder({ 'my,app/a.mjs': THROWS });
    const env = { GITHUB_ACTIONS: 'true', GITHUB_WORKSPACE: root };
    const annotations = [expect.stringMatching(/^::error file=my%2Capp\/a.mjs,line=3,title=Synod::.*100%25.*%0A.*GO/)];
    expect((await run(join(root, 'my,app'), ['check', target], env)).out.match(/^::.*/gm)).toEqual(annotations);
    const { out, err } = await run(join(root, 'my,app'), ['check', target, '--json'], env);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'violated' });
    expect(err.match(/^::.*/gm)).toEqual(annotations);
  });
});

it('shows control characters and workflow commands as text, in names, values, errors and paths', async () => {
  const text = '::notice::\x1b[31m\r\nFORGED ##[error]';
  const file = 'a\x1b[31m\nFORGED.mjs';
  const folder = appFolder({
    'broken.mjs': moduleOf('{}', `throw new Error(${JSON.stringify(text)});`),
    [file]: `const text = ${JSON.stringify(text)}; console.log(text);${moduleOf(
      `{ id: text, context: { line: '' }, initial: 'a', states: { a: {}, [text]: {} }, on: {
        [text]: { actions: [text, assign({ line: text })] }, FAIL: { actions: assign(() => { throw new Error(text); }) } } }`,
      `export const properties = [{ name: text, about: text, kind: 'always', holds: (s) => s.context.line === '' }];`,
    )}`,
  });
  for (const args of [
    ['check', file, '--assumptions', '--save', `${file}.json`],
    ['replay', `${file}.json`],
    ['check', file, '--json'],
    ['check', '.'],
    ['check', '.', '--lines'],
    ['check', 'broken.mjs'],
    ['sim', file, '--seed', '1'],
    ['property', file, '--seed', '1'],
    ['generate', file, '--out', `${file}.test.mjs`],
  ]) {
    const { code, out, err } = await run(folder, args, { GITHUB_ACTIONS: 'true' });
    const printed = `${out}\n${err}`;
    expect(code === 2, printed).toBe(args.includes('broken.mjs'));
    expect(printed).toContain('FORGED');
    expect(printed).not.toMatch(/(?!\n)\p{Cc}|^\s*(FORGED|::notice)|##\[/mu);
  }
});

it('prints no remark on the inferred output of an actor without an id', async () => {
  const text = moduleOf(`{ context: {}, invoke: { src: fromPromise(async () => {}), onError: {},
    onDone: { actions: assign({ id: ({ event }) => event.output.id }) } } }`);
  expect((await run(appFolder({ 'a.mjs': text }), ['check', 'a.mjs'])).err).not.toContain('were inferred');
});
