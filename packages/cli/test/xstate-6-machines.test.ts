/** @module-tag slow */

import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { entities } from '@synod/entities';
import { recordApp } from '@synod/inspector/internal';
import { replayMachine, replayTwice } from '@synod/inspector/replay';
import { synod as vitePlugins } from '@synod/inspector/vite';
import { createSynodInspector } from '@synod/inspector/xstate';
import { chartOf, defineProtocol, defineSpecification, encodeTrace, type TraceRecord } from '@synod/protocol';
import { recordingHeader } from '@synod/protocol/internal/trace';
import { coordinate } from '@synod/replicated';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { compile, compileLogic, createEngine, engineFor } from '@synod/statechart';
import { appFolder } from '@synod/test-support/app-folder';
import { synod } from '@synod/test-support/command/synod';
import * as testgen from '@synod/testgen';
import { forModel, toMachine } from '@synod/testgen/play';
import { validate } from '@synod/validator';
import { EMPTY, lastValueFrom } from 'rxjs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine, setup, spawnChild } from 'xstate';
import * as six from 'xstate6';

const WORDS = /XState 6.*npm install xstate5@npm:xstate@5/;
const REFUSAL = { code: 'MACHINE_V6', message: expect.stringMatching(WORDS) };

const CHART = {
  id: 'order',
  initial: 'cart',
  states: { cart: { on: { PAY: { target: 'paid' } } }, paid: {} },
} as const;
const five = createMachine(CHART);
const order = six.createMachine(CHART) as never;
const promise = six.createAsyncLogic({ run: async () => 1 }) as never;
const protocol = defineProtocol({ name: 'order', machine: five, messages: {} });

async function system() {
  const made = await createSystem({ node: 'n1', log: false, storage: createMemoryStorage() });
  onTestFinished(() => made.kill());
  return made;
}

async function singleton(machine: AnyStateMachine) {
  const cluster = await coordinate({ system: await system(), peers: [] });
  return cluster.singleton('order', machine);
}

/** Each public function that runs or analyses a machine. */
const FUNCTIONS: Record<string, (machine: AnyStateMachine) => unknown> = {
  compile,
  compileLogic,
  createEngine,
  engineFor,
  defineProtocol: (machine) => defineProtocol({ name: 'order', machine, messages: {} }),
  memberMachine: (memberMachine) => defineProtocol({ name: 'order', machine: five, memberMachine, messages: {} }),
  defineSpecification: (machine) => defineSpecification({ name: 'order', roles: { protocol }, charts: { machine } }),
  spawn: async (machine) => (await system()).spawn('order', machine),
  'spawn with persist': async (machine) => (await system()).spawn('order', machine, { persist: true }),
  entities: async (machine) => entities({ system: await system(), name: 'order', machine }),
  singleton,
  checkMachine: testgen.checkMachine,
  searchMachine: testgen.searchMachine,
  deploy: (machine) => testgen.searchMachine(five, { deploy: [{ address: 'order@a', machine }] }),
  checkRun: (machine) => testgen.checkRun(machine, { steps: [] } as never),
  'checkUpgrade from it': (machine) => testgen.checkUpgrade(machine, five),
  'checkUpgrade to it': (machine) => testgen.checkUpgrade(five, machine),
  createPayloads: testgen.createPayloads,
  createSubject: testgen.createSubject,
  explore: testgen.explore,
  generateTests: testgen.generateTests,
  generateTestsAsync: testgen.generateTestsAsync,
  loadTypes: (machine) => testgen.loadTypes('./order.ts', machine),
  machineAdapter: testgen.machineAdapter,
  mutationScore: testgen.mutationScore,
  propertyTest: testgen.propertyTest,
  forModel: (machine) => forModel(testgen.machineAdapter(five), machine),
  toMachine,
  validate: (machine) => lastValueFrom(EMPTY.pipe(validate({ ...protocol, machine }))),
  replayMachine,
  replayTwice: (machine) => replayTwice((each) => replayMachine(each), [machine, machine]),
};

const LOGIC: Record<string, AnyStateMachine> = {
  'a machine': order,
  'a promise': promise,
  'an invoked machine': createMachine({ initial: 'a', states: { a: {}, b: { invoke: { src: order } } } }),
  'a provided promise': setup({ actors: { promise } }).createMachine({}),
  'a spawned grandchild': createMachine({
    invoke: { src: createMachine({ on: { GO: { actions: spawnChild(order) } } }) },
  }),
};

describe.each(Object.entries(FUNCTIONS))('%s', (_, call) => {
  it('refuses logic of XState 6, also as a child', async () => {
    for (const [name, logic] of Object.entries(LOGIC))
      await expect((async () => call(logic))(), name).rejects.toMatchObject(REFUSAL);
  });
});

it('chartOf refuses a machine of XState 6, and toMachine also its actor and its config', () => {
  const config = { initial: 'a', states: { a: { on: { GO: () => ({ target: 'b' }) } }, b: {} } };
  for (const call of [() => chartOf(order), () => toMachine(six.createActor(order)), () => toMachine(config)])
    expect(call).toThrow(expect.objectContaining(REFUSAL));
});

it('a child that only a function names is refused when it is spawned', async () => {
  const machine = createMachine({ context: {}, entry: assign(({ spawn }) => ({ child: spawn(promise) })) });
  const spawned = (await system()).spawn('order', machine);
  await expect(spawned).rejects.toThrow(WORDS);
  await expect(testgen.checkMachine(machine)).rejects.toThrow(WORDS);
});

describe('an inspector', () => {
  it('notes an actor of XState 6 once, and records the others', () => {
    const records: TraceRecord[] = [];
    const inspect = recordApp('app', (record) => records.push(record));
    records.length = 0;
    const actor = six.createActor<six.AnyActorLogic>(order, { inspect: inspect as never }).start();
    actor.send({ type: 'PAY' });
    expect(actor.getSnapshot().value).toBe('paid');
    expect(records).toMatchObject([{ type: 'note', code: 'MACHINE_V6', text: REFUSAL.message }]);
    createActor(five, { inspect }).start();
    expect(records.map(({ type }) => type)).toContain('spawn');
  });

  it('warns once in the console, and does not disturb the app', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const { startInspector } = await import('@synod/inspector');
    const server = await startInspector({ port: 0 });
    onTestFinished(() => server.stop());
    const inspect = createSynodInspector({ url: server.appUrl, acceptEvents: true });
    const actor = six.createActor<six.AnyActorLogic>(order, { inspect: inspect as never }).start();
    actor.send({ type: 'PAY' });
    await inspect.stop();
    expect(actor.getSnapshot().value).toBe('paid');
    expect(warn.mock.calls).toEqual([[expect.stringMatching(`^MACHINE_V6: .*${WORDS.source}`)]]);
  });

  it.each([
    ['xstate6', true],
    ['xstate', false],
  ])('with inspectAll, serving %s warns in the terminal and the page: %s', (name, warns) => {
    const plugin = vitePlugins({ inspectAll: true }).find((each) => each.name === 'synod:inspect-all');
    const dist = dirname(createRequire(import.meta.url).resolve(name));
    const warn = vi.fn();
    const served = readdirSync(dist)
      .filter((file) => file.endsWith('.development.esm.js'))
      .map((file) => Object(plugin).transform.call({ warn }, readFileSync(join(dist, file), 'utf8'), join(dist, file)));
    expect(warn.mock.calls).toEqual(warns ? [[REFUSAL.message]] : []);
    expect(served.some((each) => each?.code.includes('console.warn("MACHINE_V6: '))).toBe(warns);
  });
});

describe('the commands', { tags: 'exhaustive' }, () => {
  const MACHINE = `import { createActor, createMachine } from 'xstate6';
const chart = ${JSON.stringify(CHART)} as const;`;
  const app = () =>
    appFolder({
      'src/order.ts': `${MACHINE}\nexport const order = createMachine({ ...chart });`,
      'factory.ts': `${MACHINE}\nexport const createOrder = () => createMachine(chart);`,
      'actor.ts': `${MACHINE}\nexport const actor = createActor(createMachine(chart));`,
      'parent.ts': `import { createMachine } from 'xstate';
import { order } from './src/order.ts';
export const parent = createMachine({ invoke: { src: order as never } });`,
      'kind.ts': "import { order } from './src/order.ts';\nexport const kind = { name: 'order', machine: order };",
      'specification.ts': `import { defineProtocol, defineSpecification } from '@synod/protocol';
import { order } from './src/order.ts';
const roles = { order: defineProtocol({ name: 'order', machine: order, messages: {} }) };
export const specification = defineSpecification({ name: 'order', roles });`,
      'trace.jsonl': `${encodeTrace(recordingHeader())}\n`,
      'map.json': '{ "lines": [{ "when": { "msg": "pay" }, "event": "PAY" }] }',
    });

  it.each([
    ...['check', 'sim', 'generate', 'property', 'mutate'].flatMap((command) =>
      ['src/order.ts', 'specification.ts'].map((file) => `${command} ./${file}`),
    ),
    ...['src/order.ts#order', 'factory.ts', 'actor.ts', 'parent.ts', ''].map((file) => `check ./${file}`),
    'mutants ./specification.ts',
    'inspect ./specification.ts',
    'inspect ./src/order.ts',
    'inspect ./src/order.ts --export svg',
    'validate ./trace.jsonl --machine ./src/order.ts',
    'validate ./trace.jsonl --machine ./parent.ts#parent',
    'validate ./trace.jsonl --machine ./specification.ts',
    'validate ./trace.jsonl --machine ./src/order.ts --map ./map.json',
    'entities migrate ./kind.ts --data ./data',
  ])('synod %s refuses a machine of XState 6', async (line) => {
    const folder = app();
    const { code, err } = await synod(...line.split(' ').map((word) => word.replace(/^\.\//, `${folder}/`)));
    expect(err).toMatch(new RegExp(`^error MACHINE_V6: .*${WORDS.source}`));
    expect(code).toBe(2);
  });

  it('synod worker refuses it before it connects', async () => {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const url = `nats://127.0.0.1:${Object(server.address()).port}`;
    const { err } = await synod('worker', url, join(app(), 'specification.ts'));
    expect(err).toMatch(new RegExp(`^error MACHINE_V6: .*${WORDS.source}`));
  });

  it('synod check lists it as unchecked in a folder', async () => {
    const { code, out } = await synod('check', join(app(), 'src'));
    expect(out).toMatch(WORDS);
    expect(code).toBe(3);
  });

  it('synod replay refuses a machine that has moved to XState 6', async () => {
    const folder = app();
    const file = join(folder, 'five.ts');
    const run = join(folder, 'run.json');
    const properties = "[{ name: 'unpaid', kind: 'always', holds: ({ value }) => value !== 'paid' }]";
    const machine = `${MACHINE.replace('xstate6', 'xstate')}\nexport const order = createMachine(chart);`;
    writeFileSync(file, `${machine}\nexport const properties = ${properties};`);
    expect(await synod('check', file, '--save', run)).toMatchObject({ code: 1 });
    const replayed = await synod('replay', run, '--module', join(folder, 'src/order.ts'));
    expect(replayed).toMatchObject({ code: 2, err: expect.stringMatching(`^error MACHINE_V6: .*${WORDS.source}`) });
  });

  it('loadMachine and loadTypes refuse its module', async () => {
    const file = join(app(), 'src/order.ts');
    await expect(testgen.loadMachine(file)).rejects.toMatchObject(REFUSAL);
    await expect(testgen.loadTypes(file)).rejects.toMatchObject(REFUSAL);
  });
});
