import { setup } from 'xstate';

export interface NewRun {
  readonly id: string;
  readonly owner: string;
}

export const runMachine = setup({ types: { context: {} as NewRun, input: {} as NewRun } }).createMachine({
  context: ({ input }) => input,
  initial: 'open',
  states: { open: {} },
});
