/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
// biome-ignore-all lint/suspicious/noConsole: the actions under test log
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine, enqueueActions } from 'xstate';
import { replayRun } from '../../src/findings/replay.ts';
import { type AppProperty, explore, searchMachine } from '../../src/index.ts';

type Action = (args: any) => unknown;

const track = vi.fn();
const machineWith = (actions: unknown, go: object, entry?: Action) =>
  createMachine({
    context: () => ({ user: { name: 'a' }, rows: [{ ok: false }], n: 0 }),
    entry,
    initial: 'a',
    states: { a: { on: { CHANGE: { actions }, GO: { target: 'b', ...go } } }, b: {} },
  } as never);
const RUNS = { runs: 10, length: 5, seed: 1 };

describe('an action that changes the context among other effects', () => {
  const NEVER_B: AppProperty = { name: 'p', kind: 'always', holds: ({ value }) => value !== 'b' };
  const guard = ({ context }: any) => context.rows.some((row: any) => row.ok);
  const approve = (row: any) => Object.assign(row, { ok: true });
  const push: Action = ({ context }) => track(context.rows.push({ ok: true }));

  it.each<Action>([
    push,
    ({ context: { rows } }) => track(rows[0].ok++),
    ({ context }) => track(approve(context.rows.at(0))),
    ({ context }) => track(context.rows.map(approve)),
    ({ context }) => context.rows.map((row: any) => track(row.ok++)),
    async (args) => {
      const { rows } = args.context;
      for (const row of rows) row.ok = true;
      await track();
    },
    enqueueActions(({ context, enqueue }) => enqueue(() => track(context.rows[0].ok++))) as never,
  ])('is a gap if the field decides (%#)', async (action) => {
    const { verdict, gaps } = await searchMachine(machineWith(action, { guard }), { properties: [NEVER_B] });
    expect([verdict, gaps.join()]).toEqual(['unknown', expect.stringContaining('changes "context.rows"')]);
    expect(track).not.toHaveBeenCalled();
  });

  it('is a gap if the change can make other code throw', async () => {
    const actions = assign({ n: ({ context }: any) => context.user.name.length });
    const machine = machineWith(({ context }: any) => track(delete context.user), { actions });
    expect((await searchMachine(machine)).verdict).toBe('unknown');
  });

  it('causes no violation', async () => {
    const properties: AppProperty[] = [{ name: 'p', kind: 'eventually', holds: ({ value }) => value === 'b' }];
    expect((await searchMachine(machineWith(push, { guard }), { properties })).verdict).toBe('unknown');
  });

  it('is a gap in random runs', async () => {
    expect((await explore(machineWith(push, { guard }), { ...RUNS, properties: [NEVER_B] })).gaps).toHaveLength(1);
  });

  it('hides no verdict if the field decides nothing', async () => {
    const machine = machineWith([], { actions: push });
    const options = { properties: [NEVER_B] };
    expect((await searchMachine(machine)).verdict).toBe('holds');
    const { failures } = await searchMachine(machine, options);
    expect(replayRun(machine, failures[0] as never, options)?.property).toBe('p');
  });
});

describe.each([
  ['check', (machine: any) => searchMachine(machine)],
  ['sim', (machine: any) => searchMachine(machine, { seeds: { from: 1, to: 10 }, maxDepth: 5 })],
  ['property', (machine: any) => explore(machine, RUNS)],
])('an action without effects in %s', (_, run) => {
  const logName: Action = ({ context }) => console.info(context.user.name.toUpperCase());

  it.each<Action>([
    logName,
    ({ context }) => {
      if (!context.user) throw new Error('No user');
    },
  ])('shows its error (%#)', async (actions) => {
    const { failures } = await run(machineWith(assign({ user: null }), { actions }));
    expect(failures).toMatchObject([{ steps: [{ send: { type: 'CHANGE' } }, { send: { type: 'GO' } }] }]);
  });

  it('prints nothing', async () => {
    const info = vi.spyOn(console, 'info');
    onTestFinished(() => info.mockRestore());
    expect((await run(machineWith(logName, {}, logName))).failures).toEqual([]);
    expect(info).not.toHaveBeenCalled();
  });

  it('is not run if it is a placeholder, or reads what the app sets up elsewhere', async () => {
    const page: any = {};
    const save = () => {
      throw new Error('Not implemented');
    };
    const actions = ['save', () => console.info(page.player.id), () => console.info((globalThis as any).page.id)];
    expect((await run(machineWith(actions, {}).provide({ actions: { save } }))).failures).toEqual([]);
  });
});

it('lists an action that has run in its step, and not as skipped', async () => {
  const report = () => console.info('Going');
  const machine = machineWith([], { actions: report });
  const properties: AppProperty[] = [{ name: 'p', kind: 'always', holds: ({ value }) => value !== 'b' }];
  expect(JSON.stringify((await explore(machine, { ...RUNS, properties })).failures)).toContain('"actions":["report"]');
  expect((await searchMachine(machine)).bounds.join()).not.toContain('not run');
});
