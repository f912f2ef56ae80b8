import { swim } from '@synod/machines/swim';
import type { TraceRecord } from '@synod/protocol';
import { createTestCluster } from '@synod/runtime';
import { connectPage, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import { type InspectorServer, startInspector } from '../src/index.ts';
import { type Publisher, publishTrace } from '../src/publisher/publisher.ts';

const running: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  for (const each of running.splice(0).reverse()) await each.stop();
});

/** A trace that starts with the actor's current state for each subscriber. */
function system() {
  const listeners = new Set<(record: TraceRecord) => void>();
  return {
    subscribers: () => listeners.size,
    say: (record: TraceRecord) => {
      for (const listener of listeners) listener(record);
    },
    trace$: {
      subscribe(next: (record: TraceRecord) => void) {
        listeners.add(next);
        next(fakeSpawn('n1'));
        return { unsubscribe: () => void listeners.delete(next) };
      },
    },
  };
}

const publish = (
  inspector: Pick<InspectorServer, 'publishUrl' | 'publisherToken'>,
  trace$: ReturnType<typeof system>['trace$'],
): Publisher => {
  const publisher = publishTrace({
    url: inspector.publishUrl,
    token: inspector.publisherToken,
    node: 'n1',
    about: { pid: 5 },
    trace$,
  });
  running.push(publisher);
  return publisher;
};

describe('a publisher', () => {
  it('sends its node name and its records', async () => {
    const inspector = await startInspector({ background: true });
    running.push(inspector);
    const { say, trace$ } = system();
    publish(inspector, trace$);
    await expect.poll(() => inspector.world.n1?.actors['light@n1']?.state).toBe('red');
    say(fakeStep('n1', 'green', 1));
    await expect.poll(() => inspector.world.n1?.actors['light@n1']?.state).toBe('green');
    expect(inspector.world.n1).toMatchObject({ up: true, about: { node: 'n1', pid: 5 } });
  });

  it.each([
    ['token', (inspector: InspectorServer) => ({ publishUrl: inspector.publishUrl, publisherToken: 'wrong' })],
    [
      'url (status 404)',
      ({ publishUrl, publisherToken }: InspectorServer) => ({ publishUrl: `${publishUrl}x`, publisherToken }),
    ],
  ])('says that the inspector refuses its %s', async (what, addressOf) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const inspector = await startInspector();
    running.push(inspector);
    publish(addressOf(inspector), system().trace$);
    await expect.poll(() => warn.mock.calls).toEqual([[expect.stringContaining(`Check the ${what}`)]]);
  });

  it('leaves out the actors of the membership, and notes its changes', async () => {
    const inspector = await startInspector({ background: true });
    running.push(inspector);
    const { publishUrl: url, publisherToken: token } = inspector;
    const test = await createTestCluster({ nodes: ['a', 'b'], membership: swim({ seeds: ['a'] }), log: false });
    running.push(test);
    const { a, b } = test.nodes;
    for (const each of [a, b]) await each.spawn('app', createMachine({}));
    const page = await connectPage(inspector);
    running.push(publishTrace({ url, token, node: 'a', trace$: a.trace$ }));
    running.push(publishTrace({ url, token, node: 'b', trace$: b.trace$, membership: true }));
    const actorsOf = (node: string) => Object.keys(inspector.world[node]?.actors ?? {});
    await expect.poll(() => [actorsOf('a'), actorsOf('b').length]).toEqual([['app@a'], 3]);
    await test.kill('b');
    await test.clock.advance(30_000);
    await expect.poll(() => JSON.stringify(page.frames)).toContain('a sees that b has failed.');
    expect(actorsOf('a')).toEqual(['app@a']);
  });

  it('does not subscribe to the trace while there is no inspector', async () => {
    const { subscribers, trace$ } = system();
    const publisher = publish({ publishUrl: 'ws://127.0.0.1:9/publish', publisherToken: 'x' }, trace$);
    await publisher.stop();
    expect(subscribers()).toBe(0);
  });

  it('creates no records while unwatched, and sends the current state when a page connects', async () => {
    const inspector = await startInspector();
    running.push(inspector);
    const { say, subscribers, trace$ } = system();
    publish(inspector, trace$);
    await expect.poll(() => inspector.world.n1?.up).toBe(true);
    expect([subscribers(), inspector.world.n1?.actors]).toEqual([0, {}]);
    const first = await connectPage(inspector);
    await expect.poll(() => inspector.world.n1?.actors['light@n1']?.state).toBe('red');
    first.socket.close();
    await expect.poll(() => subscribers(), { timeout: 8_000 }).toBe(0);
    say(fakeStep('n1', 'green', 1));
    await connectPage(inspector);
    await expect.poll(() => subscribers()).toBe(1);
    say(fakeStep('n1', 'green', 2));
    await expect.poll(() => inspector.world.n1?.actors['light@n1']?.context).toEqual({ count: 2 });
    expect(inspector.world.n1?.up).toBe(true);
  });

  it('reconnects to a restarted inspector and sends the current state', async () => {
    const first = await startInspector({ background: true });
    const { trace$, subscribers } = system();
    const { port } = first;
    // Give the second inspector the first one's token, as a launcher would.
    publish(first, trace$);
    await expect.poll(() => first.world.n1?.up).toBe(true);
    await first.stop();
    await expect.poll(() => subscribers()).toBe(0);
    const second = await startInspector({ background: true, port, publisherToken: first.publisherToken });
    running.push(second);
    await expect.poll(() => second.world.n1?.actors['light@n1']?.state, { timeout: 10_000 }).toBe('red');
  });

  it('disconnects when stopped', async () => {
    const inspector = await startInspector({ background: true });
    running.push(inspector);
    const { say, trace$, subscribers } = system();
    const publisher = publish(inspector, trace$);
    await expect.poll(() => inspector.world.n1?.up).toBe(true);
    say(fakeStep('n1', 'green', 1));
    await publisher.stop();
    await expect
      .poll(() => inspector.world.n1)
      .toMatchObject({ up: false, actors: { 'light@n1': { state: 'green', phase: 'crashed' } } });
    expect(subscribers()).toBe(0);
  });
});
