// The first of two responses leaves the only state that accepts responses, so the second is dropped. The fix accepts it
// in the next state too.
// Report: https://github.com/Pedal-Intelligence/saypi-userscript/issues/39
import type { MachineProperty } from '@synod/testgen';
import { assign, fromPromise, sendParent, setup, spawnChild } from 'xstate';

interface Context {
  sent: number;
  received: number;
}

const MAX_REQUESTS = 3;

const request = setup({ actors: { upload: fromPromise(async () => {}) } }).createMachine({
  id: 'request',
  initial: 'uploading',
  states: {
    uploading: { invoke: { src: 'upload', onDone: 'answered', onError: 'backingOff' } },
    backingOff: { after: { 1000: 'uploading' } },
    answered: { type: 'final', entry: sendParent({ type: 'TRANSCRIBED' }) },
  },
});

const createConversation = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as { type: 'SPOKE' } | { type: 'TRANSCRIBED' } },
    actors: { request },
    actions: { accept: assign({ received: ({ context }) => context.received + 1 }) },
  }).createMachine({
    id: 'conversation',
    context: { sent: 0, received: 0 },
    on: {
      SPOKE: {
        guard: ({ context }) => context.sent < MAX_REQUESTS,
        target: '.transcribing',
        actions: [
          assign({ sent: ({ context }) => context.sent + 1 }),
          spawnChild('request', { id: ({ context }) => `request-${context.sent}` }),
        ],
      },
    },
    initial: 'accumulating',
    states: {
      accumulating: { on: isFixed ? { TRANSCRIBED: { actions: 'accept' } } : {} },
      transcribing: { on: { TRANSCRIBED: { actions: 'accept', target: 'accumulating' } } },
    },
  });

export const racy = createConversation(false);
export const fixed = createConversation(true);

/** `TRANSCRIBED` comes only from a child. */
export const check = { outside: ['SPOKE'] };

export const properties: MachineProperty<Context>[] = [
  {
    name: 'Every response is accepted',
    about: 'Once no request is running, as many responses were accepted as requests were sent.',
    kind: 'always',
    holds: ({ context, actors }) => actors.some(({ src }) => src === 'request') || context.received === context.sent,
    evidence: ({ context }) => `Only ${context.received} of ${context.sent} responses were accepted.`,
  },
];
