import { expect, it } from 'vitest';
import { Reports } from '../src/launcher/reports.ts';

const three = { voters: ['n1', 'n2', 'n3'], learners: [] };
const two = { voters: ['n2', 'n3'], learners: [] };

/** What is told of a cluster of three nodes that n1 leads. */
function reports() {
  const told: string[] = [];
  const all = new Reports({ names: () => three.voters, tell: (text) => void told.push(text), led: () => {} });
  for (const node of three.voters) all.heedMembers(node, three);
  for (const node of three.voters) all.heedLeader(node, 'n1', 1);
  told.length = 0;
  return { all, told };
}

it('a leader counts as elected once a majority of those that vote follows it', async () => {
  const { all } = reports();
  all.heedMembers('n1', { voters: ['n1', 'n2', 'n3', 'n4', 'n5'], learners: [] });
  for (const node of ['n2', 'n3']) all.heedLeader(node, 'n2', 2);
  expect(all.leader).toBeUndefined();
  all.heedLeader('n4', 'n2', 2);
  expect(await all.elected()).toBe('n2');
});

it('a new leader is asked for news only, since it learns late what was committed before', () => {
  const { all, told } = reports();
  all.heedMembers('n1', two);
  all.heedLeader('n2', 'n2', 2);
  all.heedMembers('n2', two);
  expect(told).toEqual(['n1 is no longer a member', 'n2 became leader of term 2']);
});

it('a former leader that starts with an empty directory is no longer believed', () => {
  const { all, told } = reports();
  all.forget('n1');
  all.heedLeader('n1', null, 0);
  all.heedMembers('n1', { voters: [], learners: [] });
  expect(told).toEqual(['n1 has no data; it votes once the others have given it all']);
  expect(all.voters).toEqual(three.voters);
});
