import type { Mutant } from '@synod/protocol/internal/verify';
import { isStranger } from '../extensions/groups.ts';
import { isEmptyServer } from '../group.ts';
import { act, guard } from '../rules.ts';
import { mutant } from './deployment-mutants.ts';
import { majorityFounds, noRivalIsFounded, noSecondVote } from './founding-models.ts';

// Mistakes in the founding of a later group.

export const foundingMutants: readonly Mutant[] = [
  mutant(
    'waits-for-dead-founder',
    'A server waits for all founders although its disk vouches for it, so one dead node stops each new group.',
    'later-group',
    majorityFounds,
    { noteVouching: act(() => ({})) },
  ),
  mutant(
    'new-disk-vouches',
    'Any empty disk counts towards the majority, so a node that has lost its disk helps to found a rival group.',
    'wiped-founder',
    noRivalIsFounded,
    { watchRival: act(({ group }) => (group ? { change: { group: { ...group, isVouchedFor: true } } } : {})) },
  ),
  mutant(
    'new-disk-votes-again',
    'An empty server votes as soon as a candidate asks, so a node that has lost its disk votes twice in a term.',
    'wiped-founder',
    noSecondVote,
    {
      isStranger: guard(
        ['PreVote', 'RequestVote', 'AppendEntries', 'InstallSnapshot', 'Notice'],
        (server, request) => !(isEmptyServer(server) && request.type === 'RequestVote') && isStranger(server, request),
      ),
    },
  ),
];
