import { type VectorClock, vectorMerge, vectorTick } from '@synod/clocks';
import { defineProtocol, type HostInput, rulesFor } from '@synod/protocol';
import type { SnapshotEvent } from '@synod/protocol/internal/host';
import { setup } from 'xstate';
import { figure } from './figure.ts';
import { type Marker, marker, type ProcessEvent, type Transfer, transfer } from './messages.ts';
import { actions, guards, type RecorderContext, recorderStates, recorderTransitions } from './rules.ts';
import { story } from './story.ts';

export interface Account {
  readonly balance: number;
  /** A vector clock that counts transfers. */
  readonly clock: VectorClock;
}

export interface BankInput extends HostInput {
  readonly balance: number;
}

const { types, guard, act } = rulesFor<{
  context: RecorderContext<Account>;
  event: ProcessEvent;
  input: BankInput;
  message: Marker | Transfer;
  emitted: SnapshotEvent;
}>();

/** A computation to take snapshots of: processes send money to each other. */
const machine = setup({
  types,
  guards: {
    ...guards,
    isCovered: guard('bank.transfer', ({ state }, { amount }) => state.balance >= amount),
  },
  actions: {
    ...actions,
    pay: act('bank.transfer', ({ self, state }, { to, amount }) => {
      const clock = vectorTick(state.clock, self);
      return {
        change: { state: { balance: state.balance - amount, clock } },
        send: { to, message: { type: 'Transfer', amount, clock } },
      };
    }),
    receive: act('Transfer', ({ state }, { from, at, type, amount, clock }) => ({
      change: { state: { balance: state.balance + amount, clock: vectorMerge(state.clock, clock) } },
      raise: { type: 'snapshot.message', peer: from, at, message: { type, amount, clock } },
    })),
  },
}).createMachine({
  id: 'process',
  context: ({ input: { self, balance } }) => ({ self, state: { balance, clock: {} }, recordings: {}, ended: [] }),
  on: {
    ...recorderTransitions,
    'bank.transfer': { guard: 'isCovered', actions: 'pay' },
    Transfer: { actions: 'receive' },
  },
  initial: 'idle',
  states: recorderStates,
});

/** A process of the example. */
export const bank = defineProtocol({
  name: 'chandy-lamport-bank',
  channels: 'reliable',
  machine,
  messages: { Marker: marker, Transfer: transfer },
  view: {
    facts: {
      balance: 'state.balance',
      recorded: '*recordings.*.state.balance',
      'in channels': '*recordings.*.messages.*.message.amount',
    },
    cut: { event: 'recording', field: 'snapshot' },
    story,
    ...figure,
  },
});
