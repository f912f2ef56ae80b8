import { type Address, rulesFor } from '@synod/protocol';
import type { EventObject } from 'xstate';
import { otherProcesses, withMember } from './atomic-commitment.ts';
import type { Forgetting } from './context.ts';
import type { ForgetEvent, ForgetMessage } from './messages.ts';

// The round in which all roles of two-phase and three-phase commit forget a transaction. A process in doubt may ask any
// other, and one without a record answers with an abort. So each record must stay until all processes have decided.

/** Emitted when no other process can need this one's records any more. */
export interface Forgettable {
  readonly type: 'forgettable';
}

type Process = Parameters<typeof otherProcesses>[0] & Forgetting;

const { guard, act } = rulesFor<{
  context: Process;
  input: unknown;
  event: ForgetEvent | EventObject;
  message: ForgetMessage;
  emitted: Forgettable;
}>();

const unfinished = (process: Process): readonly Address[] =>
  otherProcesses(process).filter((each) => !process.finished?.includes(each));

export const forgetGuards = {
  /** Counting the sender, all other processes have finished. */
  haveAllFinished: guard('Finished', (process, { from }) => unfinished(process).every((each) => each === from)),
};

export const forgetActions = {
  askFinished: act((process) => ({ send: { to: unfinished(process), message: { type: 'FinishedRequest' } } })),
  replyFinished: act(() => ({ reply: { type: 'Finished' } })),
  countFinished: act('Finished', ({ finished = [] }, { from }) => ({
    change: { finished: withMember(finished, from) },
  })),
  sendForget: act((process) => ({ send: { to: otherProcesses(process), message: { type: 'Forget' } } })),
  tellForgettable: act(() => ({ change: { finished: [] }, emit: { type: 'forgettable' } })),
};

/** The transition of a process without a record. `target` is the state in which it aborts. */
export const abortUnstarted = <Target extends string>(target: Target) =>
  ({
    target,
    actions: 'replyFinished',
    description: 'Another has finished without it: abort, so that a late request starts nothing',
  }) as const;

/** The transitions of a process that has finished. */
export const forgetWhenAllFinished = {
  'transaction.forget': { actions: 'askFinished' },
  FinishedRequest: { actions: 'replyFinished' },
  Finished: [
    { guard: 'haveAllFinished', target: 'forgotten', actions: 'sendForget', description: 'Nobody can be in doubt' },
    { actions: 'countFinished' },
  ],
  Forget: { target: 'forgotten' },
} as const;

/** The last state. `answers` are those that the role gives without a record. */
export const forgotten = <const Answers extends object>(answers: Answers) =>
  ({
    description: 'Its records may be erased, and it answers as if they were',
    entry: 'tellForgettable',
    on: { FinishedRequest: { actions: 'replyFinished' }, ...answers },
  }) as const;
