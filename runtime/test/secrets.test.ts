import { inspect } from 'node:util';
import { chandyLamport } from '@synod/machines/chandy-lamport';
import {
  defineProtocol,
  encodeRecording,
  type HostValues,
  type Received,
  rulesFor,
  secret,
  type TraceRecord,
} from '@synod/protocol';
import { firstValueFrom } from 'rxjs';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { setup } from 'xstate';
import { createMemoryNetwork, createVirtualClock, type LogEntry } from '../src/index.ts';
import { together } from './cluster/support.ts';
import { ofType, traced } from './support.ts';

const PIN = 'pin-7391';
const MASTER = 'master-5522';

type Unlock = { readonly type: 'Unlock'; readonly pin: string };
type Opened = { readonly type: 'opened'; readonly master: string } & HostValues;

const { types, act } = rulesFor<{
  context: { readonly master: string; readonly tried: readonly { readonly pin: string }[] };
  event: (Received<Unlock> & HostValues) | ({ readonly type: 'vault.fail' } & HostValues);
  input: { readonly master: string };
  message: { readonly type: 'Unlocked'; readonly master: string };
  emitted: Opened;
}>();

const actions = {
  open: act('Unlock', ({ master, tried }, { pin, entropy, wall }) => ({
    change: { tried: [...tried, { pin }] },
    reply: { type: 'Unlocked', master },
    emit: { type: 'opened', master, entropy, wall },
  })),
  fail: act(({ master }) => {
    throw new Error(`cannot use ${master}`);
  }),
};

const vault = defineProtocol({
  name: 'vault',
  machine: setup({ types, actions }).createMachine({
    context: ({ input }) => ({ master: input.master, tried: [] }),
    on: { Unlock: { actions: 'open' }, 'vault.fail': { actions: 'fail' } },
  }),
  messages: { Unlock: v.object({ type: v.literal('Unlock'), pin: secret(v.pipe(v.string(), v.startsWith('pin'))) }) },
  secrets: ['master'],
  needs: ['entropy', 'wall'],
});

const unlock: Unlock = { type: 'Unlock', pin: PIN };

/** The vault on `b`, and a node `a` that runs nothing. */
async function pair() {
  const network = createMemoryNetwork({ serialise: true });
  const clock = createVirtualClock(5_000);
  const log = [] as LogEntry[];
  const start = async (node: string) => {
    const started = await traced({
      node,
      clock,
      seed: 1,
      transport: network.transport(),
      log: (entry) => log.push(entry),
    });
    onTestFinished(() => started.system.kill());
    return started;
  };
  const a = await start('a');
  const b = await start('b');
  const actor = await b.system.spawn('vault', vault, { input: { master: MASTER } });
  const opened: Opened[] = [];
  actor.on('opened', (event) => opened.push(event));
  return { a, b, actor, clock, log, opened };
}

function expectNoSecrets(trace: readonly TraceRecord[], ...more: readonly unknown[]): void {
  const all = { depth: null, maxArrayLength: null, maxStringLength: null };
  const text = inspect([trace, more], all) + trace.map((record) => encodeRecording(record, {})).join();
  expect(text).toContain('(secret)');
  for (const value of [PIN, MASTER]) expect(text).not.toContain(value);
}

describe('a secret reaches the machine and its embedder, but', () => {
  it('no trace of the sender, of the receiver, or of a late subscriber', async () => {
    const { a, b, clock, log, opened } = await pair();
    const answer = a.system.ask('vault@b', unlock);
    await clock.advance(1);
    expect(await answer).toEqual({ type: 'Unlocked', master: MASTER });
    const late: TraceRecord[] = [];
    b.system.trace$.subscribe((record) => late.push(record)).unsubscribe();
    for (const trace of [a.trace, b.trace, late]) expectNoSecrets(trace, log);
    expect(opened).toMatchObject([{ master: MASTER }]);
    expect(JSON.stringify(b.trace)).not.toContain(opened[0]?.entropy);
  });

  it('no error about an invalid message, and none that the machine throws', async () => {
    const { a, b, actor, clock, log } = await pair();
    a.system.send('vault@b', { ...unlock, pin: `no ${PIN}` });
    await clock.advance(1);
    actor.send({ type: 'vault.fail' });
    await clock.advance(1);
    expect(log.map(({ code }) => code)).toEqual(['MESSAGE_INVALID', 'ACTOR_CRASHED']);
    expectNoSecrets([...a.trace, ...b.trace], log);
  });

  it('no node that observes the actor', async () => {
    const { a, b, clock } = await pair();
    const observed = firstValueFrom(a.system.at('b').actor('vault').snapshots$);
    await clock.advance(1);
    expect((await observed).context).toEqual({ master: '(secret)', tried: [] });
    expectNoSecrets([...a.trace, ...b.trace]);
  });

  it('no trace of a topic', async () => {
    const { node, clock } = await together(['n1', 'n2']);
    const heard = firstValueFrom(node('n2').system.cluster.topics.subscribe('doors'));
    await clock.advance(2_000);
    node('n1').system.cluster.topics.publish('doors', unlock);
    await clock.advance(1);
    expect((await heard).message).toEqual(unlock);
    expectNoSecrets([...node('n1').trace, ...node('n2').trace]);
  });

  it('no trace of a snapshot of the system, which itself has the secret', async () => {
    const network = createMemoryNetwork({ serialise: true });
    const clock = createVirtualClock();
    const start = (node: string) =>
      traced({ node, clock, transport: network.transport(), snapshots: chandyLamport({ nodes: ['a', 'b'] }) });
    const a = await start('a');
    const b = await start('b');
    for (const { system } of [a, b]) {
      onTestFinished(() => system.kill());
      await system.spawn('vault', vault, { input: { master: MASTER } });
    }
    const taken = a.system.snapshot();
    b.system.send('vault@a', unlock);
    await clock.advance(100);
    expect(inspect(await taken, { depth: null })).toContain(MASTER);
    expectNoSecrets([...a.trace, ...b.trace]);
    const parts = ofType(b.trace, 'send').filter(({ message }) => message.type === 'SnapshotPart');
    expect(parts).toMatchObject([{ message: { bytes: '(secret)' } }]);
  });
});

it('each event gets fresh `entropy` and the real `wall` time, regardless of seed and payload', async () => {
  const drawn: Opened[] = [];
  for (const { b, clock, opened } of [await pair(), await pair()]) {
    for (const _ of [1, 2]) b.system.send('vault@b', { ...unlock, entropy: 'chosen', wall: 1 });
    await clock.advance(0);
    drawn.push(...opened);
  }
  for (const each of drawn)
    expect(each).toMatchObject({ entropy: expect.stringMatching(/^[0-9a-f]{64}$/), wall: 5_000 });
  expect(new Set(drawn.map(({ entropy }) => entropy)).size).toBe(4);
});
