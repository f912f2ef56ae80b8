/** @module-tag slow */

import { describe, expect, it, vi } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { type ModelPath, stimuliOfPath } from '../../src/conformance/graph.ts';
import { IdRenumberer } from '../../src/conformance/renumber.ts';
import { shrinkMismatch } from '../../src/conformance/shrink.ts';
import { ModelSurvey } from '../../src/conformance/survey.ts';
import type { SystemMismatch } from '../../src/conformance/system.ts';
import { createPayloads, explore, generateTests, type ModelStep, type ResultAdapter } from '../../src/index.ts';
import { play } from '../../src/play/index.ts';
import { replayOnSystem } from '../../src/random/replay.ts';
import { encodeSavedRun, parseSavedRun, savedRunOf } from '../../src/saved/file.ts';
import { writeSystemTest } from '../../src/saved/write.ts';
import { DEFAULT_BOUNDS } from '../../src/search/bounds.ts';
import { stimulusOfStep } from '../../src/steps/step.ts';
import type { TestStep } from '../../src/steps/test-case.ts';
import { createSubject } from '../../src/world/subject.ts';

type Context = { next: number; open: number[] };
type Event = { type: 'OPEN' } | { type: 'CLOSE' | 'PEEK'; id: number };

const model = setup({ types: { context: {} as Context, events: {} as Event } }).createMachine({
  context: { next: 101, open: [] },
  on: {
    OPEN: {
      guard: ({ context }) => context.next < 105,
      actions: [
        emit(({ context }) => ({ type: 'opened', id: context.next })),
        assign(({ context: { next, open } }) => ({ next: next + 1, open: [...open, next] })),
      ],
    },
    CLOSE: {
      guard: ({ context, event }) => context.open.includes(event.id),
      actions: assign({ open: ({ context, event }) => context.open.filter((id) => id !== event.id) }),
    },
    PEEK: {},
  },
});
const subject = createSubject(model);

/** Its ids overlap with the model's. */
const tickets =
  (bug?: 'stays open' | 'reuses ids'): ResultAdapter =>
  () => {
    const open = new Set<number>();
    let made = 0;
    return {
      idFields: ['id'],
      start() {},
      send(event: Event) {
        if (event.type === 'PEEK') return open.has(event.id);
        if (event.type === 'OPEN' ? made === 4 : !open.has(event.id)) throw new Error('refused');
        if (event.type !== 'OPEN') return bug === 'stays open' || open.delete(event.id);
        const id = 102 + (bug === 'reuses ids' ? open.size : made);
        made++;
        open.add(id);
        return { id };
      },
      expectedResult({ event, accepted, before, emitted }: ModelStep<Context, Event>) {
        if (event.type === 'PEEK') return before.context.open.includes(event.id);
        if (!accepted) throw new Error('refused');
        return event.type === 'OPEN' ? { id: emitted[0]?.id } : true;
      },
    };
  };

const OPEN = { send: { type: 'OPEN' } };
const send = (type: string, id: number) => ({ send: { type, id } });
const survey = new ModelSurvey(subject, createPayloads(model), DEFAULT_BOUNDS);

describe('an adapter with results and ids', () => {
  it('passes random runs of a correct system', async () => {
    expect(await explore(model, { adapter: tickets(), runs: 4, length: 15 })).toMatchObject({ runs: 4, failures: [] });
  });

  it('gets the same run again for its path', async () => {
    const lastRun = async (options: object) => {
      const send = vi.fn();
      const adapter = async () => {
        const system = await tickets()();
        return { ...system, send: send.mockReset().mockImplementation((event) => system.send?.(event)) };
      };
      await explore(model, { adapter, length: 20, ...options });
      return send.mock.calls;
    };
    expect(await lastRun({ path: '1', runs: 1 })).toEqual(await lastRun({ runs: 2 }));
  });

  it('passes the generated tests of a correct system, which include refusals', async () => {
    const { tests } = generateTests(model, { coverage: ['guards', 'refusals'] });
    expect(tests.flatMap(({ steps }) => steps).some(({ refused }) => refused)).toBe(true);
    for (const test of tests) await play(tickets(), test);
  });

  it('finds a reused id, and repeats the saved run', async () => {
    const adapter = tickets('reuses ids');
    const { failures } = await explore(model, { adapter, length: 15 });
    const origin = { command: 'property', module: 'model.ts', machine: 'tickets', seed: 1, real: false } as const;
    const [saved] = failures.map((failure) => parseSavedRun(encodeSavedRun(savedRunOf(origin, failure))));
    const run = { input: undefined, steps: saved?.steps as TestStep[] };
    expect(run.steps.map(stimulusOfStep)).toEqual([OPEN, send('CLOSE', 101), OPEN]);
    expect(saved?.broken.message).toContain('the system uses the id 102 for both 101 and 102');
    expect(await replayOnSystem(subject, adapter, run)).toEqual({ broken: saved?.broken, sameFailure: true });
  });

  it('gets refusals from a saved run that does not mark them', async () => {
    const run = { input: undefined, steps: [{ ...send('CLOSE', 1), state: {} }] };
    expect(await replayOnSystem(subject, tickets(), run)).toEqual({ sameFailure: false });
    const options = { module: './model.ts', name: 'model', adapter: { module: './adapter.ts', name: 'default' } };
    expect(writeSystemTest(subject, run as never, options)).toContain('refused: true');
  });

  it('keeps the references of later steps when shrinking removes a creation', async () => {
    const adapter = tickets('stays open');
    const attempt = async (steps: TestStep[]) => {
      if (steps.length === 0) return undefined;
      const { broken, sameFailure } = await replayOnSystem(subject, adapter, { input: undefined, steps });
      return broken && sameFailure ? { broken, test: { steps }, hangs: false } : undefined;
    };
    const found = (await attempt([OPEN, OPEN, OPEN, send('CLOSE', 103), send('PEEK', 103)])) as SystemMismatch;
    const ids = new IdRenumberer(survey.graph, await adapter());
    const { test } = await shrinkMismatch(survey, found, (path) => attempt(stimuliOfPath(path)), ids);
    expect(test.steps).toEqual([OPEN, send('CLOSE', 101), send('PEEK', 101)]);
  });

  it('is sent known and unknown ids in a field that the model does not read', async () => {
    const { graph } = survey;
    const planned = graph.follow(graph.start(undefined) as ModelPath, [OPEN, OPEN, ...Array(30).fill(send('PEEK', 0))]);
    const path = new IdRenumberer(graph, await tickets()()).withKnownIds(survey.given, planned, { seed: 1, run: 1 });
    expect(stimuliOfPath(path)).toEqual(expect.arrayContaining([0, 101, 102].map((id) => send('PEEK', id))));
  });
});
