import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const calleeStory: StoryView = {
  steps: {
    execute: 'runs call {seq} of {from}',
    sendResult: 'returns the result of call {seq}',
    retransmit: 'knows call {seq} already, and does not run it again',
    abort: 'aborts call {seq}',
  },
  payloads: { Bind: '', Call: 'number {seq}' },
};
