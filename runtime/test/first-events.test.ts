import * as threePhase from '@synod/machines/three-phase-commit';
import * as twoPhase from '@synod/machines/two-phase-commit';
import { defineProtocol, type Protocol } from '@synod/protocol';
import { lastValueFrom, toArray } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import type { Actor } from '../src/index.ts';
import { crashable } from './support.ts';

const greeter = (initial: 'silent' | 'greeting' | 'done') => {
  const entry = [emit({ type: 'first' }), emit({ type: 'second' })] as never;
  const machine = createMachine({
    initial,
    on: { Ping: { actions: emit({ type: 'pinged' }) } },
    states: { silent: {}, greeting: { entry }, done: { entry, type: 'final' } },
  });
  return defineProtocol({ name: 'greeter', machine, messages: {} }) as Protocol;
};

function listen(actor: Actor, type = '*'): string[] {
  const heard: string[] = [];
  actor.on(type, (event) => heard.push(event.decision ?? event.type));
  return heard;
}

describe('the events that a protocol emits as it starts', () => {
  test('reach all listeners that follow spawn, before later events and the result of dispatch', async () => {
    const { system } = await crashable();
    const actor = await system.spawn('greeter', greeter('greeting'));
    const second = listen(actor, 'second');
    const all = listen(actor);
    await actor.dispatch({ type: 'Ping' });
    expect([second, all]).toEqual([['second'], ['first', 'second', 'pinged']]);
  });

  test('include those of a message that arrived during the start', async () => {
    const { system, clock } = await crashable();
    const spawned = system.spawn('greeter', { ...greeter('silent'), durable: ['unused'] });
    system.send('greeter@a', { type: 'Ping' });
    const heard = listen(await spawned);
    await clock.advance(0);
    expect(heard).toEqual(['pinged']);
  });

  test('arrive although the machine ends in its first step', async () => {
    const { system } = await crashable();
    const { emitted$ } = await system.spawn('greeter', greeter('done'));
    expect(await lastValueFrom(emitted$.pipe(toArray()))).toEqual([{ type: 'first' }, { type: 'second' }]);
  });

  test('are not kept for a listener of a later turn', async () => {
    const { system, clock } = await crashable();
    const actor = await system.spawn('greeter', greeter('greeting'));
    await clock.advance(0);
    const heard = listen(actor);
    await actor.dispatch({ type: 'Ping' });
    expect(heard).toEqual(['pinged']);
  });
});

describe.each<[string, Protocol, Protocol]>([
  ['two-phase commit', twoPhase.coordinator, twoPhase.participant],
  ['three-phase commit', threePhase.coordinator, threePhase.participant],
  ['three-phase commit by quorums', threePhase.quorumCoordinator, threePhase.quorumParticipant],
])('%s', (_, coordinator, participant) => {
  const input = { coordinator: 'tx@a', participants: ['part@a'], resource: 'accounts@a', operations: {} };

  async function start() {
    const node = await crashable();
    await node.system.spawn('accounts', twoPhase.resource, { input: { balances: {} } });
    return node;
  }

  async function committed() {
    const node = await start();
    const spawn = async () => [
      listen(await node.system.spawn('part', participant, { input }), 'decided'),
      listen(await node.system.spawn('tx', coordinator, { input }), 'decided'),
    ];
    const heard = await spawn();
    node.system.send('tx@a', { type: 'coordinator.commit' });
    await node.clock.advance(1);
    expect(heard).toEqual([['commit'], ['commit']]);
    return { node, spawn };
  }

  test('both roles tell the decision again after a restart', async () => {
    const { node, spawn } = await committed();
    await node.restart();
    const heard = await spawn();
    await node.clock.advance(1);
    expect(heard).toEqual([['commit'], ['commit']]);
    expect(await node.system.stored()).toEqual([]);
  });

  test('a refusal holds across a restart, and both roles tell the abort after another', async () => {
    const node = await start();
    const refusing = await node.system.spawn('part', participant, { input: { ...input, operations: { ann: -1 } } });
    // In two-phase commit, the resource refuses the overdraft.
    refusing.send({ type: participant === twoPhase.participant ? 'Prepare' : 'participant.abort' });
    await node.clock.advance(1);
    for (const isAsked of [true, false]) {
      await node.restart();
      const part = listen(await node.system.spawn('part', participant, { input }), 'decided');
      const tx = listen(await node.system.spawn('tx', coordinator, { input }), 'decided');
      if (isAsked) node.system.send('tx@a', { type: 'coordinator.commit' });
      await node.clock.advance(1);
      expect([part, tx]).toEqual([['abort'], ['abort']]);
    }
  });

  test('erase frees the names of a finished transaction', async () => {
    const { node, spawn } = await committed();
    await Promise.all([node.system.erase('tx'), node.system.erase('part')]);
    expect([await node.storage.recover('tx'), await node.storage.recover('part')]).toEqual([undefined, undefined]);
    const heard = await spawn();
    await node.clock.advance(1);
    expect(heard).toEqual([[], []]);
    node.system.send('tx@a', { type: 'coordinator.commit' });
    await node.clock.advance(1);
    expect(heard).toEqual([['commit'], ['commit']]);
  });

  test('erase leaves nothing if a subscriber calls it during the deciding step', async () => {
    const { system, clock, storage } = await start();
    const part = await system.spawn('part', participant, { input });
    part.subscribe(({ value }) => String(value).startsWith('commit') && void system.erase('part'));
    (await system.spawn('tx', coordinator, { input })).send({ type: 'coordinator.commit' });
    await clock.advance(1);
    expect(await storage.recover('tx')).toBeDefined();
    expect(await storage.recover('part')).toBeUndefined();
  });
});
