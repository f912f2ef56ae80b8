import { describe, expect, it } from 'vitest';
import { MAX_NAME_CONFLICTS } from '../limits.ts';
import { initialMembers } from '../members.ts';
import type { Update } from '../messages.ts';
import { changed, claim, Member, member, ping, probing } from './support.ts';

describe('§4.2 which claim overrides which', () => {
  const statuses = ['alive', 'suspect', 'dead', 'left'] as const;
  const table = statuses.flatMap((held) =>
    (['alive', 'suspect', 'left'] as const).flatMap((heard) =>
      [0, 1, 2].map((incarnation) => ({
        held,
        heard,
        incarnation,
        holds: incarnation > 1 || (incarnation === 1 && statuses.indexOf(heard) > statuses.indexOf(held)),
      })),
    ),
  );
  it.each(table)(
    'a member that is $held in incarnation 1 is reported $heard in $incarnation; accepted: $holds',
    ({ held, heard, incarnation, holds }) => {
      const one = held === 'dead' ? member().findDead('n2', 1) : member().receive('n3', ping([claim(held, 'n2', 1)]));
      expect(one.status('n2')).toBe(held);
      one.receive('n3', ping([claim(heard, 'n2', incarnation)]));
      expect(one.context.members.get('n2')).toMatchObject(
        holds ? { status: heard, incarnation } : { status: held, incarnation: 1 },
      );
    },
  );

  it('the host is notified of each change once', () => {
    const one = member().receive('n3', ping([claim('suspect', 'n2')]));
    expect(one.told).toEqual([changed('suspect', 'n2', 'alive')]);
    expect(one.receive('n3', ping([claim('suspect', 'n2')])).told).toEqual([]);
    expect(one.receive('n3', ping([claim('alive', 'n2', 1)])).told).toEqual([changed('alive', 'n2', 'suspect', 1)]);
    expect(one.receive('n3', ping([claim('alive', 'n9')])).told).toEqual([changed('alive', 'n9', null)]);
  });

  it('a suspicion that nobody refutes becomes a death', () => {
    const one = member()
      .receive('n3', ping([claim('suspect', 'n2', 4)]))
      .fire('suspicion/n2');
    expect(one.context.members.get('n2')).toMatchObject({ status: 'dead', incarnation: 4 });
    expect(one.told).toEqual([changed('dead', 'n2', 'suspect', 4)]);
  });

  it('a refuted suspicion does not become a death', () => {
    const one = member().receive('n3', ping([claim('suspect', 'n2')]));
    expect(one.receive('n2', ping([claim('alive', 'n2', 1)])).delayOf('suspicion/')).toBeUndefined();
  });
});

describe('another member’s report of a death', () => {
  it('counts as a suspicion, because a partitioned member considers all others dead', () => {
    const one = member().receive('n3', ping([claim('dead', 'n2')]));
    expect(one.told).toEqual([changed('suspect', 'n2', 'alive')]);
    expect(one.riding).toEqual([claim('suspect', 'n2', 0, 'n3')]);
    expect(one.receive('n2', ping([claim('alive', 'n2', 1)])).status('n2')).toBe('alive');
  });

  it('confirms an existing suspicion', () => {
    const one = member(8).receive('n3', ping([claim('suspect', 'n2', 0, 'n3')]));
    const alone = one.delayOf('suspicion/n2') as number;
    expect(one.receive('n3', ping([claim('dead', 'n2')])).delayOf('suspicion/n2')).toBe(alone);
    expect(one.receive('n5', ping([claim('dead', 'n2')])).delayOf('suspicion/n2')).toBeLessThan(alone);
  });
});

describe('a member that receives an outdated suspicion', () => {
  it.each(['n2', 'n3'])('tells %s of the refutation once more', (from) => {
    const one = member(4, { retransmit: 1 }).receive('n2', ping([claim('alive', 'n2', 1)]));
    expect(one.receive(from, ping()).riding).toEqual([]);
    expect(one.receive(from, ping([claim('suspect', 'n2')])).riding).toEqual([claim('alive', 'n2', 1)]);
  });
});

describe('§4.2 a member refutes claims about itself', () => {
  it.each([
    { heard: claim('suspect', 'n1', 0), incarnation: 1 },
    { heard: claim('dead', 'n1', 0), incarnation: 1 },
    { heard: claim('left', 'n1', 0), incarnation: 1 },
    // Claims left over from before a restart.
    { heard: claim('suspect', 'n1', 7), incarnation: 8 },
    { heard: { ...claim('alive', 'n1', 3), metadata: { url: 'ws://elsewhere' } }, incarnation: 4 },
    { heard: claim('alive', 'n1', 3), incarnation: 3 },
    { heard: { ...claim('alive', 'n1', 0), metadata: { url: 'ws://elsewhere' } }, incarnation: 1 },
    { heard: claim('alive', 'n1', 0), incarnation: 0 },
  ])(
    'after a claim of $heard.status in incarnation $heard.incarnation, its incarnation is $incarnation',
    ({ heard, incarnation }) => {
      const one = member().receive('n2', ping([heard]));
      expect(one.context).toMatchObject({ incarnation });
      expect(one.riding).toEqual(incarnation === 0 ? [] : [claim('alive', 'n1', incarnation)]);
    },
  );

  it('a restarted member has a higher incarnation', () => {
    expect(member(3, { recovered: { incarnation: 4 } }).context).toMatchObject({ incarnation: 5 });
  });
});

describe('two processes of one name', () => {
  const others = initialMembers(['n2', 'n3']);
  const living = (url: string) => member(0, { ...others, metadata: { url } });

  it('do not raise their incarnations forever: both report the conflict, and one yields', () => {
    const a = living('ws://a');
    const b = living('ws://b');
    const refusals = { a: 0, b: 0 };
    const claims: string[] = [];
    for (let turn = 0; turn < 20; turn++) {
      refusals.b += b.receive('n2', ping([a.context.members.get('n1') as Update])).told.length;
      refusals.a += a.receive('n2', ping([b.context.members.get('n1') as Update])).told.length;
      claims.push(`${a.context.incarnation} ${b.context.incarnation}`);
    }
    expect(a.context.incarnation).toBeLessThanOrEqual(2 * MAX_NAME_CONFLICTS);
    expect(a.context.incarnation).toBeGreaterThan(b.context.incarnation);
    expect(new Set(claims.slice(-4)).size).toBe(1);
    expect(refusals.b).toBeGreaterThan(0);
    expect(b.told).toMatchObject([{ type: 'membershipRefused', code: 'NODE_DUPLICATE' }]);
  });

  it('the process that yielded the name still refutes a suspicion', () => {
    const one = living('ws://b');
    for (let turn = 0; turn <= MAX_NAME_CONFLICTS; turn++)
      one.receive('n2', ping([{ ...claim('alive', 'n1', 10 + 10 * turn), metadata: { url: 'ws://a' } }]));
    const { incarnation } = one.context;
    expect(incarnation).toBe(10 * MAX_NAME_CONFLICTS + 1);
    expect(one.receive('n2', ping([claim('suspect', 'n1', 200)])).context.incarnation).toBe(201);
  });
});

describe('§4.1 updates are piggybacked on messages', () => {
  it('each update is sent at most λ log n times, and the least often sent goes first', () => {
    const one = member(3, { retransmit: 3, updatesPerMessage: 1 }).receive('n2', ping([claim('suspect', 'n3')]));
    one.receive('n2', ping([claim('alive', 'n9')]));
    const told: string[] = [];
    for (let turn = 0; turn < 12; turn++) {
      one.receive('n2', ping());
      told.push(...one.riding.map(({ node }) => node));
    }
    // With λ = 3 and fewer than 10 members, each update is sent three times. Each was already sent once before the
    // loop.
    expect(told).toEqual(['n3', 'n9', 'n3', 'n9']);
  });

  it('a newer claim about a member replaces the older', () => {
    const one = member().receive('n2', ping([claim('suspect', 'n3'), claim('left', 'n3')]));
    expect(one.riding).toEqual([claim('left', 'n3')]);
  });

  it('a member that knew no others does not disseminate the first updates that it gets', () => {
    const one = new Member({ seeds: ['n2'] });
    const members = ['n2', 'n3', 'n4'].map((node) => claim('alive', node));
    one.receive('n2', { type: 'PushPullReply', cluster: 'c', members }).receive('n2', ping());
    expect(one.riding).toEqual([]);
    expect(one.receive('n3', ping([claim('alive', 'n9')])).riding).toEqual([claim('alive', 'n9')]);
  });

  it('a message carries at most updatesPerMessage updates', () => {
    const news = Array.from({ length: 20 }, (_, index) => claim('alive', `m${index}`));
    expect(member(4, { updatesPerMessage: 8 }).receive('n2', ping(news)).riding).toHaveLength(8);
  });
});

describe('a probe that fails is reported', () => {
  it('as a suspect update that names the prober', () => {
    const { one, target } = probing();
    one.fire('after.period');
    expect(one.told).toEqual([changed('suspect', target, 'alive')]);
    expect(one.context.rumors[0]?.update).toEqual(claim('suspect', target, 0, 'n1'));
  });
});
