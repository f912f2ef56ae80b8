import { base, input } from './order.ts';

export const reminderMachine = base.createMachine({
  context: ({ input }) => input,
  initial: 'waiting',
  states: {
    waiting: { after: { due: 'calling' } },
    calling: { invoke: { src: 'call', input, onDone: 'sent' } },
    sent: { type: 'final' },
  },
});
