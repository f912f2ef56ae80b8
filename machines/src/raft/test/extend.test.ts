import { chartOf } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { register } from '../../_shared/replicated/index.ts';
import { type ChartFragment, extendChart, mergeRules, type RaftExtension } from '../extend.ts';
import { raftMachine } from '../machine.ts';
import { guard } from '../rules.ts';

const figure: ChartFragment = {
  on: { RequestVote: { guard: 'figure', actions: 'vote' }, AppendEntries: { actions: 'vote' } },
  states: { leader: { entry: 'lead' } },
};

const extension = (parts: Partial<RaftExtension>): RaftExtension => ({ guards: {}, actions: {}, ...parts });

describe('extensions of a chart', () => {
  it('add transitions before and after those of the figure, in the order of the list', () => {
    const asks = (name: string): ChartFragment => ({ on: { RequestVote: { guard: name } } });
    const { on } = extendChart(figure, [
      extension({ prepend: asks('a'), append: asks('c') }),
      extension({ prepend: asks('b'), append: asks('d') }),
    ]);
    expect(on?.RequestVote).toMatchObject(['a', 'b', 'figure', 'c', 'd'].map((name) => ({ guard: name })));
  });

  it('add states and entry actions', () => {
    const append: ChartFragment = { states: { leader: { entry: 'wait' }, preCandidate: { entry: 'ask' } } };
    expect(extendChart(figure, [extension({ append })]).states).toMatchObject({
      leader: { entry: ['lead', 'wait'] },
      preCandidate: { entry: ['ask'] },
    });
  });

  it('insert actions only for the given events, in the order of the list', () => {
    const around = (action: string) =>
      extension({ insert: [{ action, on: ['RequestVote'], before: ['vote'], after: ['vote'] }] });
    expect(extendChart(figure, [around('a'), around('b')]).on).toMatchObject({
      RequestVote: [{ actions: ['a', 'b', 'vote', 'a', 'b'] }],
      AppendEntries: [{ actions: ['vote'] }],
    });
  });

  it('are refused if the event or neighbouring action of an insertion does not exist', () => {
    const inserting = (insert: NonNullable<RaftExtension['insert']>) => () =>
      extendChart(figure, [extension({ insert })]);
    expect(inserting([{ action: 'a', on: ['RequestVote'], before: ['vote', 'lead'] }])).toThrow('a before lead');
    expect(inserting([{ action: 'a', on: ['RequestVote', 'PreVote'], after: ['vote'] }])).toThrow('a on PreVote');
  });

  it('are refused if two of their rules have the same name', () => {
    const one = extension({ guards: { isReady: guard(() => true) } });
    expect(() => mergeRules([one, one], 'guards')).toThrow('distinct names');
  });
});

describe('the extended leader', () => {
  const leader = chartOf(raftMachine(register as never)).root.states.find(({ key }) => key === 'leader');

  it.each([
    ['ClientRequest', ['awaitsPeers', 'isPending', 'refusesRequests', 'hasLease', 'isRead', 'lacksRoom', undefined]],
    ['ReadIndex', ['awaitsPeers', 'hasLease', 'isConfirmedBySender', 'seesNoHigherTerm']],
    ['AppendEntriesReply', ['isUnrecognised', 'isSuccess', 'isConflict', 'isOwnSuccess']],
  ])('tries the guards of %s in this order: %j', (type, guards) => {
    expect(leader?.transitions.filter(({ event }) => event === type).map((each) => each.guard)).toEqual(guards);
  });
});
