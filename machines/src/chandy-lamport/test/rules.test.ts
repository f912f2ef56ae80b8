import { type Address, inRole } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type InFlightMessage, ScriptedProcesses } from '../../../test/support/processes.ts';
import type { Account } from '../bank.ts';
import { bank, recorder } from '../index.ts';
import type { RecorderContext } from '../rules.ts';

const p = 'process@p' as const satisfies Address;
const q = 'process@q' as const satisfies Address;

/** Two processes, as in the examples of the paper. Messages are controlled by the test, each channel in its order. */
class Two extends ScriptedProcesses {
  constructor(protocol = bank) {
    super();
    for (const self of [p, q]) this.add(self, 'process', protocol, { balance: 1 });
  }

  begin(process: Address, snapshot = 's'): void {
    this.take(process, { type: 'snapshot.begin', snapshot, members: [p, q], at: 0 } as never);
  }

  pay(from: Address, to: Address): void {
    this.take(from, { type: 'bank.transfer', to, amount: 1, at: 0 } as never);
  }

  /** The money in each process, in flight to p, and in flight to q. */
  get money() {
    const [atP, atQ] = this.#contexts.map(({ state }) => state.balance);
    return [atP, atQ, ...[p, q].map((to) => this.flying.filter((each) => each.to === to && isMoney(each)).length)];
  }

  /** The same amounts, as recorded in the snapshot. */
  recorded(snapshot = 's') {
    const recordings = this.#contexts.map(({ recordings: { [snapshot]: own } }) => own);
    expect(recordings.map((own) => own?.open)).toEqual([[], []]);
    return [...recordings.map((own) => own?.state.balance), ...recordings.map((own) => own?.messages.length)];
  }

  get #contexts() {
    return inRole<RecorderContext<Account>>(this.views, 'process').map(({ context }) => context);
  }
}

const isMoney = ({ message }: InFlightMessage) => message.type === 'Transfer';
const to = (process: Address) => (flying: InFlightMessage) => flying.to === process;

describe('the rules', () => {
  it('marker-sending rule: a process records its state, and sends a marker before any other message', () => {
    const two = new Two();
    two.begin(p);
    two.pay(p, q);
    expect(two.flying.map(({ message }) => message.type)).toEqual(['Marker', 'Transfer']);
    two.settle();
    expect(two.recorded()).toEqual([1, 1, 0, 0]);
  });

  it('marker-receiving rule: records the messages that arrive after the local snapshot and before the marker', () => {
    const two = new Two();
    two.pay(q, p);
    two.begin(p);
    two.settle();
    expect(two.recorded()).toEqual([1, 0, 1, 0]);
  });

  it('several snapshots at once do not disturb each other', () => {
    const two = new Two();
    two.begin(p, 'first');
    two.pay(p, q);
    two.begin(q, 'second');
    two.settle();
    expect([two.recorded('first'), two.recorded('second')]).toEqual([
      [1, 1, 0, 0],
      [0, 1, 0, 1],
    ]);
  });

  it('a late marker does not begin a snapshot again that has ended', () => {
    const two = new Two();
    two.begin(p);
    two.take(q, { type: 'snapshot.end', snapshot: 's', at: 0 } as never);
    two.settle();
    expect(two.sent).toBe(1);
  });
});

it('section 4: the recorded global state need not have occurred', () => {
  const two = new Two();
  const occurred = [two.money];
  two.begin(p);
  two.pay(p, q);
  occurred.push(two.money);
  two.pay(q, p);
  occurred.push(two.money);
  two.settle(to(p));
  occurred.push(two.money);
  two.settle();
  expect(two.recorded()).toEqual([1, 0, 1, 0]);
  expect(occurred).toEqual([
    [1, 1, 0, 0],
    [0, 1, 0, 1],
    [0, 0, 1, 1],
    [1, 0, 0, 1],
  ]);
});

it('the recorder leaves the state to the host, and records forwarded messages until the marker arrives', () => {
  const two = new Two(recorder as never);
  two.begin(p);
  const message = { type: 'Anything' };
  two.take(p, { type: 'snapshot.message', peer: q, message, at: 0 } as never);
  two.settle();
  two.take(p, { type: 'snapshot.message', peer: q, message: { type: 'Late' }, at: 0 } as never);
  const [context] = inRole<RecorderContext>(two.views, 'process').map((view) => view.context);
  expect(context?.recordings).toEqual({ s: { state: null, open: [], messages: [{ peer: q, message }] } });
});
