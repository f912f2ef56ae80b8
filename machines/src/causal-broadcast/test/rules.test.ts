import { type Address, type Protocol, replacing } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { ScriptedProcesses } from '../../../test/support/processes.ts';
import type { CausalContext } from '../context.ts';
import { act } from '../context.ts';
import { causal } from '../index.ts';
import { discardStableMessages } from '../rules.ts';

/**
 * A member with a vector clock alone: it tracks its own deliveries, but not those of other members. Messages must
 * come in order.
 */
const withoutMatrix = replacing({
  receive: act('Broadcast', (context, { sender, clock, value }) => ({
    change: discardStableMessages({
      ...context,
      delivered: { [context.self]: clock },
      log: [...context.log, { sender, clock, value }],
    }),
  })),
})(causal);

/** Members p1, p2 and so on. */
class Group extends ScriptedProcesses {
  readonly all: readonly Address[];

  constructor(count: number, protocol: Protocol = causal) {
    super();
    this.all = Array.from({ length: count }, (_, index): Address => `causal@p${index + 1}`);
    for (const self of this.all)
      this.add(self, 'member', protocol, { peers: this.all.filter((peer) => peer !== self) });
  }

  broadcast(member: Address, value: unknown): void {
    this.take(member, { type: 'causal.broadcast', value, at: 0 } as never);
  }

  contextOf(member: Address): CausalContext {
    return this.views.find(({ actor }) => actor === member)?.context as unknown as CausalContext;
  }

  /** The delivered values that are still in a member's log. */
  valuesOf(member: Address): unknown[] {
    return this.contextOf(member).log.map(({ value }) => value);
  }
}

describe('causal broadcast', () => {
  it('delivers an answer after its question, even if the question comes later', () => {
    const three = new Group(3);
    three.broadcast('causal@p1', 'Lunch?');
    three.settle(({ to }) => to === 'causal@p2');
    three.broadcast('causal@p2', 'Yes!');
    three.settle(({ from, to }) => from === 'causal@p2' && to === 'causal@p3');
    const delivered = () => three.contextOf('causal@p3').delivered['causal@p3'];
    expect(delivered()).toEqual({});
    three.settle(({ to }) => to === 'causal@p3');
    expect(delivered()).toEqual({ 'causal@p1': 1, 'causal@p2': 1 });
  });

  it('retransmits a lost message until all members have it, and then discards it', () => {
    const three = new Group(3);
    three.broadcast('causal@p1', 'a');
    three.flying = [];
    three.timeout('causal@p1', 'probeInterval');
    three.settle();
    expect(three.all.map((member) => Object.values(three.contextOf(member).delivered[member] ?? {}))).toEqual([
      [1],
      [1],
      [1],
    ]);
    three.timeout('causal@p1', 'probeInterval');
    three.settle();
    expect(three.valuesOf('causal@p1')).toEqual([]);
  });

  it.each([
    [4, 'with', causal],
    [1_000, 'without', withoutMatrix],
  ])('five members that talk in turn keep at most %i of 1,000 messages %s a matrix clock', (most, _, protocol) => {
    const five = new Group(5, protocol);
    let longest = 0;
    for (let index = 0; index < 1_000; index++) {
      five.broadcast(five.all[index % 5] as Address, index);
      five.settle();
      longest = Math.max(longest, ...five.all.map((member) => five.valuesOf(member).length));
    }
    expect(longest).toBe(most);
  });
});
