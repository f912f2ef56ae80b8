import { defineProtocol } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { initialContext, types } from './callee-context.ts';
import { actions, guards } from './callee-rules.ts';
import { toCallee } from './messages.ts';
import { calleeStory } from './story.ts';

/** The lifecycle of a call at its callee: Birrell and Nelson, *Implementing Remote Procedure Calls* (1984). */
const machine = setup({ types, guards, actions }).createMachine({
  id: 'callee',
  context: ({ input }) => initialContext(input),
  on: {
    Call: { guard: 'hasOtherBinding', actions: 'sendUnknown', description: 'It may have run before' },
    Probe: { actions: 'sendUnknown' },
    Cancel: { actions: 'sendUnknown' },
  },
  initial: 'unbound',
  states: {
    unbound: {
      description: 'Knows nothing of the activity, and needs no memory',
      on: {
        Bind: { target: 'bound', actions: ['newBinding', 'sendBound', 'keepWaiting'] },
        Call: { guard: 'isNewCall', target: 'bound.executing', actions: ['newBinding', 'execute'], ...usual },
      },
    },
    bound: {
      on: {
        Bind: { actions: ['sendBound', 'keepWaiting'] },
        Call: {
          guard: 'isNewCall',
          target: '.executing',
          actions: 'execute',
          description: 'The duplicate filter',
          ...usual,
        },
        Cancel: { guard: 'isThisOrLater', target: '.idle', actions: ['discard', 'sendUnknown'] },
        More: { guard: 'isThisCall', actions: ['dropItems', 'keepWaiting'] },
        'rpc.silence': { target: 'unbound', actions: 'forget', ...usual },
      },
      initial: 'idle',
      states: {
        idle: {
          description: 'Keeps the last sequence number',
          on: {
            Call: { guard: 'asksToRunAgain', target: 'executing', actions: 'execute', description: 'At least once' },
          },
        },
        executing: {
          on: {
            Call: [
              { guard: 'isNewCall', actions: ['abort', 'execute'], description: 'The caller gave up the last call' },
              { guard: 'isDuplicate', actions: ['retransmit', 'keepWaiting'] },
            ],
            Probe: { guard: 'isThisCall', actions: ['dropItems', 'retransmit', 'keepWaiting'] },
            Cancel: { guard: 'isThisOrLater', target: 'idle', actions: ['abort', 'discard', 'sendUnknown'] },
            'rpc.yield': { guard: 'hasRoom', actions: 'sendItem' },
            'rpc.return': [
              { guard: 'keepsResult', target: 'replied', actions: ['executed', 'sendResult'], ...usual },
              { target: 'idle', actions: ['executed', 'sendResult'] },
            ],
            'rpc.deadline': [
              { guard: 'keepsResult', target: 'replied', actions: ['abort', 'sendLate'] },
              { target: 'idle', actions: ['abort', 'sendLate'] },
            ],
            'rpc.silence': { target: '#callee.unbound', actions: ['abort', 'forget'], description: 'An orphan' },
          },
        },
        replied: {
          description: 'Keeps the result until an Ack or the next call',
          on: {
            Call: { guard: 'isDuplicate', actions: ['retransmit', 'keepWaiting'] },
            Probe: { guard: 'isThisCall', actions: ['dropItems', 'retransmit', 'keepWaiting'] },
            Ack: { guard: 'isThisCall', target: 'idle', actions: 'discard', ...usual },
          },
        },
      },
    },
  },
});

/** The server's side of one activity, which is a caller that makes one call at a time. */
export const callee = defineProtocol({
  name: 'rpc-callee',
  channels: 'lossy',
  machine,
  messages: toCallee,
  durable: ['generation', 'runs'],
  view: {
    facts: { call: 'seq', runs: 'runs', items: 'yielded' },
    story: calleeStory,
    meanings: { unbound: 'idle', bound: 'active' },
    arrows: {
      'unbound > bound': 'hears from a caller',
      'bound > unbound': 'the caller is silent',
    },
  },
});
