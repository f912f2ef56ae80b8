import { type Protocol, type Received, rulesFor } from '@synod/protocol';
import * as v from 'valibot';
import { countSchema, key, read, type StoreRequest, type StoreValue, write } from '../_shared/store/messages.ts';
import { storeObject } from '../_shared/store/object.ts';
import { type ClientReply, type RaftContext, raft, type StateMachine } from '../raft/index.ts';
import { extendProtocol } from './extend.ts';

/** The result of a command, and how many entries of the log led to it. */
export interface IndexedResult {
  readonly value: StoreValue;
  readonly index: number;
}

type Values = typeof storeObject.initial;

const stateMachine: StateMachine<Values, StoreRequest, IndexedResult> = {
  initial: storeObject.initial,
  apply: (before, request, index) => {
    const [after, value] = storeObject.apply(before, request);
    return [after, { value, index }];
  },
  command: v.variant('type', [read, write]),
  bytes: (request) => request.key.length + (request.type === 'Write' ? String(request.value).length : 0),
  isRead: ({ type }) => type === 'Read',
};

/**
 * Asks any server for its own value, once it has applied `index` entries.
 * Without that wait, a client could miss its own last write.
 */
const localRead = v.strictObject({ type: v.literal('LocalRead'), sequenceNum: countSchema, key, index: countSchema });
export type LocalRead = v.InferOutput<typeof localRead>;

const { guard, act } = rulesFor<{
  context: RaftContext & { readonly localReads?: readonly Received<LocalRead>[] };
  event: Received<LocalRead>;
  input: unknown;
  message: ClientReply;
  emitted: never;
}>();

/** A server of Raft that also answers reads without asking the leader, as a server of ZooKeeper does. */
export const raftStore = extendProtocol(raft(stateMachine) as unknown as Protocol, {
  name: 'raft-store',
  messages: { LocalRead: localRead },
  on: { LocalRead: { actions: 'awaitLocalRead' } },
  always: [{ guard: 'canReadLocally', actions: 'answerLocalReads' }],
  guards: {
    canReadLocally: guard(({ localReads = [], lastApplied }) => localReads.some(({ index }) => index <= lastApplied)),
  },
  actions: {
    awaitLocalRead: act('LocalRead', ({ localReads = [] }, asked) => ({
      change: { localReads: [...localReads.filter(({ from }) => from !== asked.from), asked] },
    })),
    answerLocalReads: act(({ localReads = [], lastApplied, replicated }) => ({
      change: { localReads: localReads.filter(({ index }) => index > lastApplied) },
      send: localReads
        .filter(({ index }) => index <= lastApplied)
        .map(({ from, sequenceNum, key }) => {
          const [, response] = stateMachine.apply(replicated.state as Values, { type: 'Read', key }, lastApplied);
          return { to: from, message: { type: 'ClientReply', status: 'OK', sequenceNum, response } };
        }),
    })),
  },
});
