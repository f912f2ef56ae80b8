import { expect, it } from 'vitest';
import { ScriptedProcesses } from '../../../test/support/processes.ts';
import { callee, caller } from '../index.ts';
import { CANCEL_EVENT, callEvent } from '../verify/model.ts';

const CALLER = 'caller@c1' as const;
const CALLEE = 'callee@n1' as const;

/** A caller and a callee that have completed one call, so the caller has a binding. */
class Pair extends ScriptedProcesses {
  constructor() {
    super();
    this.add(CALLER, 'caller', caller, { callee: CALLEE });
    this.add(CALLEE, 'callee', callee, { audit: true });
    this.call().packets();
    this.finish().packets();
  }

  call(): this {
    this.take(CALLER, callEvent('at-most-once', { at: 0 }));
    return this;
  }

  finish(): this {
    this.request(CALLEE, 'rpc.return');
    return this;
  }

  wait(delay: string): this {
    this.timeout(CALLER, delay);
    return this;
  }

  /** Delivers everything, and returns the types. */
  packets(): string {
    const types: string[] = [];
    this.settle(({ message }) => types.push(message.type) > 0);
    return types.join(' ');
  }
}

it('a simple call takes two packets', () => {
  const pair = new Pair();
  expect([pair.call().packets(), pair.finish().packets()]).toEqual(['Call', 'Result']);
});

it('a long call is acknowledged and probed, and its result is acknowledged', () => {
  const pair = new Pair();
  expect(pair.call().packets()).toBe('Call');
  expect(pair.wait('retransmit').packets()).toBe('Call Ack');
  expect(pair.wait('retransmit').packets()).toBe('Probe Ack');
  expect(pair.finish().packets()).toBe('Result');
  expect(pair.wait('ackDelay').packets()).toBe('Ack');
  expect(pair.states).toEqual({ [CALLER]: 'free.idle', [CALLEE]: 'bound.idle' });
});

it('a restart of the exporter breaks the binding', () => {
  const pair = new Pair();
  pair.call().packets();
  pair.restart(CALLEE);
  expect(pair.wait('retransmit').packets()).toBe('Call Unknown');
  expect(pair.views).toMatchObject([{ context: { outcome: 'maybe' } }, { context: { runs: [1, 2] } }]);
  expect(pair.call().packets()).toBe('Bind Bound Call');
});

it('a call that its cancellation overtakes does not run', () => {
  const pair = new Pair().call();
  pair.take(CALLER, CANCEL_EVENT);
  pair.flying.reverse();
  expect(pair.packets()).toBe('Cancel Call Unknown');
  expect(pair.views[1]).toMatchObject({ context: { runs: [1] } });
});
