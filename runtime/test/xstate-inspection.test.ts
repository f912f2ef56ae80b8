import { defineProtocol, rulesFor, secret } from '@synod/protocol';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AnyActorRef, createActor, createMachine, type InspectionEvent, setup } from 'xstate';
import { createSystem } from '../src/index.ts';

const { types, act } = rulesFor<{
  context: { pin: string };
  event: { type: 'Unlock'; pin: string } | { type: 'break' };
  input: object;
  message: never;
  emitted: never;
}>();

const door = defineProtocol({
  name: 'door',
  machine: setup({
    types,
    actions: {
      keep: act('Unlock', (_, { pin }) => ({ change: { pin } })),
      fail: act(() => {
        throw new Error('broken');
      }),
    },
  }).createMachine({
    id: 'door',
    context: { pin: '' },
    initial: 'locked',
    on: { break: { actions: 'fail' } },
    states: { locked: { on: { Unlock: { target: 'open', actions: 'keep' } } }, open: {} },
  }),
  messages: { Unlock: v.object({ type: v.literal('Unlock'), pin: secret(v.string()) }) },
});

async function start() {
  const system = await createSystem({ node: 'n1', log: false });
  onTestFinished(() => system.shutdown());
  return system;
}

function inspect({ system }: Pick<AnyActorRef, 'system'>) {
  const events: InspectionEvent[] = [];
  const { unsubscribe } = system.inspect((event) => events.push(event));
  const lines = () =>
    events.map((each) =>
      [each.type, 'event' in each && each.event.type, 'snapshot' in each && Object(each.snapshot).value]
        .filter(Boolean)
        .join(' '),
    );
  return { events, lines, unsubscribe };
}

describe('actor.system.inspect', () => {
  it('reports a protocol as it is now, and then each of its steps', async () => {
    const actor = await (await start()).spawn('front', door);
    const { events, lines, unsubscribe } = inspect(actor);
    await actor.dispatch({ type: 'Unlock', pin: '7391' });
    unsubscribe();
    await actor.dispatch({ type: 'Unlock', pin: '7391' });
    expect(lines()).toEqual([
      '@xstate.actor',
      '@xstate.event xstate.init',
      '@xstate.snapshot xstate.init locked',
      '@xstate.event Unlock',
      '@xstate.snapshot Unlock open',
    ]);
    expect(events[0]?.actorRef).toMatchObject({ id: 'front', sessionId: 'front@n1', logic: door.machine });
    expect(events[3]).toMatchObject({ sourceRef: { sessionId: 'system@n1' } });
  });

  it('shows no secret of the protocol', async () => {
    const actor = await (await start()).spawn('front', door);
    const { events } = inspect(actor);
    await actor.dispatch({ type: 'Unlock', pin: '7391' });
    const seen = events.map((each) => [Object(each).event, Object(each).snapshot, each.actorRef.getSnapshot()]);
    expect(JSON.stringify(seen)).toContain('"context":{"pin":"(secret)"}');
    expect(JSON.stringify(seen)).not.toContain('"7391"');
    expect(actor.getSnapshot().context.pin).toBe('7391');
  });

  it('goes on after a restart', async () => {
    const actor = await (await start()).spawn('front', door);
    await actor.dispatch({ type: 'Unlock', pin: '7391' });
    const { lines } = inspect(actor);
    actor.send({ type: 'break' });
    await expect.poll(lines).toContain('@xstate.snapshot xstate.init locked');
  });

  it("reports the steps of an app's compiled machine as XState does", async () => {
    const machine = createMachine({ initial: 'off', states: { off: { on: { FLIP: 'on' } }, on: {} } });
    const spawned = await (await start()).spawn('lamp', machine);
    const plain = createActor(machine).start();
    const ours = inspect(spawned);
    const theirs = inspect(plain);
    await spawned.dispatch({ type: 'FLIP' });
    plain.send({ type: 'FLIP' });
    expect(ours.lines().slice(3)).toEqual(['@xstate.event FLIP', '@xstate.snapshot FLIP on']);
    expect(theirs.lines()).toEqual(expect.arrayContaining(ours.lines().slice(3)));
  });
});
