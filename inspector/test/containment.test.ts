import { collectRecords, summariseRecord } from '@synod/test-support/inspector';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createActor, createMachine, type InspectionEvent } from 'xstate';
import { startInspector } from '../src/index.ts';
import { publish } from '../src/publisher/connection.ts';
import type { PublisherSocket } from '../src/publisher/stream.ts';
import { createSynodInspector, type SynodInspectorOptions } from '../src/record/inspector.ts';
import { useCleanup } from './support/cleanup.ts';

const later = useCleanup();

const door = createMachine({
  id: 'door',
  context: { key: { fits: true } },
  initial: 'shut',
  states: { shut: { on: { OPEN: { guard: ({ context }) => context.key.fits, target: 'open' } } }, open: {} },
});

const refuse = (): never => {
  throw new Error('refused');
};

const warnings: string[] = [];
beforeEach(() => {
  warnings.length = 0;
  const warn = vi.spyOn(console, 'warn').mockImplementation((text) => void warnings.push(text));
  onTestFinished(() => warn.mockRestore());
});

function openDoor(inspect: ReturnType<typeof createSynodInspector>): void {
  const actor = createActor(door, { inspect }).start();
  actor.send({ type: 'OPEN' });
  expect(actor.getSnapshot().value).toBe('open');
}

describe('an inspector does not throw into its app', () => {
  it.each([
    [{ url: '7500/publish?token=hush' }, 'must begin with ws://'],
    [{ name: "Ann's phone" }, 'not a valid app name'],
    [{ limits: { depth: 0 } }, 'limits.depth'],
    [null, 'null'],
  ])('for the options %j, but warns once', async (options, cause) => {
    for (const _ of [1, 2]) {
      const inspect = createSynodInspector(options as SynodInspectorOptions);
      openDoor(inspect);
      await inspect.stop();
    }
    expect(warnings).toEqual([expect.stringMatching(new RegExp(`^INSPECTION_FAILED(?!.*hush).*${cause}`))]);
  });

  it('for a malformed or hostile event, but notes it', async () => {
    const inspector = later(await startInspector());
    const records = await collectRecords(inspector);
    const inspect = later(createSynodInspector({ url: inspector.appUrl, acceptEvents: true }));
    const hostile = new Proxy({}, { get: refuse });
    const events = [
      undefined,
      hostile,
      { actorRef: hostile },
      { actorRef: { system: 1 } },
      { type: '@xstate.snapshot' },
    ];
    for (const event of events) inspect.next(event as InspectionEvent);
    openDoor(inspect);
    await expect.poll(() => inspector.world.app?.actors['door@app']?.state).toBe('open');
    await expect
      .poll(() => records().filter((record) => summariseRecord(record).startsWith('note INSPECTION_FAILED')))
      .toHaveLength(5);
  });

  it('if stack traces throw', async () => {
    const inspect = later(createSynodInspector({ url: later(await startInspector()).appUrl }));
    const { prepareStackTrace } = Error;
    Error.prepareStackTrace = refuse;
    try {
      openDoor(inspect);
    } finally {
      Error.prepareStackTrace = prepareStackTrace;
    }
  });

  it('for an actor that cannot be read at a new connection, and shows the others', async () => {
    const appToken = 'a token for both servers';
    const first = await startInspector({ appToken });
    const inspect = later(createSynodInspector({ url: `${first.publishUrl}?token=old`, token: appToken }));
    const { proxy: context, revoke } = Proxy.revocable({}, {});
    const hostile = createActor(createMachine({ id: 'hostile' }), { inspect }).start();
    openDoor(inspect);
    await expect.poll(() => first.world.app?.actors['door@app']?.state).toBe('open');
    const kept = createActor(door, { inspect, id: 'kept' }).start();
    Object.assign(hostile.getSnapshot(), { context });
    revoke();
    const { port } = first;
    await first.stop();
    const second = later(await startInspector({ port, appToken }));
    await expect.poll(() => second.world.app?.actors['kept@app']?.state).toBe(kept.getSnapshot().value);
    expect(hostile.getSnapshot().status).toBe('active');
  });

  it.each(['header', 'record', 'reply'])(
    'if its socket throws for a %s, but reports it and connects again',
    async (at) => {
      vi.useFakeTimers();
      onTestFinished(() => void vi.useRealTimers());
      const sockets = [] as PublisherSocket[];
      const failed = vi.fn();
      const connect = () => {
        const send = (text: string) => void (text.includes(at) && refuse());
        const socket = { readyState: 1, send, close: refuse, terminate: refuse } as unknown as PublisherSocket;
        setTimeout(() => socket.onopen?.());
        setTimeout(() => socket.onmessage?.({ data: 'request' }), 50);
        sockets.push(socket);
        return socket;
      };
      const publisher = publish({
        connect,
        failed,
        header: { type: 'header' } as never,
        encode: () => 'record',
        heard: (_, reply) => reply('reply'),
        trace$: {
          subscribe(next) {
            const timer = setInterval(next, 10, {});
            return { unsubscribe: () => clearInterval(timer) };
          },
        },
      });
      while (sockets.length < 5) await vi.advanceTimersToNextTimerAsync();
      expect(failed.mock.calls).toEqual([[expect.stringContaining('refused')]]);
      await Promise.all([publisher.stop(), vi.advanceTimersByTimeAsync(1_000)]);
      expect(vi.getTimerCount()).toBe(0);
    },
  );
});
