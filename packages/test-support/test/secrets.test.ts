/** @module-tag slow */

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { entities } from '@synod/entities';
import { publishTrace } from '@synod/inspector/publisher';
import { createSynodInspector } from '@synod/inspector/xstate';
import { encodeRecording, encodeTrace, type TraceRecord } from '@synod/protocol';
import { createLmdbStorage, createMemoryStorage, createSystem, type SystemOptions } from '@synod/runtime';
import { testOfRun } from '@synod/workbench/machine/copy-test';
import { checkForPage } from '@synod/workbench/machine/findings';
import { PlayedMachine } from '@synod/workbench/machine/play';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocketServer } from 'ws';
import { type AnyEventObject, assign, createActor, createMachine, fromPromise } from 'xstate';
import { emptyDirectory, synod } from '../src/command/synod.ts';
import { REDACT, ROWS } from './fixtures/secret-values.ts';

type Row = (typeof ROWS)[number];
/** Sends the rows through an outlet, and returns all that comes out. */
type Outlet = (rows: readonly Row[]) => Promise<unknown> | unknown;

const MODULE = fileURLToPath(new URL('./fixtures/secret-values.ts', import.meta.url));

const PATIENT = { timeout: 20_000 };

const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });

const sink = createMachine({
  context: { witness: '', data: {} },
  on: { '*': { actions: assign(({ event }) => ({ witness: event.witness, data: event.data })) } },
});

const thrower = createMachine({
  on: {
    '*': {
      actions: assign(({ event }) => {
        throw Object.assign(new Error(`refused ${event.witness}`), { data: event.data });
      }),
    },
  },
});

async function systemWith(options: Partial<SystemOptions> = {}) {
  const system = await createSystem({ node: 'a', log: false, storage: createMemoryStorage(), ...options });
  onTestFinished(() => system.shutdown());
  return system;
}

/** Gives each row to an entity of its own. */
async function stored(rows: readonly Row[], options: Partial<SystemOptions> = {}) {
  const system = await systemWith(options);
  const kind = await entities({ system, name: 'row', machine: sink, historyMs: 60_000, redact: REDACT });
  for (const { name, event } of rows) {
    await kind.get(name).create();
    await kind.get(name).send(event);
  }
  return { system, kind };
}

/** Returns what a publisher sends, once the last row has arrived. */
async function published(
  rows: readonly Row[],
  publish: (url: string, hasBegun: () => boolean) => unknown,
): Promise<string> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => {
    for (const client of server.clients) client.terminate();
    server.close();
  });
  await once(server, 'listening');
  let sent = '';
  server.on('connection', (socket) => {
    socket.send(JSON.stringify({ type: 'watch', on: true }));
    socket.on('message', (message) => {
      sent += message;
    });
  });
  await publish(`ws://127.0.0.1:${(server.address() as AddressInfo).port}/publish?token=x`, () =>
    sent.includes('"spawn"'),
  );
  await expect.poll(() => sent.split(rows.at(-1)?.witness ?? '').length, PATIENT).toBeGreaterThan(2);
  return sent;
}

async function traced(rows: readonly Row[], encode: (record: TraceRecord) => string): Promise<string> {
  const system = await systemWith();
  const lines: string[] = [];
  system.trace$.subscribe((record) => lines.push(encode(record)));
  const actor = await system.spawn('row', sink);
  for (const { event } of rows) actor.send(event);
  await expect.poll(() => lines.join()).toContain(rows.at(-1)?.witness);
  return lines.join('\n');
}

async function printed(...args: string[]): Promise<string> {
  const { out, err } = await synod(...args);
  return out + err;
}

const SEARCHES = {
  check: [],
  sim: ['--seeds', '1..5'],
  property: ['--seed', '1', '--length', '200', '--no-round-trip'],
};
type Search = keyof typeof SEARCHES;

const report = (command: Search, ...flags: string[]) =>
  printed(command, MODULE, ...SEARCHES[command], '--no-save', ...flags);

async function saved(command: Search): Promise<string> {
  const file = join(await emptyDirectory(), 'run.json');
  await synod(command, MODULE, ...SEARCHES[command], '--save', file);
  return file;
}

/** Clicks through the machine on its page. */
async function played(rows: readonly Row[]) {
  const page = await PlayedMachine.load(MODULE, () => {});
  const steps: { choice: string; value: string | number | undefined }[] = [];
  const views = rows.map(() => {
    const view = page.view({ steps });
    steps.push({ choice: view.choices[0]?.id ?? '', value: view.choices[0]?.samples[0]?.value });
    return view;
  });
  return { page, steps, views: [...views, page.view({ steps })] };
}

const WITH_REDACT: Readonly<Record<string, Outlet>> = {
  async "an entity's history"(rows) {
    const { kind } = await stored(rows);
    const records: unknown[] = [];
    for (const { name } of rows) for await (const record of kind.get(name).history()) records.push(record);
    return records;
  },
  async "an entity's page"(rows) {
    const { system } = await stored(rows);
    const reader = Reflect.get(system.trace$, Symbol.for('synod.entityReaders')).get('row');
    const answers: unknown[] = [];
    for (const { name } of rows) answers.push(await reader.entity({ id: name }));
    return answers;
  },
  "an entity's published trace": (rows) =>
    published(rows, async (url, hasBegun) => {
      const system = await systemWith();
      const entity = (await entities({ system, name: 'row', machine: sink, redact: REDACT })).get('1');
      const publisher = publishTrace({ trace$: system.trace$, url, token: 'x', node: 'a' });
      onTestFinished(() => publisher.stop());
      await entity.create();
      await expect.poll(hasBegun, PATIENT).toBe(true);
      for (const { event } of rows) await entity.send(event);
    }),
  ...Object.fromEntries(
    Object.entries({ encodeTrace, encodeRecording }).map(([name, encode]): [string, Outlet] => [
      `an entity's trace from ${name}`,
      async (rows) => {
        const system = await systemWith();
        const lines: string[] = [];
        system.trace$.subscribe((record) => lines.push(encode(record)));
        const entity = (await entities({ system, name: 'row', machine: sink, redact: REDACT })).get('1');
        await entity.create();
        for (const { event } of rows) await entity.send(event);
        return lines.join('\n');
      },
    ]),
  ),
  async "an entity's log"(rows) {
    const entries: unknown[] = [];
    const system = await systemWith({ log: (entry) => entries.push(entry) });
    const fails = createMachine({
      on: {
        '*': {
          actions: ({ event }: { event: AnyEventObject }) =>
            Promise.reject(Object.assign(new Error(event.witness), { data: event.data })),
        },
      },
    });
    const entity = (await entities({ system, name: 'row', machine: fails, redact: REDACT })).get('1');
    await entity.create();
    for (const { event } of rows) await entity.send(event);
    await expect.poll(() => entries.length).toBe(rows.length);
    return entries;
  },
  async 'synod entities show --json'(rows) {
    const directory = join(await emptyDirectory(), 'data');
    const { system } = await stored(rows, { storage: createLmdbStorage({ directory, cluster: 'rows' }) });
    await system.shutdown();
    let text = '';
    for (const { name } of rows) text += await printed('entities', 'show', 'row', name, '--data', directory, '--json');
    return text;
  },
  "an app's inspector": (rows) =>
    published(rows, (url) => {
      const inspect = createSynodInspector({ url, redact: REDACT });
      onTestFinished(() => inspect.stop());
      const actor = createActor(sink, { inspect }).start();
      for (const { event } of rows) actor.send(event);
    }),
};

const WITHOUT_REDACT: Readonly<Record<string, Outlet>> = {
  'a trace file': (rows) => traced(rows, (record) => encodeTrace(record)),
  'a recording': (rows) => traced(rows, (record) => encodeRecording(record)),
  async "a system's log"(rows) {
    const entries: unknown[] = [];
    const system = await systemWith({ log: (entry) => entries.push(entry) });
    const actor = await system.spawn('row', thrower);
    for (const { event } of rows) actor.send(event);
    await expect.poll(() => entries.length).toBe(rows.length);
    return entries;
  },
  ...Object.fromEntries(
    (['check', 'sim', 'property'] as const).flatMap((command): [string, Outlet][] => [
      [`the report of ${command}`, () => report(command)],
      [`${command} --json`, () => report(command, '--json')],
      [`a saved run of ${command}`, async () => readFile(await saved(command), 'utf8')],
      [`the replay of ${command}`, async () => printed('replay', await saved(command))],
      [`the replay of ${command} with --json`, async () => printed('replay', await saved(command), '--json')],
      [`the test of a run of ${command}`, async () => printed('replay', await saved(command), '--as-test')],
    ]),
  ),
  'generated tests': () => printed('generate', MODULE, '--coverage', 'transitions'),
  "a machine's page": async (rows) => (await played(rows)).views,
  async "the findings on a machine's page"(rows) {
    return checkForPage(MODULE, (await played(rows)).page.source, () => {});
  },
  async "a test that a machine's page copies"(rows) {
    const { page, steps } = await played(rows);
    return [await testOfRun(page, { steps: steps.slice(0, -1) }), await testOfRun(page, { steps })];
  },
};

/** Expects that each row has come out, and that only those of `kinds` show their text. */
async function expectToShow(
  outlet: Outlet,
  rows: readonly Row[],
  kinds: readonly string[],
  isJudged = (_: Row) => true,
): Promise<void> {
  const text = textOf(await outlet(rows));
  const namesOf = (test: (row: Row) => boolean) =>
    rows
      .filter(isJudged)
      .filter(test)
      .map(({ name }) => name);
  expect(
    namesOf(({ witness }) => !text.includes(witness)),
    text.slice(0, 2_000),
  ).toEqual([]);
  expect(namesOf((row) => text.includes(row.text))).toEqual(namesOf(({ kind }) => kinds.includes(kind)));
}

it.for(Object.entries(WITH_REDACT))('%s hides credentials, and follows the option redact', async ([name, outlet]) => {
  // An entity cannot store a URL object.
  const rows = ROWS.filter((row) => row.name !== 'urlObject' || name === "an app's inspector");
  // The log and the trace of a system apply the built-in rules again, and have no exemptions.
  await expectToShow(outlet, rows, /log|trace/.test(name) ? ['plain'] : ['plain', 'exempt']);
});

it.for(Object.entries(WITHOUT_REDACT))('%s hides credentials', ([, outlet]) =>
  expectToShow(outlet, ROWS, ['plain'], ({ kind }) => kind !== 'named'),
);

it("an entity's trace hides a copy, and the quotation in an error of a later step", async () => {
  const system = await systemWith();
  const records: TraceRecord[] = [];
  system.trace$.subscribe((record) => records.push(record));
  const iban = 'DE02120300000000202051';
  const refuse = () => Promise.reject(new Error(`refused ${iban}`));
  const machine = createMachine({
    context: {},
    initial: 'open',
    on: { SET: { actions: assign(({ event }) => ({ iban: event.iban, repeat: event.repeat })) }, PAY: '.paying' },
    states: { open: {}, paying: { invoke: { src: fromPromise(refuse), onError: 'open' } } },
  });
  const entity = (await entities({ system, name: 'row', machine, redact: ['iban'] })).get('1');
  await entity.create();
  await entity.send({ type: 'SET', iban, repeat: iban });
  await entity.send({ type: 'PAY' });
  const text = () => records.map((record) => encodeTrace(record)).join('\n');
  await expect.poll(text).toContain('refused ');
  expect(
    text()
      .split('\n')
      .filter((line) => line.includes(iban)),
  ).toEqual([]);
});
