/** @module-tag slow */

import { createAdapter as createPageAdapter } from '@synod/examples/systems/tickets/page-adapter';
import { serveTicketPage } from '@synod/examples/systems/tickets/server';
import { useBrowser } from '@synod/test-support/browser';
import type { Adapter } from '@synod/testgen/play';
import { describe, expect, it } from 'vitest';
import { testWithFastCheck } from '../src/testgen/planted/fast-check.ts';
import { type PlantedSystem, systems } from '../src/testgen/planted/systems.ts';
import { createTrial } from '../src/testgen/planted/trial.ts';
import { testWithXStateGraph } from '../src/testgen/planted/xstate-graph.ts';
import { WITNESSES } from './planted-witnesses.ts';

/** Expects each witness to pass on the correct system, and to fail at its last step with its bug. */
async function expectWitnesses(system: PlantedSystem, createAdapter: (bug?: string) => Adapter) {
  expect(system.bugs).toHaveLength(12);
  for (const { name } of system.bugs) {
    const steps = WITNESSES[system.name][name] ?? [];
    for (const bug of [undefined, name]) {
      const trial = createTrial(system, createAdapter(bug), Infinity);
      await trial.play(steps);
      expect(trial.result, name).toEqual({ found: bug !== undefined, requests: steps.length + 1 });
    }
  }
}

describe.each(systems)('the $name system', (system) => {
  it('shows each bug in its witness run', () => expectWitnesses(system, system.createAdapter));

  it('rejects an unknown bug', () => expect(() => system.createAdapter('typo')).toThrow('Unknown bug "typo"'));

  describe.each([
    { name: 'fast-check', tool: testWithFastCheck, tags: [] },
    { name: 'xstate/graph', tool: testWithXStateGraph, tags: ['exhaustive'] },
  ])('under $name', ({ tool, tags }) => {
    const options = { requests: 300, seed: 1 };
    const withSend =
      (send: () => void): Adapter =>
      async () => ({ ...(await system.createAdapter()()), send });

    it('agrees with its model until the budget is spent', { tags }, async () => {
      expect(await tool(system, system.createAdapter(), options)).toEqual({ found: false, requests: 300 });
    });

    it('differs from its model if events are lost', { tags }, async () => {
      expect(
        await tool(
          system,
          withSend(() => {}),
          options,
        ),
      ).toMatchObject({ found: true });
    });

    it('does not count an adapter error as a bug', { tags }, async () => {
      const broken = withSend(() => Promise.reject(new Error('no connection')));
      await expect(tool(system, broken, options)).rejects.toThrow('no connection');
    });
  });
});

describe('the ticket page', { tags: 'exhaustive' }, () => {
  const open = useBrowser();

  it('shows each bug in a browser, and agrees with its model without one', async (context) => {
    const system = systems.find(({ name }) => name === 'tickets') as PlantedSystem;
    const server = await serveTicketPage();
    context.onTestFinished(server.close);
    const { page, complaints } = await open(context, server.url);
    await expectWitnesses(system, (bug) => () => createPageAdapter(bug)({ page }));
    expect(complaints).toEqual([]);
  });
});
