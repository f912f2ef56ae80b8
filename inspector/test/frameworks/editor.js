import { assign, setup } from 'xstate';

/** The number of calls of the app's functions. */
export const calls = { effect: 0, guard: 0, getter: 0 };
globalThis.calls = calls;

export const newNote = () => ({
  id: 1,
  text: '',
  tags: ['draft'],
  get length() {
    calls.getter++;
    return this.text.length;
  },
});

export const editor = setup({
  guards: {
    exists: ({ event }) => ++calls.guard && event.note.id > 0,
    isWornOut: ({ context }) => context.opens > 99,
    hasText: ({ context }) => context.note.text !== '',
  },
}).createMachine({
  id: 'editor',
  context: { opens: 0, note: null },
  initial: 'editing',
  states: {
    editing: {
      always: { guard: 'isWornOut', target: 'saved' },
      on: {
        OPEN: {
          guard: 'exists',
          actions: assign(({ context, event }) => ({ opens: context.opens + 1, note: event.note })),
        },
        SAVE: { guard: 'hasText', target: 'saved' },
      },
    },
    saved: {},
  },
});
