import {
  type Address,
  defineProtocol,
  type HostInput,
  nextRandom,
  type RandomState,
  type Received,
  rulesFor,
} from '@synod/protocol';
import { setup } from 'xstate';
import { type ChangeMembers, type ChangeMembersReply, changeMembersReply } from '../messages.ts';

// An actor for simulations that adds and removes servers, and repeats each request until it is done.
// It changes several at once, because a majority of five servers and one of three may have none in common.

export interface AdministratorInput extends HostInput {
  /** The initial servers, and the servers that can be added later. */
  readonly founders: readonly Address[];
  readonly others: readonly Address[];
  /** Pause between two changes in milliseconds. Default 1,000. */
  readonly pauseMs?: number;
}

export interface AdministratorContext {
  readonly voters: readonly Address[];
  readonly others: readonly Address[];
  /** The minimum number of voters to keep. */
  readonly least: number;
  readonly pauseMs: number;
  /** The server to which requests go. */
  readonly server: Address;
  /** The servers being added or removed. */
  readonly add: readonly Address[];
  readonly remove: readonly Address[];
  readonly random: RandomState;
}

const { types, guard, act, delay } = rulesFor<{
  context: AdministratorContext;
  event: Received<ChangeMembersReply>;
  input: AdministratorInput;
  message: ChangeMembers;
  emitted: never;
}>();

const without = (list: readonly Address[], gone: readonly Address[]) => list.filter((each) => !gone.includes(each));

const administratorMachine = setup({
  types,
  delays: { pause: delay(({ pauseMs }) => pauseMs), patience: 300 },
  guards: { isDone: guard('ChangeMembersReply', (_, { status }) => status === 'OK') },
  actions: {
    /** Adds all remaining servers, or removes as many as allowed, from any position in the list. */
    choose: act(({ voters, others, least, random: before }) => {
      const [value, random] = nextRandom(before);
      const first = Math.floor(value * voters.length);
      const turned = [...voters.slice(first), ...voters.slice(0, first)];
      const isFull = voters.length > least;
      return { change: { add: isFull ? [] : others, remove: isFull ? turned.slice(least) : [], random } };
    }),
    ask: act(({ server: to, add, remove }) => ({ send: { to, message: { type: 'ChangeMembers', add, remove } } })),
    /** The next server in order, or the leader if one was named. */
    turn: act(({ voters, server }, event) => {
      const next = voters[(voters.indexOf(server) + 1) % voters.length] as Address;
      return { change: { server: ('leaderHint' in event ? event.leaderHint : null) ?? next } };
    }),
    note: act(({ voters, others, add, remove }) => ({
      change: { voters: [...without(voters, remove), ...add], others: [...without(others, add), ...remove] },
    })),
  },
}).createMachine({
  id: 'administrator',
  context: ({ input: { founders, others, pauseMs = 1_000, seed } }) => ({
    voters: founders,
    others,
    least: founders.length,
    pauseMs,
    server: founders[0] as Address,
    add: [],
    remove: [],
    random: seed,
  }),
  initial: 'waiting',
  states: {
    waiting: { after: { pause: { target: 'changing', actions: 'choose' } } },
    changing: {
      entry: 'ask',
      after: { patience: { target: 'changing', reenter: true, actions: 'turn' } },
      on: { ChangeMembersReply: { guard: 'isDone', target: 'waiting', actions: 'note' } },
    },
  },
});

/** Adds and removes the servers of a Raft cluster. */
export const administrator = defineProtocol({
  name: 'raft-administrator',
  channels: 'lossy',
  machine: administratorMachine,
  messages: { ChangeMembersReply: changeMembersReply },
});
