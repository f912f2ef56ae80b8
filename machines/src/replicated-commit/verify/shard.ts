import { type Address, defineProtocol, type HostInput, type Message, type Received, rulesFor } from '@synod/protocol';
import type { Cases } from '@synod/protocol/internal/verify';
import * as v from 'valibot';
import { setup } from 'xstate';
import type { CoordinatorContext } from '../coordinator.ts';
import { type ToCoordinator, type ToParticipant, toCoordinator, toParticipant } from '../messages.ts';
import { shardStory } from '../story.ts';
import { KEEP_MS, RETRY_MS } from '../timing.ts';
import {
  type ShardContext,
  type ShardDurable,
  ShardEntry,
  type ShardLogic,
  type ShardSettings,
  shardLogic,
  type TransactionPart,
} from './shard-entry.ts';

// Simulates a whole shard as one actor. The actor's disk represents the committed log. A crash represents a leader
// change, which loses uncommitted entries and their messages, keeps the chart records and restarts all timers.

type ShardEvent =
  | Received<(ToCoordinator | ToParticipant) & { readonly id: string }>
  | {
      readonly type: 'transaction.begin';
      readonly participants: readonly Address[];
      readonly parts: readonly TransactionPart[];
    }
  /**
   * The node that forwards a Prepare got no reply, and votes no on the participant's behalf. The Prepare may still
   * arrive.
   */
  | { readonly type: 'delivery.failed' }
  | { readonly type: 'timeout'; readonly name: string };

export const { types, act } = rulesFor<{
  context: ShardContext;
  event: ShardEvent;
  input: HostInput<ShardDurable> & ShardSettings;
  message: Message;
  emitted: never;
}>();

/** The timers of the records that differ from those in `before`. */
const timersOf = ({ records, settings }: ShardContext, before: ShardDurable['records'] = {}) =>
  Object.entries(records).flatMap(([name, { timer }]) => {
    if (!timer || timer === before[name]?.timer) return [];
    const delayMs = timer.delayMs === KEEP_MS ? settings.keepMs : settings.retryMs;
    return { id: name, delayMs, event: { type: 'timeout', name } as const };
  });

function take(entry: ShardEntry, event: ShardEvent): void {
  const { records } = entry.state;
  if (event.type === 'transaction.begin') entry.begin(event.participants, event.parts);
  else if (event.type === 'timeout') {
    const record = records[event.name];
    if (record?.timer) entry.step(record.role, record.id, { type: record.timer.event });
  } else if (event.type === 'delivery.failed') {
    const record = Object.values(records).find(({ value }) => value === 'preparing');
    if (!record) return;
    const { participants, votes } = record.context as CoordinatorContext;
    const from = participants.find((each) => !votes[each]);
    entry.step('coordinator', record.id, { type: 'Refused', reason: null, from });
  } else entry.receive(event.id, event.from, event);
}

/** The action that applies an event as an entry of the log. */
export const applyAsEntry = (pieces: ShardLogic) =>
  act((before, event) => {
    const entry = new ShardEntry(before, pieces);
    take(entry, event);
    entry.grant();
    const { state, send } = entry;
    const cancel = Object.keys(before.records).filter((name) => !state.records[name]);
    return { change: state, send, cancel, set: timersOf(state, before.records) };
  });

const actions = {
  applyEntry: applyAsEntry(shardLogic),
  startTimers: act((context) => ({ set: timersOf(context) })),
};

const entry = (description: string) => ({ actions: 'applyEntry', description }) as const;

const shardMachine = setup({ types, actions }).createMachine({
  id: 'shard',
  context: ({ input: { self, recovered, retryMs, keepMs, maxTimeouts, maxQueue } }) => ({
    self,
    settings: { retryMs, keepMs, maxTimeouts, maxQueue },
    index: recovered?.index ?? 0,
    records: recovered?.records ?? {},
    decisions: recovered?.decisions ?? {},
    done: recovered?.done ?? [],
  }),
  initial: 'leading',
  states: {
    leading: {
      entry: 'startTimers',
      on: {
        'transaction.begin': entry('It asks the participants, one by one'),
        'delivery.failed': entry('No answer counts as a no'),
        timeout: entry('It tries again, or stops waiting'),
        Prepare: entry('It votes yes once its keys are locked'),
        Prepared: entry('A yes; with all of them, it commits'),
        Refused: entry('A no, which aborts the transaction'),
        Commit: entry('It writes, unlocks and acknowledges'),
        Abort: entry('It releases its locks without a write'),
        Ack: entry('That participant has done its part'),
        Forget: entry('It drops its record of the transaction'),
      },
    },
  },
});

export const shard = defineProtocol({
  name: 'replicated-commit-shard',
  channels: 'lossy',
  machine: shardMachine,
  messages: Object.fromEntries(
    Object.entries({ ...toCoordinator, ...toParticipant }).map(([type, { entries }]) => [
      type,
      v.strictObject({ ...entries, id: v.string() }),
    ]),
  ),
  durable: ['index', 'records', 'decisions', 'done'],
  view: { facts: { log: 'index', applied: 'done' }, story: shardStory },
});

const part = { reads: [], writes: ['k1'], holds: true, isImpossible: false };

/** Inputs and events for the generated tests, which cannot derive them from a swarm simulation. */
export const shardCases: Cases = {
  inputs: [{ self: 'shard@s1', seed: 1, retryMs: RETRY_MS, keepMs: KEEP_MS, maxTimeouts: 1, maxQueue: 2 }],
  events: [
    { type: 'transaction.begin', participants: ['shard@s1', 'shard@s2'], parts: [part, part] },
    { type: 'Prepare', from: 'shard@s0', id: 's0.1', part },
  ],
};
