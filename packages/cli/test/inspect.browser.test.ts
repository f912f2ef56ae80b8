/** @module-tag exhaustive */

import { readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { showView, useBrowser } from '@synod/test-support/browser';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import { few } from '@synod/test-support/few';
import { expect, it } from 'vitest';
import { LOCK, LOCK_WRONG } from './support/lock.ts';

const open = useBrowser();

it.for(
  few([
    {
      what: 'a counterexample of the checker',
      make: ['check', LOCK, '--mutant', 'grants-always', '--first'],
      show: ['inspect'],
      says: /Mutual Exclusion violated/,
    },
    {
      what: 'a replay file of the simulator',
      make: ['sim', LOCK_WRONG, '--seed', '1', '--faults', 'delay'],
      show: ['replay', '--inspect'],
      says: /Mutual Exclusion .*does not hold/,
    },
  ]),
)('$what opens in the inspector', async ({ make, show, says }, context) => {
  const file = join(await emptyDirectory(), 'found.json');
  expect((await synod(...make, '--save', file)).code).toBe(1);
  const { child, ended, saw } = startCommand([...show, file]);
  const [url] = await saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  // The page opens with the explanation of the violation beside the space–time diagram.
  await expect
    .poll(() => page.locator('.narrator').textContent())
    .toMatch(/Mutual Exclusion is violated\.n\d went to inside at .* triggered by Grant from s1/);
  expect(await page.getByRole('tab', { selected: true }).allTextContents()).toEqual(['Space–time', 'Why?']);
  expect(await page.locator('.why-step').last().textContent()).toMatch(/Grant from s1.*goes to inside/);
  await showView(page, 'Story', 'side');
  await showView(page, 'Charts', 'middle');
  const inside = page.locator('.chip[data-in="client.inside"]');
  await expect.poll(() => inside.count()).toBe(2);
  expect(await page.locator('.verdict').textContent()).toMatch(says);
  await page.getByRole('slider', { name: 'Position in the recording' }).fill('3');
  await expect.poll(() => inside.count()).toBe(0);
  expect(complaints).toEqual([]);
  child.kill('SIGINT');
  expect((await ended).code).toBe(0);
});

it("the Why? view compares a mutant's step with the original, and opens the original's run", async (context) => {
  const file = join(await emptyDirectory(), 'found.json');
  await synod('check', 'chandy-lamport', '--mutant', 'forgets-the-channels', '--nodes', '2', '--first', '--save', file);
  const [url] = await startCommand(['inspect', file, '--port', '0']).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  expect(await page.locator('.why tbody tr').textContent()).toMatch(/messages.*none.*Transfer/);
  await page.getByRole('button', { name: 'Show the correct run' }).click();
  await page.getByRole('tab', { name: 'Why?' }).waitFor({ state: 'detached' });
  await showView(page, 'Story', 'side');
  await expect.poll(() => page.locator('.story-lines').textContent()).toMatch(/records the message from n\d/);
  expect(complaints).toEqual([]);
});

it.for([
  {
    race: 'stale-response',
    marks: ['hasTokensfalse'],
    says: ['context.hasTokens is false', 'means: The app never shows'],
  },
  { race: 'missing-child', marks: [], says: ['means: No code of a machine throws'] },
])('explains the race $race as the terminal does', async ({ race, marks, says }, context) => {
  const file = join(await emptyDirectory(), 'found.json');
  const module = join(import.meta.dirname, `../../examples/races/${race}.ts`);
  const { out } = await synod('check', `${module}#racy`, '--save', file);
  const [url] = await startCommand(['replay', file, '--inspect']).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  for (const text of [...says, 'It goes wrong at step 1']) {
    expect(out).toContain(text);
    await expect.poll(() => page.locator('.page').textContent()).toContain(text);
  }
  expect(out).toContain(`instead with:\n    1. ${await page.locator('.why tbody td').nth(1).textContent()}\n`);
  // The page opens on the event that breaks the rule.
  const breaking = page.locator('.why-app-steps .culprit');
  expect(await breaking.getByRole('button').getAttribute('aria-current')).toBe('true');
  expect(await breaking.textContent()).toMatch(marks.length > 0 ? /to signedIn/ : /throws/);
  expect(await page.locator('.why-app-steps .why-when').allTextContents()).toContain('step 1');
  expect(await page.locator('.field.read').allTextContents()).toEqual(marks);
  const link = await page.locator('.why-app-steps a').first().getAttribute('href');
  const lines = (await readFile(module, 'utf8')).split('\n');
  expect(link).toContain(`${race}.ts:`);
  expect(lines[Number(link?.split(':').at(-2)) - 1]).toContain('SIGN_OUT');
  expect(await page.getByRole('banner').textContent()).not.toContain('seed');
  await page.locator('.why h2 button').click();
  await expect.poll(() => page.locator('.narrator-time').textContent()).toBe('step 1');
  expect(await page.locator('.event-details').textContent()).toContain('SIGN_OUT');
  expect(complaints).toEqual([]);
});

it('opens a saved run at the end of its breaking step, and copies a test that imports the machine', async (context) => {
  const folder = await emptyDirectory();
  const module = join(folder, 'race.mjs');
  const file = join(folder, 'found.json');
  await writeFile(
    module,
    `import { assign, createMachine, fromPromise, raise } from '${createRequire(import.meta.url).resolve('xstate')}';
    const entry = [assign({ n: ({ context }) => context.n + 1 }), raise({ type: 'LATE' }, { delay: 5000 })];
    const busy = { entry, invoke: { id: 'card', src: fromPromise(async () => 1) }, after: { 1000: 'idle' } };
    const pay = { initial: 'idle', states: { idle: { on: { PAY: 'busy' } }, busy } };
    const door = { initial: 'shut', states: { shut: {} } };
    export const shop = createMachine({ id: 'shop', type: 'parallel', context: { n: 0 }, states: { door, pay } });
    export const properties = [{ name: 'Once', kind: 'always', holds: ({ context }) => context.n <= 1 }];`,
  );
  await synod('check', module, '--save', file);
  const [url] = await startCommand(['replay', file, '--inspect']).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  await expect.poll(() => page.locator('.why-app-steps .culprit button').getAttribute('aria-current')).toBe('true');
  await expect.poll(() => page.locator('.page').textContent()).toContain('2 actors running');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.getByRole('button', { name: 'Copy as test' }).click();
  const copied = () => page.evaluate<string>('navigator.clipboard.readText()');
  await expect.poll(copied).toContain("import { shop } from './race.mjs';");
  for (const text of [await copied(), await page.locator('.test-caveats').textContent()])
    expect(text).toMatch(/records the faulty behaviour.*synod replay found.json --as-test/s);
  expect(await copied()).toContain('does not compare them: actions, params.');
  expect(await copied()).toContain("delayed: [{ event: { type: 'LATE' } }]");
  expect(complaints).toEqual([]);
});

it.for(['check', 'property'])('a run of %s that no change averts opens on Why? too', async (command, context) => {
  const folder = await emptyDirectory();
  const module = join(folder, 'timer.mjs');
  const file = join(folder, 'found.json');
  await writeFile(
    module,
    `import { assign, createMachine } from '${createRequire(import.meta.url).resolve('xstate')}';
    const states = { waiting: { after: { 1000: { target: 'over', actions: assign({ n: -1 }) } } }, over: {} };
    export const timer = createMachine({ id: 'timer', context: { n: 0 }, initial: 'waiting', states });
    export const properties = [{ name: 'Positive', kind: 'always', holds: ({ context }) => context.n >= 0 }];`,
  );
  expect((await synod(command, module, '--save', file)).out).not.toContain('It goes wrong');
  const [url] = await startCommand(['replay', file, '--inspect']).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  expect(await page.locator('.why-app-steps .culprit').textContent()).toContain('sets n to -1');
  expect(complaints).toEqual([]);
});

const BLAME = join(import.meta.dirname, 'fixtures/blame.mjs');

it.for([
  { name: 'shop', row: 'The rule is broken here.', says: 'sets stock to -1' },
  { name: 'uploads', row: 'The rule is broken here.', says: 'child goes from sending to waiting' },
  { name: 'editor', row: 'It goes wrong here.', says: 'editor stays in dirty' },
])('check and Why? link the code of $name that is to blame', async ({ name, row, says }, context) => {
  const file = join(await emptyDirectory(), 'found.json');
  const line = (await readFile(BLAME, 'utf8')).split('\n').findIndex((text) => text.endsWith(`// ${name}`)) + 1;
  const { out } = await synod('check', `${BLAME}#${name}`, '--save', file);
  expect(out).toContain(`blame.mjs:${line}\n  0. start`);
  const [url] = await startCommand(['replay', file, '--inspect']).saw(/http:\S+/);
  const { page, complaints } = await open(context, url);
  const step = page.locator('.why-app-steps li', { hasText: row });
  expect(await step.textContent()).toContain(says);
  expect(await step.locator('a').textContent()).toBe(`blame.mjs:${line}`);
  expect(await page.getByText('The run is still stuck here.').count()).toBe(name === 'editor' ? 1 : 0);
  expect((await page.locator('.why-fact').allTextContents()).join()).not.toMatch(/views|active/);
  expect(complaints).toEqual([]);
});

it('the page of a machine names the active state of each region', async (context) => {
  const [url] = await startCommand(['inspect', `${BLAME}#editor`, '--port', '0']).saw(/http:\S+/);
  const { page } = await open(context, url);
  await expect
    .poll(() => page.locator('.machine-headline h2').textContent(), { timeout: 20_000 })
    .toBe('editor is in dirty and online.');
});
