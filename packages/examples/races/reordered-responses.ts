// Clips of speech are transcribed concurrently, and their texts are joined in the order of the responses. The fix sorts
// them by sequence number.
// Report: https://github.com/Pedal-Intelligence/saypi-userscript/pull/176
import type { MachineProperty } from '@synod/testgen';
import { assign, enqueueActions, fromPromise, sendParent, setup } from 'xstate';

interface Phrase {
  sequence: number;
  text: string;
}

interface Context {
  recorded: number;
  phrases: Phrase[];
}

const MAX_CLIPS = 3;

const clip = setup({
  types: { context: {} as { sequence: number }, input: {} as { sequence: number } },
  actors: { transcribe: fromPromise(async (): Promise<string> => 'hello') },
}).createMachine({
  id: 'clip',
  context: ({ input }) => input,
  initial: 'transcribing',
  states: {
    transcribing: {
      invoke: {
        src: 'transcribe',
        onDone: {
          target: 'done',
          actions: sendParent(({ context, event }) => ({
            type: 'TRANSCRIBED',
            phrase: { sequence: context.sequence, text: event.output },
          })),
        },
        onError: 'done',
      },
    },
    done: { type: 'final' },
  },
});

const createDictation = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as { type: 'SPOKE' } | { type: 'TRANSCRIBED'; phrase: Phrase } },
    actors: { clip },
  }).createMachine({
    id: 'dictation',
    context: { recorded: 0, phrases: [] },
    on: {
      SPOKE: {
        guard: ({ context }) => context.recorded < MAX_CLIPS,
        actions: enqueueActions(({ context: { recorded }, enqueue }) => {
          enqueue.spawnChild('clip', { id: `clip-${recorded}`, input: { sequence: recorded } });
          enqueue.assign({ recorded: recorded + 1 });
        }),
      },
      TRANSCRIBED: {
        actions: assign(({ context, event }) => {
          const phrases = [...context.phrases, event.phrase];
          return { phrases: isFixed ? phrases.sort((a, b) => a.sequence - b.sequence) : phrases };
        }),
      },
    },
  });

export const racy = createDictation(false);
export const fixed = createDictation(true);

/** `TRANSCRIBED` comes only from a child. */
export const check = { outside: ['SPOKE'] };

export const properties: MachineProperty<Context>[] = [
  {
    name: 'Phrases are in the order of speech',
    about: 'Each phrase of the transcript was spoken after the one before it.',
    kind: 'always',
    holds: ({ context: { phrases } }) =>
      phrases.every(({ sequence }, index) => sequence > (phrases[index - 1]?.sequence ?? -1)),
    evidence: ({ context }) =>
      `The phrases are in the order ${context.phrases.map(({ sequence }) => sequence).join(', ')}.`,
  },
];
