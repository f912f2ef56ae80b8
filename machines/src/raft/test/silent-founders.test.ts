import { expect, it } from 'vitest';
import { profileOf, silentFounders } from '../group.ts';
import { follower, n2, n3, type ServerOptions, sent } from './support.ts';

const founder = (options: ServerOptions = {}) =>
  follower({ identities: true, preVote: true, ...{ safeguards: {} }, ...options });

it('an empty server asks a silent founder again in time, however often the others answer', () => {
  const server = founder();
  const answer = { type: 'Profile', ...profileOf(founder({ self: n2, seed: 2 }).context), hasLeader: false };
  const { electionTimeout } = server.timers;
  for (let answers = 0; answers < 3; answers++) {
    server.deliver(n2, answer as never);
    expect(server.timers.electionTimeout).toBe(electionTimeout);
  }
  expect(silentFounders(server.context)).toEqual([n3]);
  const { sends } = server.fire('electionTimeout');
  expect(sent({ sends: sends.filter(({ to }) => to === n3) }, 'AskProfile')).toHaveLength(1);
});
