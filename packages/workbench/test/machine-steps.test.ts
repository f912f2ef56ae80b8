/** @module-tag slow */

import { join } from 'node:path';
import { appFolder } from '@synod/test-support/app-folder';
import { expect, it } from 'vitest';
import { testOfRun } from '../src/machine/copy-test.ts';
import { checkForPage } from '../src/machine/findings.ts';
import { PlayedMachine } from '../src/machine/play.ts';

function load(config: string, rest = '') {
  const imports = "import { createMachine, fromCallback, fromPromise, raise, sendParent } from 'xstate';";
  const folder = appFolder({ 'job.mjs': `${imports} export const job = createMachine(${config}); ${rest}` });
  return PlayedMachine.load(join(folder, 'job.mjs'), () => {});
}

const START = { steps: [] };
const STATES = "initial: 'idle', states: { idle: { on: { GO: 'busy' } }, busy: {} }";

it.each([
  ['the machine raises', "on: { AGAIN: { actions: raise({ type: 'GO' }) } }", ''],
  ['a child sends', "invoke: { src: createMachine({ on: { END: { actions: sendParent({ type: 'GO' }) } } }) }", ''],
  ['a callback sends', "invoke: { src: fromCallback(({ sendBack }) => sendBack({ type: 'GO' })) }", ''],
  ['"outside" omits', '', 'export const check = { outside: [] };'],
  ['has no cases', '', 'export const cases = { events: { GO: [] } };'],
])('a person can send an event that %s', async (_, config, rest) => {
  const machine = await load(`{ ${STATES}, ${config} }`, rest);
  const choice = machine.view(START).choices.find(({ label }) => label === 'GO');
  expect(choice?.samples).toMatchObject([{ forecast: 'leads to busy' }]);
  expect(machine.view({ steps: [{ choice: choice?.id ?? '' }] }).machines[0]?.state).toBe('busy');
});

it('a person can let a callback fail', async () => {
  const machine = await load(`{ ${STATES}, invoke: { src: fromCallback(() => {}), onError: '.busy' } }`);
  expect(machine.view(START).choices.at(-1)?.samples).toMatchObject([
    { value: 'Error: failed', forecast: 'leads to busy' },
  ]);
});

it.each([
  ['a callback fails', "invoke: { id: 'feed', src: fromCallback(() => {}), onError: 'b' }", '', /“feed fails”/],
  ['"outside" omits an event', "on: { GO: 'b' }", 'export const check = { outside: [] };', /“GO”/],
  ['an event has no cases', "on: { GO: 'b' }", 'export const cases = { events: { GO: [] } };', /“GO”/],
  ['the check is bounded', "on: { GO: 'b' }", 'export const check = { maxEvents: 0 };', /stopped earlier/],
])('a finding has the run of Go here, and says why the check lacks it, if %s', async (_, state, rest, reason) => {
  const machine = await load(`{ id: 'job', initial: 'a', states: { a: { ${state} }, b: {}, c: {} } }`, rest);
  const { findings, reachedStates } = await checkForPage(machine.source.subjects.module, machine.source, () => {});
  const [b, c] = findings.filter(({ kind }) => kind === 'unreached');
  expect(b).toMatchObject({
    title: expect.stringContaining('b can be reached'),
    detail: expect.stringMatching(reason),
  });
  expect(machine.view(b?.run ?? START).machines[0]?.state).toBe('b');
  expect(c).toMatchObject({ title: 'c was never reached by the check.', run: undefined });
  expect(reachedStates).toEqual(['job', 'job.a']);
});

it('names an inner actor by its id, unless another has the same', async () => {
  const child = (id: string) => `{ src: createMachine({ invoke: { id: '${id}', src: fromPromise(async () => {}) } }) }`;
  const labelsOf = async (config: string) => (await load(config)).view(START).choices.map(({ label }) => label);
  expect(await labelsOf(`{ invoke: ${child('put')} }`)).toContain('put resolves');
  const two = `{ invoke: [{ id: 'a', ...${child('put')} }, { id: 'b', ...${child('put')} }] }`;
  expect(await labelsOf(two)).toEqual(expect.arrayContaining(['a/put resolves', 'b/put resolves']));
});

it('names equal steps after the states that handle them', async () => {
  const region = "{ invoke: { src: 'load', onDone: { actions: [] } } }";
  const machine = await load(
    `{ type: 'parallel', states: { a: ${region}, b: ${region} } }, { actors: { load: fromPromise(async () => {}) } }`,
  );
  const labels = machine.view(START).choices.map(({ label }) => label);
  expect(labels).toEqual(expect.arrayContaining(['load resolves in a', 'load resolves in b']));
  expect(new Set(labels).size).toBe(labels.length);
});

it('has a step with its own name for each branch', async () => {
  const limits = [9000, 700, 500, 300, 100, 50];
  const branches = limits.map((n) => `{ guard: ({ event }) => event.n >= ${n}, target: '.s${n}' }`);
  const machine = await load(
    `{ initial: 'idle', on: { SET: [${branches}] }, states: { idle: {}, ${limits.map((n) => `s${n}: {}`)} } }`,
  );
  const steps = machine
    .view(START)
    .choices.flatMap(({ label, samples, branches }) => [{ label, sample: samples[0] }, ...branches]);
  expect(steps.map(({ sample }) => sample?.forecast).sort()).toEqual(limits.map((n) => `leads to s${n}`).sort());
  expect(new Set(steps.map(({ label }) => label)).size).toBe(limits.length);
});

it('lists the steps of inner states first', async () => {
  const machine = await load(`{ ${STATES}, on: { RESET: '.idle' } }`);
  expect(machine.view(START).choices.map(({ label }) => label)).toEqual(['GO', 'RESET']);
});

const GO = '{"send":{"type":"GO"}}';

it('tells which states the last step has entered', async () => {
  const machine = await load(`{ id: 'job', type: 'parallel', states: { a: {}, b: { ${STATES} } } }`);
  expect(machine.view({ steps: [{ choice: GO }] }).machines[0]?.entered).toEqual(['job.b.busy']);
});

it('shows no secret of a step that no longer fits, or of the steps after it', async () => {
  const step = { choice: GO, value: '{"password":"hunter22"}' };
  const { steps } = (await load('{}')).view({ steps: [step, step] });
  expect(steps.map(({ outcome }) => outcome)).toEqual(['unfit', 'skipped']);
  expect(JSON.stringify(steps)).not.toContain('hunter22');
});

it('hides the secrets of samples and typed payloads in their previews', async () => {
  const machine =
    await load(`{ on: { GO: { guard: { type: 'knows', params: { password: 'hunter22' } }, actions: [] } } },
    { guards: { knows: ({ event }, params) => event.password === params.password } }`);
  const [sample] = machine.view(START).choices[0]?.samples ?? [];
  expect(sample).toMatchObject({ value: '{"password":"hunter22"}', preview: expect.not.stringContaining('hunter22') });
  const previewOf = (value: object) => machine.preview(START, { choice: GO, value: JSON.stringify(value) }).preview;
  expect(previewOf({ pin: 1234 })).not.toContain('1234');
  expect(previewOf({ text: 'a' })).toBe("{ text: 'a' }");
});

it.each([
  ['password', "context: { password: 'hunter22', notify: () => {} }", ''],
  ['apiKey', "entry: { type: 'call', params: { apiKey: 'hunter22' } }", ''],
  ['token', "invoke: { src: createMachine({ context: { token: 'hunter22' } }) }", ''],
  ['pin', '', '{"pin":1234}'],
])('warns that a copied test has the field %s in clear', async (field, config, value) => {
  const { code, warning } = await testOfRun(await load(`{ ${STATES}, ${config} }`), { steps: [{ choice: GO, value }] });
  expect(warning).toBe(`The file has secrets in clear, because the cases lack them: ${field}.`);
  expect(code.split('\n')[0]).toBe(`// ${warning}`);
});

it('does not warn of a credential that a copied test reads from the cases', async () => {
  const machine = await load(`{ ${STATES} }`, "export const cases = { events: { GO: [{ password: 'hunter22' }] } };");
  const { code, warning } = await testOfRun(machine, { steps: [{ choice: GO, value: 0 }] });
  expect(code).not.toContain('hunter22');
  expect(warning).toBeUndefined();
});

it.each([
  ['*', ''],
  ['key.*', ''],
  ['key.*', "export const cases = { events: { 'key.down': [{ n: 1 }] } };"],
  ['key.*', "export const cases = { events: { 'key.*': [{ n: 1 }] } };"],
  ['*', 'export const check = { outside: [] };'],
])('a person chooses the type of an event for %s. %s', async (wildcard, rest) => {
  const machine = await load(`{ ${STATES}, on: { '${wildcard}': '.busy' } }`, rest);
  const { id: choice = '', samples } =
    machine.view(START).choices.find(({ label }) => label === `any event ${wildcard}`) ?? {};
  expect(samples?.[0]).toMatchObject({ value: expect.stringContaining('"type"'), forecast: 'leads to busy' });
  const run = { steps: [{ choice, value: '{"type":"key.up","n":2}' }] };
  expect(machine.view(run).steps).toMatchObject([{ label: 'key.up', payload: '{ n: 2 }', outcome: 'moved' }]);
  expect((await testOfRun(machine, run)).code).toContain("type: 'key.up'");
  for (const value of ['', '{"type":1}', '{"type":"*"}', '{"type":"xstate.stop"}'])
    expect(() => machine.preview(START, { choice, value })).toThrow('needs a "type"');
});

it.each([
  ["10: 'b'", "20: 'b'", 'after 20 ms', 'moved'],
  ["10: 'b', 50: 'b'", "20: 'c', 50: 'b'", 'after 20 ms', 'moved'],
  ["10: 'b', 50: 'c'", "20: 'b', 60: 'c'", 'after 20 ms', 'moved'],
  ["10: 'b', 50: 'c'", "60: 'b', 50: 'c'", 'after 60 ms', 'unfit'],
  ["10: 'b', 50: 'b'", "50: 'b'", 'after 10 ms', 'unfit'],
  ["10: 'b'", "20: 'b', 30: 'b'", 'after 10 ms', 'unfit'],
])('after a save from { %s } to { %s }, the step is %s: %s', async (before, now, label, outcome) => {
  const withTimers = (after: string) => load(`{ initial: 'a', states: { a: { after: { ${after} } }, b: {}, c: {} } }`);
  const choice = (await withTimers(before)).view(START).choices[0]?.id ?? '';
  expect((await withTimers(now)).view({ steps: [{ choice }] }).steps).toMatchObject([{ label, outcome }]);
});

it('writes a credential of the cases as a text, and reads it again', async () => {
  const machine = await load(
    "{ on: { GO: { guard: ({ event }) => event.password.length === 8 && event.pin === 4321, actions: ['a'] } } }",
    "export const cases = { events: { GO: [{ password: 'hunter22', pin: 4321 }] } };",
  );
  const value = '{"password":"(secret from cases.events.GO.0.password)","pin":"(secret from cases.events.GO.0.pin)"}';
  expect(machine.view(START).choices[0]?.samples[0]?.value).toBe(value);
  expect(machine.preview(START, { choice: GO, value }).isRefused).toBe(false);
  expect(() => machine.preview(START, { choice: GO, value: value.replace('0', '1') })).toThrow('is missing');
});

it('names the parameters of the guards that refuse an event, unless they are secret', async () => {
  const machine = await load(`{ context: { n: 1 }, on: { GO: [
      { guard: { type: 'atLeast', params: { n: 3 } } }, { guard: { type: 'knows', params: { password: 'hunter22' } } }] } },
    { guards: { atLeast: ({ context }, { n }) => context.n >= n, knows: () => false } }`);
  const summary = machine.view({ steps: [{ choice: GO }] }).steps[0]?.summary;
  expect(summary).toContain('atLeast(3) was false (context.n is 1); knows(');
  expect(summary).not.toContain('hunter22');
});

it('counts the transitions of unreached states as not taken', async () => {
  const { source } = await load("{ initial: 'a', states: { a: { on: { GO: 'a' } }, b: { on: { GO: 'a' } } } }");
  const check = await checkForPage(source.subjects.module, source, () => {});
  expect(check).toMatchObject({ reached: expect.stringContaining('1 of 2 transitions'), untakenCount: 1 });
});

it.each([
  ['fromPromise(async () => {})', 'rejects'],
  ['fromCallback(() => {})', 'fails'],
  ["'missing'", 'rejects'],
])('the chart and the step have the same verb for %s', async (src, verb) => {
  const { machines, choices } = (await load(`{ invoke: { id: 'pay', src: ${src}, onError: {} } }`)).view(START);
  expect(choices.map(({ label }) => label)).toContain(`pay ${verb}`);
  expect(machines[0]?.chart.root.transitions).toMatchObject([{ verb }]);
});

it.each([
  ["and(['isSet', 'isLarge'])", 'isLarge was false (context.n is 1)'],
  ["or(['isLarge', not('isSet')])", "isLarge was false (context.n is 1) and isSet was true (context.name is 'ann')"],
  ["'isFit'", "an inline part was false (context.name is 'ann')"],
])('names the deciding parts of the guard %s', async (guard, parts) => {
  const machine = await load(
    `{ context: { n: 1, name: 'ann' }, on: { GO: { guard: ${guard} } } }, { guards: {
      isSet: ({ context }) => context.name !== '', isLarge: ({ context }) => context.n > 3,
      isFit: and(['isSet', ({ context }) => context.name === 'bob']) } }`,
    "import { and, not, or } from 'xstate';",
  );
  expect(machine.view({ steps: [{ choice: GO }] }).steps[0]?.summary.split(' was false: ')[1]).toBe(parts);
});
