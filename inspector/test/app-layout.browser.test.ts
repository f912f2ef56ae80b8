/** @module-tag exhaustive */

import { showAppParts, useBrowser } from '@synod/test-support/browser';
import type { Locator } from 'playwright-core';
import { expect, it, type TestContext } from 'vitest';
import { type AnyStateMachine, createActor, createMachine } from 'xstate';
import { startInspector } from '../src/index.ts';
import { createSynodInspector } from '../src/record/inspector.ts';

const open = useBrowser();
const lists = (locator: Locator) => expect.poll(() => locator.allTextContents());

async function connect(context: TestContext) {
  const inspector = await startInspector();
  context.onTestFinished(() => inspector.stop());
  const { page } = await open(context, inspector.newUrl());
  await page.setViewportSize({ width: 1280, height: 720 });
  const inspect = createSynodInspector({ url: inspector.appUrl });
  context.onTestFinished(() => inspect.stop());
  return { page, inspect };
}

async function play(context: TestContext, machine: AnyStateMachine, types: readonly string[]) {
  const { page, inspect } = await connect(context);
  const actor = createActor(machine, { inspect }).start();
  for (const type of types) actor.send({ type });
  return page;
}

it('the list keeps whole words and the target state, and the details give each action a line', async (context) => {
  const types = ['MONSTER_ATTACK_ANIMATION_COMPLETE', 'MONSTER_DEATH_ANIMATION_COMPLETE'] as const;
  const states = {
    PlayerChoosingCard: { on: { [types[0]]: 'ApplyingCardEffects' } },
    ApplyingCardEffects: { on: { [types[1]]: { target: 'BetweenRounds', actions: ['award', 'play'] } } },
    BetweenRounds: {},
  };
  const machine = createMachine({ id: 'app', initial: 'PlayerChoosingCard', states });
  const page = await play(context, machine.provide({ actions: { award: () => {}, play: () => {} } }), types);
  const names = page.locator('.event-name');
  const outcomes = page.locator('.event-text');
  await lists(names).toEqual(
    [/^(MONSTER_|…)ATTACK_…(COMPLETE)?$/, /^(MONSTER_|…)DEATH_…(COMPLETE)?$/].map((name) =>
      expect.stringMatching(name),
    ),
  );
  await lists(outcomes).toEqual(['Moved: → ApplyingCardEffects', 'Moved: → BetweenRounds']);
  const cells = page.locator('.app-events .event > span');
  expect(await cells.evaluateAll((all) => all.filter((cell) => cell.scrollWidth > cell.clientWidth))).toEqual([]);
  expect(await page.locator('dt:text-is("Actions") + dd').allInnerTexts()).toEqual(['award\nplay']);

  await showAppParts(page, 'More tools');
  const handle = page.getByRole('separator', { name: 'Width of the event column' });
  for (let step = 0; step < 5; step++) await handle.press('ArrowLeft');
  await lists(names).toEqual([expect.stringMatching(/^…ATTACK_?…$/), '…DEATH_…']);
  await lists(outcomes).toContain('Moved: ApplyingCardEffects → BetweenRounds');
  await handle.press('End');
  await lists(names).toEqual(types);
});

it('the list marks the first row after a gap in the recording, also under a filter', async (context) => {
  const { page, inspect } = await connect(context);
  const states = { a: { on: { GO: 'b' } }, b: { on: { GO: 'c' } }, c: { on: { GO: 'a' } } };
  const actor = createActor(createMachine({ initial: 'a', states })).start();
  const subscription = actor.system.inspect(inspect);
  actor.send({ type: 'GO' });
  subscription.unsubscribe();
  actor.send({ type: 'GO' });
  actor.system.inspect(inspect);
  for (const type of ['WAIT', 'GO', 'GO']) actor.send({ type });
  const marked = page.getByRole('option', { name: /after a gap/ });
  await lists(marked.locator('.event-name')).toEqual(['WAIT']);
  await showAppParts(page, 'More tools');
  await page.getByRole('button', { name: 'Had an effect 3' }).click();
  await lists(marked.locator('.event-text')).toEqual(['Moved: c → a']);
});

it('opens on the actor that acted last, stays there, and prefers the actor in the address', async (context) => {
  const { page, inspect } = await connect(context);
  const states = { a: { on: { GO: 'b' } }, b: { on: { GO: 'a' } } };
  const bell = createMachine({ id: 'bell', initial: 'a', states });
  const house = createMachine({ id: 'house', initial: 'a', states, invoke: { id: 'bell', src: bell } });
  const actor = createActor(house, { inspect }).start();
  const events = page.locator('.event-name');
  const shown = page.locator('.actors [aria-pressed=true] strong');
  await lists(shown).toEqual(['house']);
  actor.send({ type: 'GO' });
  actor.getSnapshot().children.bell?.send({ type: 'GO' });
  await lists(events).toHaveLength(2);
  await lists(shown).toEqual(['house']);
  const root = await page.locator('.actors li').first().getAttribute('data-actor');

  await page.reload();
  await lists(shown).toEqual([expect.stringContaining('bell')]);
  actor.send({ type: 'GO' });
  await lists(events).toHaveLength(3);
  await lists(shown).toEqual([expect.stringContaining('bell')]);

  actor.getSnapshot().children.bell?.send({ type: 'GO' });
  await lists(events).toHaveLength(4);
  await page.evaluate(`location.hash = ${JSON.stringify(`actor=${encodeURIComponent(root ?? '')}`)}`);
  await page.reload();
  await lists(events).toHaveLength(4);
  await lists(shown).toEqual(['house']);
});
