import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { chartOf } from '@synod/protocol';
import { collectRecords, connectPublisher, summariseRecord } from '@synod/test-support/inspector';
import { describe, expect, it, vi } from 'vitest';
import { assign, createActor, createMachine, fromCallback, fromPromise, type InspectionEvent, setup } from 'xstate';
import { type InspectorServer, startInspector } from '../src/index.ts';
import { labelledChartOf } from '../src/model/code/labels.ts';
import { createSynodInspector, type SynodInspector } from '../src/record/inspector.ts';
import { shopMachine } from './support/apps.ts';
import { useCleanup } from './support/cleanup.ts';

const later = useCleanup();

const start = async (): Promise<InspectorServer> => later(await startInspector());
const inspect = ({ appUrl: url }: Pick<InspectorServer, 'appUrl'>, name = 'app'): SynodInspector =>
  later(createSynodInspector({ url, name }));

describe('createSynodInspector', () => {
  it('traces microsteps, exact transitions, actions, timers and messages', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const actor = createActor(shopMachine, { inspect: inspect(inspector) }).start();
    actor.send({ type: 'ADD', items: 2 });
    actor.send({ type: 'PAY' });
    await expect.poll(() => records().map(summariseRecord)).toContain('stop shop');
    expect(records().map(summariseRecord)).toEqual([
      'spawn shop "open"',
      'spawn stock "active" of shop',
      'transition shop xstate.init "open" [!spawnChild]',
      'receive shop ADD',
      'transition shop ADD "open" [shop.open#ADD[0]]',
      'receive shop PAY',
      'transition shop PAY "paying" [shop.open#PAY[1], !sendTo, !raise, !spawnChild]',
      'timer.set shop xstate.after.patience.shop.paying 60000',
      'transition shop COUNT "paying" [shop.paying#COUNT[0], !greet]',
      'send shop stock',
      'deliver shop stock',
      'receive stock PING from shop',
      'send stock shop',
      'deliver stock shop',
      'spawn price "active" of shop',
      'receive shop PONG from stock',
      'transition shop PONG "paying" [shop#PONG[0], !greet]',
      'receive price xstate.promise.resolve',
      'transition price xstate.promise.resolve "done" [promise.active#done[0]]',
      'send price shop',
      'deliver price shop',
      'receive shop xstate.done.actor.0.shop.paying from price',
      'transition shop xstate.done.actor.0.shop.paying "deciding" [shop.paying#xstate.done.actor.0.shop.paying[0], !stopChild]',
      'timer.cancelled shop xstate.after.patience.shop.paying',
      'transition shop xstate.done.actor.0.shop.paying "sold" [shop.deciding#always[0], !emit]',
      'emit shop sold',
      'timer.set shop xstate.after.pause.shop.sold 5',
      'stop price',
      'timer.fired shop xstate.after.pause.shop.sold',
      'receive shop xstate.after.pause.shop.sold',
      'transition shop xstate.after.pause.shop.sold "closed" [shop.sold#xstate.after.pause.shop.sold[0]]',
      'stop stock',
      'stop shop',
    ]);
    const shop = inspector.world.app?.actors['shop@app'];
    expect(shop?.chart).toMatchObject(chartOf(shopMachine));
    expect(shop?.chart).toEqual(labelledChartOf(shopMachine));
    expect(shop?.context).toEqual({ items: 2, price: 42 });
  });

  it('reports guard results, attaching eventless guards to the transition that they enabled', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const machine = setup({
      guards: { isFull: () => false, isPaid: () => true, isLate: () => false },
    }).createMachine({
      id: 'm',
      initial: 'a',
      states: {
        a: { on: { GO: [{ guard: 'isFull' }, { guard: 'isPaid', target: 'b' }] } },
        b: { always: { guard: 'isPaid', target: 'c' } },
        c: { always: { guard: 'isLate', target: 'a' } },
      },
    });
    const actor = createActor(machine, { inspect: inspect(inspector) }).start();
    await expect.poll(() => records().length).toBe(1);
    actor.send({ type: 'GO' });
    const reported = () =>
      records().flatMap((record) =>
        record.type !== 'transition'
          ? []
          : [(record.guards ?? []).map(({ transition, outcome }) => `${transition} ${outcome}`)],
      );
    await expect.poll(reported).toEqual([
      ['m.a#GO[0] false', 'm.a#GO[1] true'],
      ['m.b#always[0] true', 'm.c#always[0] false'],
    ]);
  });

  it('reports the transitions to the initial state', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const machine = createMachine({ id: 'm', initial: 'a', states: { a: { always: 'b' }, b: {} } });
    createActor(machine, { inspect: inspect(inspector) }).start();
    const expected = ['spawn m "b"', 'transition m xstate.init "b" [m.a#always[0]]'];
    await expect.poll(() => records().map(summariseRecord)).toEqual(expected);
  });

  it('reports failed promises, guards and actions, and events that arrive too late', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const throwing = () => {
      throw new Error('no luck');
    };
    const fails = fromPromise(() => Promise.reject(new Error('no answer')));
    const machine = createMachine({
      on: { ACT: { actions: throwing }, ASK: { guard: throwing }, CALL: '.calling' },
      initial: 'idle',
      states: { idle: {}, calling: { invoke: { src: fails, id: 'call', onError: 'idle' } } },
    });
    const each = (event: string) => {
      const actor = createActor(machine, { inspect: inspect(inspector, event), id: event });
      actor.subscribe({ error: () => {} });
      actor.start().send({ type: event });
      return actor;
    };
    const [acted] = ['ACT', 'ASK', 'CALL'].map(each);
    await expect
      .poll(() => records().map(summariseRecord))
      .toEqual(
        expect.arrayContaining([
          'receive ACT ACT',
          'crash ACT no luck',
          'receive ASK ASK',
          expect.stringMatching(/^crash ASK .*no luck/s),
          'crash call no answer',
          expect.stringMatching(/^transition CALL xstate.error.actor.call "idle"/),
        ]),
      );
    // XState also prints a warning.
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    acted?.send({ type: 'LATE' });
    await expect.poll(() => records().map(summariseRecord)).toContain('drop dead-letter LATE');
  });

  it('sends the current state and running timers to an inspector that starts later', async () => {
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    const first = await startInspector();
    const { port, appUrl } = first;
    await first.stop();
    const actor = createActor(shopMachine, {
      inspect: inspect({ appUrl }),
    }).start();
    for (let count = 0; count < 3_000; count++) actor.send({ type: 'ADD', items: 1 });
    actor.send({ type: 'PAY' });
    actor.send({ type: 'CANCEL' });
    const appToken = new URL(appUrl).searchParams.get('token') ?? '';
    const second = later(await startInspector({ port, appToken }));
    const records = await collectRecords(second);
    await expect.poll(() => second.world.app?.actors['shop@app']?.state, { timeout: 10_000 }).toBe('open');
    expect(second.world.app?.actors['shop@app']?.context).toMatchObject({ items: 3_000 });
    await expect
      .poll(() => records().map(summariseRecord))
      .toContainEqual(expect.stringMatching(/^note TRACE_SKIPPED 2000 records/));
    actor.send({ type: 'ADD', items: 1 });
    await expect.poll(() => second.world.app?.actors['shop@app']?.context).toMatchObject({ items: 3_001 });
    actor.stop();
  });

  it('warns once, without the token, if it cannot connect', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    const appUrl = `${(await start()).publishUrl}?token=wrong`;
    for (const name of ['a', 'b']) inspect({ appUrl }, name);
    await expect.poll(() => warn.mock.calls).toEqual([[expect.stringMatching(/^INSPECTOR_UNREACHABLE(?!.*wrong)/)]]);
  });

  it('buffers the start of a run while connecting', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const machine = createMachine({ id: 'm', on: { GO: {} } });
    const actor = createActor(machine, { inspect: inspect(inspector) }).start();
    for (let count = 0; count < 100; count++) actor.send({ type: 'GO' });
    await expect.poll(() => records().filter(({ type }) => type === 'receive').length).toBe(100);
  });

  it('gives unique names to many root actors and their children', async () => {
    const inspector = await start();
    const observer = inspect(inspector);
    const child = fromCallback(() => {});
    const parent = createMachine({
      id: 'parent',
      context: { refs: [] as unknown[] },
      entry: assign({ refs: ({ spawn }) => Array.from({ length: 150 }, () => spawn(child, { id: 'worker' })) }),
    });
    const roots = [
      createActor(parent, { inspect: observer }).start(),
      createActor(parent, { inspect: observer }).start(),
    ];
    await expect.poll(() => Object.keys(inspector.world.app?.actors ?? {}).length).toBe(302);
    expect(Object.keys(inspector.world.app?.actors ?? {})).toEqual(
      expect.arrayContaining(['parent@app', 'parent-2@app', 'worker@app', 'worker-300@app']),
    );
    const names = () => Object.values(inspector.world.app?.actors ?? {}).filter(({ phase }) => phase === 'running');
    roots[0]?.stop();
    await expect.poll(() => names().length).toBeLessThan(302);
  });

  it('never throws into the app, even if reading its values throws', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const hostile = Object.defineProperty({}, 'x', {
      enumerable: true,
      get: () => {
        throw new Error('do not look');
      },
    });
    const machine = createMachine({
      id: 'm',
      context: { hostile },
      on: { GO: { actions: assign({ hostile: () => ({ ...{}, hostile }) }) } },
    });
    const observer = inspect(inspector);
    const actor = createActor(machine, { inspect: observer }).start();
    actor.send({ type: 'GO' });
    observer.next({ type: '@xstate.event', actorRef: null } as unknown as InspectionEvent);
    await expect
      .poll(() => records().map(summariseRecord))
      .toEqual(
        expect.arrayContaining(['transition m GO {} [m#GO[0]]', expect.stringMatching(/^note INSPECTION_FAILED/)]),
      );
    expect(inspector.world.app?.actors['m@app']?.context).toEqual({
      hostile: { hostile: { x: { $: 'more', id: expect.any(String), text: '(getter)' } } },
    });
    expect(actor.getSnapshot().status).toBe('active');
  });

  it('does not duplicate an actor when the app sends it the XState init event', async () => {
    const inspector = await start();
    const actor = createActor(createMachine({ id: 'm', initial: 'a', states: { a: { on: { GO: 'b' } }, b: {} } }), {
      inspect: inspect(inspector),
    }).start();
    await expect.poll(() => inspector.world.app?.actors['m@app']?.state).toBe('a');
    actor.send({ type: 'xstate.init' } as never);
    actor.send({ type: 'GO' });
    await expect.poll(() => inspector.world.app?.actors['m@app']?.state).toBe('b');
    expect(Object.keys(inspector.world.app?.actors ?? {})).toEqual(['m@app']);
  });

  it('handles hundreds of large actors, and reports an oversized chart', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const text = 'x'.repeat(240);
    const context = { rows: Array.from({ length: 24 }, () => [text, text, text]) };
    const machine = createMachine({ id: 'm', context, initial: 'a', states: { a: { on: { GO: 'b' } }, b: {} } });
    const huge = createMachine({ id: 'huge', description: 'x'.repeat(5_000_000) });
    const { next } = inspect(inspector);
    createActor(huge, { inspect: next }).start();
    const actors = Array.from({ length: 300 }, (_, at) =>
      createActor(machine, { id: `a${at}`, inspect: next }).start(),
    );
    await expect.poll(() => Object.keys(inspector.world.app?.actors ?? {}).length, { timeout: 10_000 }).toBe(300);
    for (const actor of actors) actor.send({ type: 'GO' });
    await expect.poll(() => inspector.world.app?.actors['a299@app']?.state, { timeout: 10_000 }).toBe('b');
    await expect
      .poll(() => records().map(summariseRecord), { timeout: 10_000 })
      .toContainEqual(expect.stringMatching(/^note RECORD_TOO_LARGE .*spawn/));
  });

  it('reports a failed actor without throwing, whatever value was thrown', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const machine = createMachine({
      id: 'm',
      on: {
        GO: {
          actions: () => {
            throw Object.create(null);
          },
        },
      },
    });
    const actor = createActor(machine, { inspect: inspect(inspector) });
    actor.subscribe({ error: () => {} });
    actor.start();
    await expect.poll(() => records().map(summariseRecord)).toContainEqual(expect.stringMatching(/^spawn m/));
    actor.send({ type: 'GO' });
    await expect.poll(() => records().map(summariseRecord)).toContainEqual(expect.stringMatching(/^crash m/));
  });

  it('is refused with NODE_TAKEN while its name is in use, and connects once the name is free', async () => {
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    const inspector = await start();
    const { socket } = await connectPublisher(inspector, 'app');
    const records = await collectRecords(inspector);
    createActor(shopMachine, { inspect: inspect(inspector) }).start();
    await expect.poll(() => inspector.world.app?.up).toBe(true);
    await expect.poll(() => records().map(summariseRecord)).toContainEqual(expect.stringMatching(/^note NODE_TAKEN/));
    expect(inspector.world.app?.actors).toEqual({});
    socket.close();
    await expect.poll(() => inspector.world.app?.actors['shop@app']?.state, { timeout: 10_000 }).toBe('open');
  });

  it('does not keep an app alive, and loses no records when it exits', async () => {
    const inspector = await start();
    const records = await collectRecords(inspector);
    const script = `
      import { createActor, createMachine } from 'xstate';
      import { createSynodInspector } from '@synod/inspector/xstate';
      const machine = createMachine({ id: 'm', initial: 'a', states: { a: { on: { GO: 'b' } }, b: {} } });
      const inspect = createSynodInspector({ url: process.env.INSPECTOR, name: 'short' });
      createActor(machine, { inspect }).start().send({ type: 'GO' });`;
    // Import the built package by name, as an app would.
    const cwd = join(fileURLToPath(new URL('.', import.meta.url)), '..');
    const env = { PATH: process.env.PATH, INSPECTOR: inspector.appUrl };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
      cwd,
      env,
    });
    expect([stdout, stderr]).toEqual(['', '']);
    await expect.poll(() => records().map(summariseRecord)).toContain('transition m GO "b" [m.a#GO[0]]');
    await expect.poll(() => inspector.world.short?.up).toBe(false);
  });
});
