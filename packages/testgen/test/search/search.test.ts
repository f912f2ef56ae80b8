import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, type EventObject, setup } from 'xstate';
import { resolveSearchBounds, type SearchBounds } from '../../src/search/bounds.ts';
import { explainUncovered } from '../../src/search/reasons.ts';
import type { CoverageSearchResult } from '../../src/search/result.ts';
import { searchForCoverage } from '../../src/search/search.ts';
import type { CoverageKind } from '../../src/targets/target.ts';
import { CoverageTracker } from '../../src/targets/tracker.ts';
import { createSubject } from '../../src/world/subject.ts';
import { tablePayloads } from '../support/payloads.ts';

function explore(
  machine: AnyStateMachine,
  events: Readonly<Record<string, readonly EventObject[]>> = {},
  bounds: Partial<SearchBounds> = {},
  kinds: readonly CoverageKind[] = ['transitions'],
) {
  const subject = createSubject(machine);
  const coverage = new CoverageTracker(subject, kinds);
  const run = searchForCoverage(subject, tablePayloads(events), coverage, resolveSearchBounds(bounds));
  let next = run.next();
  while (next.done !== true) next = run.next();
  const searched = next.value as CoverageSearchResult;
  const reasons = explainUncovered(coverage, searched).map(({ target, code, reason }) => ({
    title: target.title,
    code,
    reason,
  }));
  return { coverage, searched, reasons };
}

interface Counted {
  readonly count: number;
  readonly log: readonly number[];
}

const counter = (threshold: number) =>
  setup({ types: { context: {} as Counted } }).createMachine({
    id: 'm',
    context: { count: 0, log: [] } as Counted,
    initial: 'idle',
    states: {
      idle: {
        on: {
          ADD: {
            actions: assign({
              count: ({ context }) => context.count + 1,
              log: ({ context }) => [...context.log, context.count],
            }),
          },
          GO: { guard: ({ context }) => context.count >= threshold, target: 'on' },
        },
      },
      on: { on: { NEXT: 'a' } },
      a: { on: { NEXT: 'b' } },
      b: { on: { NEXT: 'c' } },
      c: {},
    },
  });

describe('the search', () => {
  it('finds shortest runs', () => {
    const machine = createMachine({
      id: 'm',
      initial: 'a',
      states: {
        a: { on: { LONG: 'b', SHORT: 'd' } },
        b: { on: { GO: 'c' } },
        c: { on: { GO: 'd' } },
        d: { on: { END: 'e' } },
        e: {},
      },
    });
    const { searched } = explore(machine);
    const witness = searched.witnesses.get('transitions||m.d#END[0]');
    expect(witness?.depth).toBe(2);
    expect(searched.ended).toBe('covered');
  });

  it('satisfies a guard that needs many repeats of an event, while the context grows', () => {
    const { searched, reasons } = explore(counter(25));
    expect(reasons).toEqual([]);
    expect(searched.worlds).toBeLessThan(50);
  });

  it('reaches all targets despite an ever-growing context', () => {
    const { reasons, searched } = explore(
      counter(1),
      { ADD: Array.from({ length: 8 }, (_, n) => ({ type: 'ADD', n })) },
      { worlds: 200 },
    );
    expect(reasons).toEqual([]);
    expect(searched.worlds).toBeLessThan(60);
  });

  it('merges states that differ only in irrelevant context', () => {
    const machine = createMachine({
      id: 'm',
      context: { left: 12, seen: '', log: [] as unknown[] },
      initial: 'on',
      states: {
        on: {
          on: {
            LOOK: { actions: assign({ seen: ({ event }) => event.name }) },
            NOTE: { actions: assign(({ context, event }) => ({ ...context, log: [...context.log, event.name] })) },
            STEP: { actions: assign(({ context }) => ({ left: context.left - 1 })) },
          },
          always: { guard: ({ context: { left } }) => left === 0, target: 'off' },
        },
        off: {},
      },
    });
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
    const events = Object.fromEntries(['LOOK', 'NOTE'].map((type) => [type, names.map((name) => ({ type, name }))]));
    const { searched, reasons } = explore(machine, events);
    expect(reasons).toEqual([]);
    expect(searched.worlds).toBeLessThan(20);
    // Effect coverage also continues from such contexts.
    const { witnesses } = explore(machine, events, { worlds: 60 }, ['transitions', 'effects']).searched;
    for (const effect of ['LOOK[0]|changes seen again', 'NOTE[0]|changes log again'])
      expect([...witnesses.keys()]).toContain(`effects||m.on#${effect}`);
  });

  it('reaches a deep target (ten rounds of four moves) by preferring new extremes of numbers and lengths', () => {
    const machine = createMachine({
      id: 'm',
      context: { row: [null, null, null, null] as unknown[], rounds: 0 },
      initial: 'on',
      states: {
        on: {
          on: {
            PUT: {
              actions: assign({
                row: ({ context, event }) => context.row.with(context.row.indexOf(null), event.color),
              }),
              guard: ({ context }) => context.row.includes(null),
            },
            TAKE: { actions: assign({ row: ({ context, event }) => context.row.with(event.at, null) }) },
            DONE: {
              guard: ({ context }) => !context.row.includes(null),
              actions: assign({ row: () => [null, null, null, null], rounds: ({ context }) => context.rounds + 1 }),
            },
          },
          always: { guard: ({ context }) => context.rounds === 10, target: 'off' },
        },
        off: {},
      },
    });
    const events = {
      PUT: ['red', 'green', 'blue', 'white'].map((color) => ({ type: 'PUT', color })),
      TAKE: [0, 1, 2, 3].map((at) => ({ type: 'TAKE', at })),
    };
    expect(explore(machine, events).reasons).toEqual([]);
  });

  it('drops a step whose payload makes the context huge', () => {
    const machine = createMachine({
      id: 'm',
      context: { rows: [] as unknown[] },
      on: { SIZE: { actions: assign({ rows: ({ event }) => Array.from({ length: event.rows }, (_, row) => row) }) } },
    });
    const { searched, reasons } = explore(machine, { SIZE: [200_000, 2].map((rows) => ({ type: 'SIZE', rows })) });
    expect([reasons, searched.worlds]).toEqual([[], 2]);
  });

  it('stops at each bound and reports which one', () => {
    expect(explore(counter(1_000), {}, { worlds: 50 }).searched.ended).toBe('worlds');
    expect(explore(counter(1_000), {}, { patience: 30 }).searched.ended).toBe('patience');
    const { searched, reasons } = explore(counter(1_000), {}, { depth: 10 });
    expect(searched.ended).toBe('depth');
    expect(reasons[1]?.reason).toContain('worlds that were explored');
  });

  it.each(['worlds', 'depth', 'values', 'patience'] as const)('rejects 0 for the bound "%s"', (bound) => {
    expect(() => resolveSearchBounds({ [bound]: 0 })).toThrow(/use an integer greater than 0/);
  });

  it('is deterministic', () => {
    const once = () =>
      [...explore(counter(3), {}, {}, ['transitions', 'pairs']).searched.witnesses].map(([id, run]) => [id, run.depth]);
    expect(once()).toEqual(once());
  });
});

describe('an uncovered target', () => {
  it('has a reason: dead, no payload, source not reached, or timer never fired', () => {
    const machine = createMachine({
      id: 'm',
      initial: 'a',
      states: {
        a: { on: { GO: 'b', NONE: 'c' }, always: { guard: () => false, target: 'd' }, after: { 100: 'b' } },
        b: { after: { 50: 'a', 80: 'd' } },
        c: { on: { X: 'a' } },
        d: { on: { Y: 'a' } },
        island: { on: { Z: 'a' } },
      },
    });
    const { reasons } = explore(machine, { NONE: [] });
    expect(Object.fromEntries(reasons.map(({ title, code, reason }) => [title, `${code}: ${reason}`]))).toMatchObject({
      'a → c on NONE': 'value: there is no event of type NONE to send; give cases or a schema for it',
      'b → d after 80 ms': expect.stringMatching(/^delay: b was left each time before its time had come/),
      'c → a on X': expect.stringMatching(/^source: c was not reached in the \d+ worlds that these values lead to/),
      'island → a on Z': 'dead: no path of the chart leads to island',
    });
  });

  it('has a reason that names the thrown error which blocked it', () => {
    const broken = {} as { readonly limit: () => number };
    const machine = createMachine({
      id: 'm',
      initial: 'a',
      states: {
        a: { after: { 100: { guard: () => broken.limit() > 1, target: 'b' } }, on: { GO: 'ab', IN: 'c', ON: 'c2' } },
        ab: {},
        b: {},
        c: {
          entry: assign(() => {
            throw new Error('no entry');
          }),
        },
        c2: { always: 'c' },
      },
    });
    const { reasons } = explore(machine, {}, {}, ['transitions', 'guards']);
    expect(Object.fromEntries(reasons.map(({ title, code, reason }) => [title, `${code}: ${reason}`]))).toEqual({
      'a → b after 100 ms when guard': 'threw: its guard threw: broken.limit is not a function',
      'guard true of a → b after 100 ms when guard': 'threw: its guard threw: broken.limit is not a function',
      'guard false of a → b after 100 ms when guard': 'threw: its guard threw: broken.limit is not a function',
      'a → c on IN': 'threw: the machine threw: no entry',
      'a → c2 on ON': 'threw: the machine threw instead: no entry',
      'c2 → c always': expect.stringContaining('c2'),
    });
  });
});
