/** @module-tag slow */

import type { Address, Message } from '@synod/protocol';
import { firstValueFrom } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { createMemoryNetwork, createVirtualClock, type LogEntry, type PeerRules } from '../src/index.ts';
import { counter, ofType, traced } from './support.ts';

async function shop(rules: PeerRules) {
  const network = createMemoryNetwork();
  const clock = createVirtualClock();
  const logged: LogEntry[] = [];
  const start = async (node: string, options = {}) => {
    const { system, trace } = await traced({ node, clock, transport: network.transport(), ...options });
    onTestFinished(() => system.kill());
    return { system, trace, cart: await system.spawn('cart', counter), till: await system.spawn('till', counter) };
  };
  const server = await start('shop', { rules, log: (entry: LogEntry) => logged.push(entry) });
  /** The result of a request, or the code of its error. */
  const outcome = async (request: Promise<unknown>) =>
    (await Promise.all([request.catch(({ code }) => code), clock.advance(6_000)]))[0];
  return { server, visitor: (await start('visitor-1')).system, db: (await start('db')).system, clock, logged, outcome };
}

const RULES = { db: ['*'], 'visitor-*': ['cart'] };
const READ = { type: 'Read' };
const TOTAL = { type: 'Total', total: 0 };

describe('rules', () => {
  it('let a peer reach its actors only; the rest is refused, traced, logged and counted', async () => {
    const { server, visitor, db, logged, outcome } = await shop(RULES);
    visitor.send('till@shop', { type: 'Add', amount: 1 } as Message);
    expect(await outcome(visitor.ask('till@shop', READ))).toBe('ACTOR_FORBIDDEN');
    expect(await outcome(visitor.ask('cart@shop', READ))).toEqual(TOTAL);
    expect(await outcome(db.ask('till@shop', READ))).toEqual(TOTAL);
    expect(server.system.forbidden).toBe(2);
    expect(ofType(server.trace, 'drop').map(({ reason }) => reason)).toEqual(['forbidden', 'forbidden']);
    expect(logged).toMatchObject([
      { code: 'ACTOR_FORBIDDEN', text: expect.stringContaining('visitor-1 may not reach till') },
    ]);
  });

  it("let a visitor's ask fail at once if its event is not taken", async () => {
    const { server, visitor, outcome } = await shop({ 'visitor-*': ['room'] });
    await server.system.spawn('room', createMachine({}));
    expect(await outcome(visitor.ask('room@shop', READ))).toBe('EVENT_NOT_TAKEN');
  });

  it('also apply to actor snapshots and cluster messages', async () => {
    const { server, visitor, clock } = await shop(RULES);
    const seen: string[] = [];
    for (const actor of ['cart', 'till'])
      firstValueFrom(visitor.at('shop').actor(actor).snapshots$).then(
        () => seen.push(actor),
        () => {},
      );
    visitor.send('system@shop', { type: 'Down', actor: 'cart' } as Message);
    await clock.advance(1);
    expect(seen).toEqual(['cart']);
    expect(ofType(server.trace, 'drop').map(({ message }) => message)).toEqual(['Observe', 'Down']);
  });

  it('let a peer reply only to requests that were sent to it', async () => {
    const { server, visitor, outcome } = await shop({});
    expect(await outcome(server.system.ask('till@visitor-1', READ))).toEqual(TOTAL);
    const asked = server.system.ask('till@db', { type: 'Add', amount: 1 } as Message);
    visitor.send(ofType(server.trace, 'send').at(-1)?.from as Address, TOTAL);
    expect([await outcome(asked), server.system.forbidden]).toEqual(['ASK_TIMEOUT', 1]);
  });

  it('may be a function, which must return exactly true to allow', async () => {
    const answers = [() => true, () => false, async () => false, () => JSON.parse('')];
    const { visitor, outcome } = await shop(() => answers.shift()?.());
    expect(await outcome(visitor.ask('cart@shop', READ))).toEqual(TOTAL);
    while (answers.length > 0) expect(await outcome(visitor.ask('cart@shop', READ))).toBe('ACTOR_FORBIDDEN');
  });

  it.each<object>([{ '*-db': ['a'] }, { db: 'a' }, { db: ['a b'] }])('%j is invalid', async (rules) => {
    await expect(shop(rules as PeerRules)).rejects.toMatchObject({ code: 'RULES_INVALID' });
  });
});
