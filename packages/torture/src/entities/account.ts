import { setTimeout } from 'node:timers/promises';
import { sendToEntity } from '@synod/entities';
import type { Migration } from '@synod/runtime';
import { assign, enqueueActions, fromPromise, raise, setup } from 'xstate';
import { type AccountContext, type AccountEntry, hashWithEntry, OPENING_BALANCE, type Payment } from './journal.ts';

export interface PayEvent {
  readonly type: 'PAY';
  readonly payment: Payment;
  readonly attempt: number;
  /** Whether a custom action throws, so that the stored step must be undone. */
  readonly throws: boolean;
  /** The account may drop this many entries from the start of its journal. */
  readonly collected: number;
}

type AccountEvent = PayEvent | { readonly type: 'DUE' | 'SEND' | 'RECEIVE'; readonly payment: Payment };

const SIGNS = { accepted: 0, sent: -1, received: 1 };

const accountSetup = (version: number, now: () => number) =>
  setup({
    types: { context: {} as AccountContext, events: {} as AccountEvent },
    actors: { approve: fromPromise<Payment, Payment>(({ input }) => setTimeout(input.delayMs, input)) },
    actions: {
      record: assign(({ context, event }, kind: AccountEntry['kind']) => {
        const { attempt, collected } = event.type === 'PAY' ? event : { attempt: 0, collected: 0 };
        const entry = { kind, id: event.payment.id, attempt, at: now(), version };
        const kept = context.entries.slice(Math.max(0, collected - context.offset));
        return {
          balance: context.balance + SIGNS[kind] * event.payment.amount,
          offset: context.offset + context.entries.length - kept.length,
          entries: [...kept, entry],
          hash: hashWithEntry(context.hash, entry),
        };
      }),
      notify: ({ event }) => {
        if (event.type === 'PAY' && event.throws) throw new Error('planned failure');
      },
      schedule: enqueueActions(({ context, event: { payment }, enqueue }) => {
        if (payment.mode === 'now') enqueue.raise({ type: 'SEND', payment });
        else if (payment.mode === 'promise') enqueue.assign({ queue: [...context.queue, payment] });
        else {
          enqueue.assign({ timers: context.timers + 1 });
          enqueue.raise({ type: 'DUE', payment }, { delay: payment.delayMs });
        }
      }),
    },
  });

/** The account's machine. Each version renames the state that invokes the promise. `now` only dates the journal. */
export const accountMachine = (version: number, now: () => number) =>
  accountSetup(version, now).createMachine({
    id: 'account',
    context: { balance: OPENING_BALANCE, version, offset: 0, entries: [], hash: 0, timers: 0, queue: [] },
    on: {
      PAY: { actions: [{ type: 'record', params: 'accepted' }, 'schedule', 'notify'] },
      DUE: {
        actions: [
          assign({ timers: ({ context }) => context.timers - 1 }),
          raise(({ event }) => ({ type: 'SEND', payment: event.payment })),
        ],
      },
      SEND: {
        actions: [
          { type: 'record', params: 'sent' },
          sendToEntity(
            'account',
            ({ event }) => event.payment.to,
            ({ event }) => ({ type: 'RECEIVE', payment: event.payment }),
          ),
        ],
      },
      RECEIVE: { actions: { type: 'record', params: 'received' } },
    },
    initial: 'idle',
    states: {
      idle: { always: { guard: ({ context }) => context.timers + context.queue.length > 0, target: 'busy' } },
      busy: {
        initial: 'waiting',
        states: {
          waiting: {
            always: [
              { guard: ({ context }) => context.queue.length > 0, target: `approving${version}` },
              { guard: ({ context }) => context.timers === 0, target: '#account.idle' },
            ],
          },
          [`approving${version}`]: {
            invoke: {
              id: 'approve',
              src: 'approve',
              input: ({ context }) => context.queue[0] as Payment,
              onDone: {
                target: 'waiting',
                actions: [
                  assign({ queue: ({ context }) => context.queue.slice(1) }),
                  raise(({ event }) => ({ type: 'SEND', payment: event.output })),
                ],
              },
            },
          },
        },
      },
    },
  });

/** The migrations from all earlier versions. */
export function accountMigrations(version: number): Record<number, Migration> {
  const migrations: Record<number, Migration> = {};
  for (let from = 1; from < version; from++)
    migrations[from] = {
      states: { [`busy.approving${from}`]: `busy.approving${from + 1}` },
      context: (old: AccountContext) => ({ ...old, version: old.version + 1 }),
    };
  return migrations;
}
