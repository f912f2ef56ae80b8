import { defineSpecification, inRole, type NodeView, type Property, replacing } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { ExternalRequest } from '@synod/protocol/internal/verify';
import { describeFirstPair, namesOf } from '../../_shared/evidence.ts';
import {
  isAccurateSuspicion,
  isMutexRequestAllowed,
  memberDownEvents,
  mutexAddresses,
  mutexMembers,
  mutexRequests,
  roundsSimulation,
} from '../../_shared/mutual-exclusion/turns.ts';
import { act, guard, type MutexContext } from '../context.ts';
import { mutex } from '../machine.ts';
import { lesson } from './lesson.ts';

const members = (nodes: readonly NodeView[]) => inRole<MutexContext>(nodes, 'member').filter(({ up }) => up);
const holders = (nodes: readonly NodeView[]) =>
  members(nodes).filter(({ value }) => value === 'critical' || value === 'resting');

const oneToken: Property = {
  name: 'One Token',
  about: 'At most one member has a token, so at most one can use the resource.',
  source: 'at most one member has the token, so at most one uses the resource',
  kind: 'always',
  holds: (nodes) => holders(nodes).length <= 1,
  evidence: (nodes) => ({
    summary: `${namesOf(holders(nodes))} each have a token.`,
    facts: holders(nodes).map(({ actor, value, context }) => ({
      actor,
      label: `is ${value}, and holds`,
      value: `token ${context.number}`,
      isWrong: true,
    })),
  }),
};

const fencing: Property = {
  name: 'Fencing',
  about: 'If there are several tokens, their numbers differ.',
  source: 'if there are several tokens, their numbers differ, and the resource can refuse all but the highest',
  kind: 'always',
  holds: (nodes) => new Set(holders(nodes).map(({ context }) => context.number)).size === holders(nodes).length,
  evidence: (nodes) =>
    describeFirstPair(
      holders(nodes),
      (one, other) =>
        one.context.number === other.context.number &&
        `${one.actor} and ${other.actor} both have a token with the number ${one.context.number}.`,
    ),
};

/** If all members request the resource, even the last one gets it. */
const noStarvation = (by: readonly ExternalRequest['to'][]): Property => ({
  name: 'No Starvation',
  about: 'A member that asks for the token gets it in the end.',
  source: 'the token goes all the way around',
  kind: 'eventually',
  holds: (nodes) => nodes.some(({ actor, up, value }) => by.at(-1) === actor && (!up || value === 'critical')),
  evidence: () => `${by.at(-1)} never gets the token.`,
});

const isReleased = (asked: ExternalRequest, nodes: readonly NodeView[]) =>
  isMutexRequestAllowed(
    asked,
    members(nodes).filter(({ value }) => value === 'critical'),
  );

/** The detector reports a crash only after all messages of that member have arrived, like a closed connection. */
const isLast = ({ to, event }: ExternalRequest, { inFlight }: NetworkView) =>
  !('peer' in event && inFlight.some((message) => message.from === event.peer && message.to === to));

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'token-ring',
  title: 'Token ring',
  roles: { member: mutex },
  lesson: { ...lesson, properties: [oneToken, fencing] },
  models: [
    {
      name: 'once',
      about: 'Each member wants the resource once, and gets it.',
      nodes: { default: 3, min: 1, max: 4 },
      configure: (count) => ({
        members: mutexMembers(count, 'member'),
        requests: mutexRequests(mutexAddresses(count)),
        requestMayCome: isReleased,
        network: { order: 'fifo' },
        properties: [oneToken, fencing, noStarvation(mutexAddresses(count))],
      }),
      expected: [
        { nodes: 3, distinct: 153, depth: 17 },
        { nodes: 4, distinct: 1_039, depth: 25 },
      ],
    },
    {
      name: 'crash',
      about: 'A member may crash for good, perhaps with the token, and a perfect failure detector tells the others.',
      nodes: { default: 3, min: 2, max: 4 },
      configure: (count) => ({
        members: mutexMembers(count, 'member', false),
        requests: [...mutexRequests(mutexAddresses(count)), ...memberDownEvents(count)],
        requestMayCome: (asked, nodes, network) =>
          isReleased(asked, nodes) && isAccurateSuspicion(asked, nodes) && isLast(asked, network),
        network: { order: 'fifo' },
        faults: { crashes: 1, restarts: false },
        properties: [oneToken, fencing, noStarvation(mutexAddresses(count))],
      }),
      expected: [
        { nodes: 2, distinct: 206, depth: 12 },
        { nodes: 3, distinct: 40_858, depth: 32 },
      ],
    },
    {
      name: 'suspicion',
      about: 'A failure detector holds the first member to be down, which is not. Two members can then have a token.',
      nodes: { default: 3, min: 2, max: 4 },
      configure: (count) => ({
        members: mutexMembers(count, 'member'),
        requests: [
          ...mutexRequests(mutexAddresses(count).slice(-1)),
          ...memberDownEvents(count, mutexAddresses(count).slice(0, 1)),
        ],
        requestMayCome: isReleased,
        network: { order: 'fifo' },
        properties: [oneToken, fencing],
      }),
      expected: [{ nodes: 3, distinct: 1_405, depth: 24, violates: ['One Token'] }],
    },
  ],
  simulations: [
    roundsSimulation({
      role: 'member',
      properties: [oneToken, fencing],
      isQuiet: (nodes) => nodes.every(({ value }) => value === 'idle' || value === 'resting'),
      survives: ['crash'],
    }),
  ],
  mutants: [
    {
      name: 'replaces-at-once',
      mistake: 'A member that hears of a crash makes a new token, with the next number, without asking the others.',
      source: 'the token may be with somebody else',
      role: 'member',
      mutate: replacing({
        stand: act('mutex.down', ({ self, number }, { at }) => ({
          raise: { type: 'Token', from: self, at, number: number + 1 },
        })),
      }),
      violates: ['One Token', 'Fencing'],
      check: { model: 'crash', nodes: 3 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 10, seconds: 15 },
    },
    {
      name: 'overtakes-the-token',
      mistake: 'An election passes a member that has yet to hear of the crash, before the last messages from there.',
      source: 'a token on its way is not lost',
      role: 'member',
      mutate: replacing({ isEarly: guard(() => false) }),
      violates: ['One Token', 'Fencing'],
      check: { model: 'crash', nodes: 3 },
    },
    {
      name: 'keeps-the-number',
      mistake: 'The new token has the number of the lost one.',
      source: 'a resource could not tell the two apart',
      role: 'member',
      mutate: replacing({
        replace: act('Election', (_, { from, at, number }) => ({ raise: { type: 'Token', from, at, number } })),
      }),
      violates: ['One Token', 'Fencing'],
      check: { model: 'suspicion', nodes: 3 },
    },
    {
      name: 'asks-the-dead',
      mistake: 'A member whose predecessor is down does not ask the next one.',
      source: 'crashed members are passed over',
      role: 'member',
      mutate: replacing({ askAgain: act(() => ({})) }),
      violates: ['No Starvation', 'every request was granted'],
      check: { model: 'crash', nodes: 3 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 1000, seconds: 15 },
    },
    {
      name: 'never-reminds',
      mistake: 'A member does not repeat its request when its predecessor hears of a crash later than it did.',
      source: 'the predecessor may have passed the token to the crashed member',
      role: 'member',
      mutate: replacing({ remind: act(() => ({})), remindIfAsked: act(() => ({})) }),
      violates: ['every request was granted'],
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 200, seconds: 15 },
    },
  ],
});
