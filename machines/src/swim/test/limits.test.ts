/** @module-tag slow */

import { validateMessage } from '@synod/protocol/internal/host';
import { describe, expect, it } from 'vitest';
import { swimProtocol } from '../index.ts';
import { MAX_CLUSTER_NAME_LENGTH, MAX_INCARNATION, MAX_MEMBERS, MAX_METADATA, MAX_UPDATES } from '../limits.ts';
import { initialMembers } from '../members.ts';
import { claim, member, ping, probing } from './support.ts';

const names = (count: number) => Array.from({ length: count }, (_, index) => `n${index + 1}`);
const refusedFor = (code: string) => [{ type: 'membershipRefused', code }];

describe('the last incarnation', () => {
  /** Creates n1, and makes it reach MAX_INCARNATION by refuting a suspicion. */
  const last = () =>
    member(4, { recovered: { incarnation: MAX_INCARNATION - 2 } }).receive(
      'n2',
      ping([claim('suspect', 'n1', MAX_INCARNATION - 1)]),
    );

  it('allows a refutation', () => {
    expect(last().riding).toEqual([claim('alive', 'n1', MAX_INCARNATION)]);
    const other = member().receive('n2', ping([claim('suspect', 'n2', MAX_INCARNATION - 1)]));
    other.receive('n2', ping([claim('alive', 'n2', MAX_INCARNATION)]));
    expect(other.context.members.get('n2')).toEqual(claim('alive', 'n2', MAX_INCARNATION));
  });

  it.each([
    claim('alive', 'n2', MAX_INCARNATION + 1),
    claim('suspect', 'n2', MAX_INCARNATION),
    claim('dead', 'n1', MAX_INCARNATION),
    claim('alive', 'n1', Number.MAX_SAFE_INTEGER),
  ])(
    'a claim that $node is $status in incarnation $incarnation is refused, but other claims are processed',
    (given) => {
      const one = member().receive('n3', ping([given, claim('suspect', 'n4', 0, 'n2')]));
      expect(one.told[0]).toMatchObject({ type: 'membershipRefused', code: 'INCARNATION_OVERFLOW' });
      expect(one.context.members.get(given.node)).toMatchObject({ status: 'alive', incarnation: 0 });
      expect(one.status('n4')).toBe('suspect');
    },
  );

  it('does not prevent detection: each member detects the death itself, without spreading it', () => {
    const { one, target } = probing(2);
    one.receive(target, ping([claim('alive', target, MAX_INCARNATION)])).fire('after.period');
    expect(one.fire('suspicion/').told).toMatchObject([{ type: 'memberChanged', member: { status: 'dead' } }]);
    expect(one.context.rumors.map(({ update }) => update.status)).toEqual(['alive']);
  });

  it('allows leaving, but not new metadata', () => {
    const told = last().ask({ type: 'member.describe', metadata: { zone: 'b' } } as never).told;
    expect(told).toMatchObject(refusedFor('INCARNATION_OVERFLOW'));
    const goodbye = last().ask({ type: 'member.leave' }).sent[0]?.message as object;
    const other = member(4, { ...initialMembers(names(4)), self: 'swim@n3' }).receive('n1', goodbye);
    expect(other.status('n1')).toBe('left');
  });

  it('is kept after a restart', () => {
    const again = member(4, { recovered: { incarnation: MAX_INCARNATION } });
    expect(again.context.incarnation).toBe(MAX_INCARNATION);
    expect(again.receive('n2', ping([claim('alive', 'n1', MAX_INCARNATION)])).told).toEqual([]);
  });
});

describe('the member limit', () => {
  const join = (node: string) => ({
    ...{ type: 'PushPull', cluster: 'c', joining: true },
    members: [claim('alive', node)],
  });

  it('admits the last member, and rejects the next with a reason', () => {
    const one = member(MAX_MEMBERS - 1);
    expect(one.receive('m1', join('m1')).sent).toMatchObject([{ to: 'm1', message: { type: 'PushPullReply' } }]);
    expect(one.context.size).toBe(MAX_MEMBERS);
    one.receive('m2', join('m2'));
    expect(one.told).toMatchObject(refusedFor('MEMBERS_FULL'));
    expect(one.sent).toMatchObject([{ to: 'm2', message: { type: 'Refusal', code: 'MEMBERS_FULL' } }]);
  });

  it('also applies to the initial members', () => {
    expect(member(MAX_MEMBERS).context.size).toBe(MAX_MEMBERS);
    expect(() => member(MAX_MEMBERS + 1)).toThrow(/20000 members at most/);
  });
});

describe('message validation', () => {
  const list = (length: number) => Array.from({ length }, (_, index) => claim('alive', `m${index}`));
  const facts = (length: number) => Object.fromEntries(list(length).map(({ node }) => [node, '']));
  const about = (metadata: object) => ping([{ ...claim('alive', 'n2'), metadata } as never]);

  it.each([
    { what: 'updates', most: MAX_UPDATES, message: (size: number) => ping(list(size)) },
    { what: 'facts', most: MAX_METADATA.facts, message: (size: number) => about(facts(size)) },
    {
      what: 'characters of a fact',
      most: MAX_METADATA.characters,
      message: (size: number) => about({ zone: 'a'.repeat(size) }),
    },
    {
      what: 'characters of a cluster’s name',
      most: MAX_CLUSTER_NAME_LENGTH,
      message: (size: number) => ping([], { cluster: 'c'.repeat(size) }),
    },
  ])('allows $most $what, and rejects one more', ({ most, message }) => {
    const isTaken = (size: number) => !validateMessage(swimProtocol, message(size)).error;
    expect([most - 1, most, most + 1].map(isTaken)).toEqual([true, true, false]);
  });
});
